package dev.converge.engine.internal.replica;

import dev.converge.engine.internal.fold.TailNeeded;

/**
 * Thrown when an event needs history that has left memory. Call {@link EntityReplica#restore} and
 * retry. For a client-supplied context, {@link EntityReplica#needsTail} checks this in advance.
 */
public final class TailNeededException extends IllegalStateException {
  private static final long serialVersionUID = 1L;

  private final transient TailNeeded needed;

  TailNeededException(TailNeeded needed) {
    super(
        "event "
            + needed.dot()
            + " with context "
            + needed.context()
            + " may conflict with events that have left memory; restore the entity from an"
            + " older snapshot and the journal first");
    this.needed = needed;
  }

  /** Returns the requirement that an older snapshot must meet. */
  public TailNeeded needed() {
    return needed;
  }
}
