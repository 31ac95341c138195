package dev.converge.replica.partition;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.Map;
import java.util.TreeMap;

/**
 * One partition of a layout, and the names of its replicas. Partition 3 on {@code node-1} is the
 * replica {@code node-1.3}; a single partition has the node's own name. Immutable.
 *
 * @param number from 0
 * @param count the number of partitions
 */
public record PartitionId(int number, int count) {
  /** The only partition of a node with the default layout. */
  public static final PartitionId WHOLE = new PartitionId(0, 1);

  /** Validates the number. */
  public PartitionId {
    if (number < 0 || number >= count) {
      throw new IllegalArgumentException(
          "partition " + number + " does not exist; the partitions are 0 to " + (count - 1));
    }
  }

  /** Returns whether this is the only partition. */
  public boolean isWhole() {
    return count == 1;
  }

  /** Returns the name of this partition's replica on a node. */
  public String replicaName(String node) {
    return node + suffix();
  }

  /** Returns the node of one of this partition's replicas, and any other name unchanged. */
  public String nodeName(String replicaName) {
    String suffix = suffix();
    return replicaName.endsWith(suffix)
        ? replicaName.substring(0, replicaName.length() - suffix.length())
        : replicaName;
  }

  /** Returns whether the log of this replica belongs to this partition. */
  public boolean owns(ReplicaId replica) {
    return replica.name().endsWith(suffix());
  }

  /**
   * Removes the positions in logs that are named for the layout's other partitions. Those that are
   * named for none stay: they are from before a split, and every partition has a share of them.
   */
  public VersionVector own(VersionVector positions) {
    return own(positions, VersionVector.empty());
  }

  /**
   * Works like {@link #own(VersionVector)}, and also keeps the logs that this partition holds.
   * After a split of several partitions, it holds old logs with the names of others.
   */
  public VersionVector own(VersionVector positions, VersionVector held) {
    if (isWhole()) {
      return positions;
    }
    Map<ReplicaId, Long> entries = new TreeMap<>(positions.entries());
    entries.keySet().removeIf(replica -> isOfAnother(replica) && held.get(replica) == 0);
    return VersionVector.of(entries);
  }

  private boolean isOfAnother(ReplicaId replica) {
    int named = PartitionReplicas.numberOf(replica.name(), count);
    return named != PartitionReplicas.NONE && named != number;
  }

  private String suffix() {
    return isWhole() ? "" : "." + number;
  }

  @Override
  public String toString() {
    return "partition " + number;
  }
}
