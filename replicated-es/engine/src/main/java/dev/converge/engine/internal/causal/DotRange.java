package dev.converge.engine.internal.causal;

import dev.converge.crdt.clock.ReplicaId;

/**
 * A range of consecutive dots of one replica.
 *
 * @param replica the writer
 * @param first the first sequence number, at least 1
 * @param last the last sequence number, inclusive
 */
public record DotRange(ReplicaId replica, long first, long last) {
  /**
   * Checks the bounds.
   *
   * @throws IllegalArgumentException if the range is empty or starts below 1
   */
  public DotRange {
    if (first < 1 || last < first) {
      throw new IllegalArgumentException("invalid range of dots: " + first + " to " + last);
    }
  }

  /** Formats as {@code node-1:3..7}. */
  @Override
  public String toString() {
    return replica + ":" + first + ".." + last;
  }
}
