package dev.converge.node.health;

import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The health of a node at one moment. Immutable.
 *
 * @param causes why it is not ready, each with the details for an operator; empty if it is ready
 * @param disk empty if the databases are on a server
 * @param unavailablePartitions the partitions that are closed or refuse writes, each with the
 *     details for an operator; always empty on a node with one partition
 * @param largeStore the warning if the store takes most of the heap
 */
public record Health(
    Map<Cause, String> causes,
    Optional<DiskSpace> disk,
    Map<Integer, String> unavailablePartitions,
    Optional<String> largeStore) {
  public Health {
    causes = Collections.unmodifiableMap(new TreeMap<>(causes));
    unavailablePartitions = Collections.unmodifiableMap(new TreeMap<>(unavailablePartitions));
  }

  /** Creates the health of a node whose partitions are all available. */
  public Health(Map<Cause, String> causes, Optional<DiskSpace> disk) {
    this(causes, disk, Map.of(), Optional.empty());
  }

  /** Returns the health of a node of which only the readiness is known. */
  public static Health of(boolean isReady) {
    return new Health(
        isReady ? Map.of() : Map.of(Cause.STARTING, Cause.STARTING.summary()), Optional.empty());
  }

  /** Returns whether a load balancer should send requests here. */
  public boolean isReady() {
    return causes.isEmpty();
  }

  /** Returns whether both entities and the store can commit. */
  public boolean acceptsWrites() {
    return causes.keySet().stream().noneMatch(Cause::refusesWrites);
  }

  /** Returns the cause that takes precedence; empty if the node is ready. */
  public Optional<Cause> cause() {
    return causes.keySet().stream().findFirst();
  }

  /** Returns whether the disk is running out of space, but is not full yet. */
  public boolean isDiskLow() {
    return disk.filter(DiskSpace::isLow).isPresent() && !causes.containsKey(Cause.DISK_FULL);
  }
}
