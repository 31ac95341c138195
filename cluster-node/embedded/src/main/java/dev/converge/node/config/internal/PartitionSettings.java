package dev.converge.node.config.internal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code converge.partitions}. */
public final class PartitionSettings {

  private static final int MAX_SEGMENTS = 16;
  private static final String COUNTS = "must be 1, 2, 4, 8, 16, 32 or 64";

  private PartitionSettings() {}

  static PartitionLayout read(Section section) {
    int count = section.number("count", 1, PartitionLayout.MAX_COUNT, COUNTS);
    if (Integer.bitCount(count) != 1) {
      section.problem("count", COUNTS + ", not " + count);
      count = 1;
    }
    int least = count == 1 ? 0 : 1;
    int segments =
        section.has("key-segments")
            ? section.number(
                "key-segments", least, MAX_SEGMENTS, "must be an integer from 1 to " + MAX_SEGMENTS)
            : least;
    section.finish();
    return new PartitionLayout(count, segments);
  }

  /** Returns why a node cannot have this many partitions, as a statement about the count. */
  public static Optional<String> conflict(NodeConfig config) {
    NodeConfig node = config.region().map(region -> region.applyTo(config)).orElse(config);
    PartitionLayout layout = node.layout();
    if (!layout.isPartitioned()) {
      return Optional.empty();
    }
    PartitionId last = layout.id(layout.count() - 1);
    return Stream.concat(Stream.of(node.name()), node.peers().stream().map(NodeConfig.Peer::name))
        .map(last::replicaName)
        .filter(replica -> !ReplicaId.isValidName(replica))
        .findFirst()
        .map(replica ->
            "is %s, so the replica name %s would exceed 64 characters; shorten the node's name"
                .formatted(layout.count(), replica));
  }
}
