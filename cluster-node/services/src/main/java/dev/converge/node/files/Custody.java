package dev.converge.node.files;

import dev.converge.pekko.EntityKey;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionLayout;
import java.util.HashMap;
import java.util.Map;

/**
 * The entities whose files a node copies, measures and deletes. Workers share the files, so each
 * looks after those of the partitions that it hosts. Immutable.
 *
 * @param openings for each such partition, what identifies its present opening
 */
record Custody(PartitionLayout layout, Map<Integer, Object> openings) {
  static final Custody NONE = new Custody(PartitionLayout.SINGLE, Map.of());
  static final Custody ALL = new Custody(PartitionLayout.SINGLE, Map.of(0, "always"));

  /** Returns a worker's present custody. */
  static Custody of(Partitions partitions) {
    Map<Integer, Object> openings = new HashMap<>();
    partitions.open().forEach(partition -> openings.put(partition.id().number(), partition));
    return new Custody(partitions.layout(), openings);
  }

  boolean includes(EntityKey entity) {
    return openings.containsKey(layout.partitionOf(entity.id()));
  }

  /** Returns whether a partition has arrived, whose entities may have changed elsewhere. */
  boolean hasGainedSince(Custody earlier) {
    return !earlier.openings.entrySet().containsAll(openings.entrySet());
  }
}
