package dev.converge.replica.connection;

import dev.converge.replica.partition.PartitionLayout;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Two nodes that cannot be connected, because they assign entities to partitions differently.
 *
 * @param self this node's name
 * @param own this node's layout
 * @param peer the other node's name
 * @param other the other node's layout
 */
public record LayoutMismatch(String self, PartitionLayout own, String peer, PartitionLayout other) {
  /** The start of {@link #message}. Peers parse it, so it is part of the wire format. */
  private static final Pattern REFUSAL =
      Pattern.compile(
          "different partition layouts: \\S+ has count = ([0-9]{1,2})"
              + "(?:, key-segments = ([0-9]{1,9}))?, but ");

  /** Returns a description with both layouts and the remedy. */
  public String message() {
    return ("different partition layouts: " + self + " has " + describe(own))
        + (", but " + peer + " has " + describe(other))
        + ". Set the same converge.partitions on all nodes. A node stores its layout at its first"
        + " start, so the one that you change needs an empty data directory or database";
  }

  private static String describe(PartitionLayout layout) {
    return "count = "
        + layout.count()
        + (layout.isPartitioned() ? ", key-segments = " + layout.keySegments() : "");
  }

  /** Returns the layout that a peer's refusal reveals; null if the refusal has another cause. */
  static @Nullable PartitionLayout layoutIn(String refusal) {
    Matcher parts = REFUSAL.matcher(refusal);
    if (!parts.lookingAt()) {
      return null;
    }
    String segments = parts.group(2);
    try {
      return new PartitionLayout(
          Integer.parseInt(parts.group(1)), segments == null ? 0 : Integer.parseInt(segments));
    } catch (IllegalArgumentException invalid) {
      return null;
    }
  }
}
