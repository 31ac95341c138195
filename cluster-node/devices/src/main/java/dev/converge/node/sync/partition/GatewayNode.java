package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.access.UserGroups;
import dev.converge.node.load.CallerScheduler;
import dev.converge.node.recording.Recorder;
import dev.converge.node.security.access.AccessRules;
import dev.converge.node.sync.registry.DeviceRecord;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/** The node services that a gateway needs. Thread-safe; nothing blocks. */
public interface GatewayNode {
  PartitionLayout layout();

  /** Returns a partition if it is open. */
  Optional<GatewayPartition> find(int number);

  /** Returns the failure of a request that needs a closed partition. */
  PartitionUnavailableException unavailable(int number);

  /** Returns the partition of an entity id if it is open. */
  default Optional<GatewayPartition> findFor(String id) {
    return find(layout().partitionOf(id));
  }

  /** Returns the partition of an entity id if it is open, and commands can run in it here. */
  default Optional<HostedPartition> hosting(String id) {
    return findFor(id).filter(HostedPartition.class::isInstance).map(HostedPartition.class::cast);
  }

  /**
   * Returns whether the partitions are views of their hosts, which lag without {@link #refresh}.
   */
  default boolean isMirror() {
    return false;
  }

  /**
   * Completes once partitions show all that their hosts had at the call, or are closed. Never
   * fails.
   *
   * @param named positions that a device has named; a partition that lacks any is included
   */
  default CompletionStage<Void> refresh(Set<Integer> partitions, VersionVector named) {
    return CompletableFuture.allOf();
  }

  /** Returns what runs the writes of one batch. */
  default Commands commands(EntityCommands local) {
    return local;
  }

  /** Returns false if this instance has closed, even if the partition has reopened since. */
  default boolean isOpen(GatewayPartition partition) {
    return find(partition.id().number()).orElse(null) == partition;
  }

  /**
   * Returns the time of the cluster, in milliseconds since 1970. In every partition, the events
   * that are here are not later, and those that this node writes afterwards are not earlier.
   */
  long now();

  /** Returns the executor for work that had to wait for its turn. */
  default Executor executor() {
    return Runnable::run;
  }

  /** Runs a task when the next round of writes is due. */
  default void inNextRound(Runnable task) {
    task.run();
  }

  /** Creates limits on the work that each caller has running. */
  default CallerScheduler newTurns() {
    return new CallerScheduler(executor());
  }

  /** Returns the access rules and schemas. */
  default AccessRules rules() {
    return AccessRules.NONE;
  }

  /** Returns the index of groups; needed only for callers who are subject to access rules. */
  default UserGroups groups() {
    throw new IllegalStateException("this node has no access rules");
  }

  /** Returns whether the node stores attachments. */
  default boolean hasFiles() {
    return false;
  }

  /** Returns the recorder, while somebody records the traffic. */
  default Optional<Recorder> recording() {
    return Optional.empty();
  }

  /** Looks a device up in the registry. Fails if the partition of its name is closed. */
  default CompletionStage<DeviceRecord> device(String name) {
    return CompletableFuture.completedFuture(DeviceRecord.UNKNOWN);
  }
}
