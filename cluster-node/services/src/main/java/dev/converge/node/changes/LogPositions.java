package dev.converge.node.changes;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.SessionToken;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Map;
import java.util.TreeMap;

/** Operations on log positions, such as their assignment to partitions. */
public final class LogPositions {
  private LogPositions() {}

  /**
   * Divides positions by partition number. A log that no partition owns is from a cluster with
   * another layout; it is given to partition 0, which finds it to be lost like any unknown log.
   */
  public static Map<Integer, VersionVector> byPartition(
      PartitionLayout layout, VersionVector rows) {
    if (!layout.isPartitioned()) {
      return rows.isEmpty() ? Map.of() : Map.of(0, rows);
    }
    Map<Integer, VersionVector> parts = new TreeMap<>();
    rows.forEach((origin, lsn) ->
        parts.merge(
            partitionOf(layout, origin),
            VersionVector.empty().with(origin, lsn),
            VersionVector::merge));
    return parts;
  }

  /** Counts the rows of all logs that {@code to} covers and {@code from} does not. */
  public static long rowsBetween(VersionVector from, VersionVector to) {
    long[] rows = {0};
    to.forEach((origin, lsn) -> rows[0] += Math.max(0, lsn - from.get(origin)));
    return rows[0];
  }

  /** Returns whether a log belongs to one of the partitions by its name. */
  public static boolean isOwned(PartitionLayout layout, ReplicaId origin) {
    return layout.id(partitionOf(layout, origin)).owns(origin);
  }

  /** Returns a token without the entries of other partitions. */
  public static SessionToken own(PartitionId partition, SessionToken token) {
    return partition.isWhole() ? token : SessionToken.of(partition.own(token.positions()));
  }

  /** Reads the suffix of {@link PartitionId#replicaName}, to avoid asking every partition. */
  private static int partitionOf(PartitionLayout layout, ReplicaId origin) {
    String name = origin.name();
    try {
      int number = Integer.parseInt(name.substring(name.lastIndexOf('.') + 1));
      return number >= 0 && number < layout.count() && layout.id(number).owns(origin) ? number : 0;
    } catch (NumberFormatException e) {
      return 0;
    }
  }
}
