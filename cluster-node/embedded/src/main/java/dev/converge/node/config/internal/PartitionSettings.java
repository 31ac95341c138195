package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.NodeConfig;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.partition.PartitionLayout;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;

/** Reads {@code converge.partitions}. */
public final class PartitionSettings {
  private static final String PATH = "converge.partitions";
  private static final int MAX_SEGMENTS = 16;
  private static final String COUNTS = "must be 1, 2, 4, 8, 16, 32 or 64";

  private PartitionSettings() {}

  /**
   * Returns the layout in a node's settings.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static PartitionLayout from(Config raw) {
    // Parsing the reference file once more for this one default would delay every start.
    Map<String, ?> single = Map.of(PATH + ".count", PartitionLayout.SINGLE.count());
    return Section.readWithDefaults(raw, "partitions", single, PartitionSettings::read);
  }

  /**
   * Works like {@link #from(Config)}, and checks that the node can have this layout.
   *
   * @throws IllegalArgumentException if a value is invalid or conflicts with another setting
   */
  public static PartitionLayout from(NodeConfig node) {
    PartitionLayout layout = from(node.settings());
    Optional<String> conflict = conflict(layout, node);
    if (conflict.isPresent()) {
      throw new IllegalArgumentException(PATH + ".count " + conflict.get());
    }
    return layout;
  }

  public static PartitionLayout read(Section section) {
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
  public static Optional<String> conflict(PartitionLayout layout, NodeConfig node) {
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
