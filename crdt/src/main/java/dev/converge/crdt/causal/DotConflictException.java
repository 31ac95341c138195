package dev.converge.crdt.causal;

import dev.converge.crdt.clock.Dot;

/**
 * Thrown when the same dot has two different contents. Either two writers shared a replica id, or a
 * replica lost its state and kept its id. The states are not merged. Give the writer a new
 * incarnation, and decide manually which content to keep.
 */
public final class DotConflictException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private final transient Dot dot;

  /** Reports that {@code dot} was seen with {@code first} and with {@code second}. */
  public DotConflictException(Dot dot, Object first, Object second) {
    super(
        "dot "
            + dot
            + " has two different contents: "
            + first
            + " and "
            + second
            + "; two writers shared the replica id "
            + dot.replica()
            + ", or that replica lost its state and kept its id");
    this.dot = dot;
  }

  /** Returns the conflicting dot. */
  public Dot dot() {
    return dot;
  }
}
