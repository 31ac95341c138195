package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;

/**
 * Describes an event that cannot be resolved with the events in memory, because its author had not
 * observed a dropped event or it is ordered before a released one. The fold must restart from an
 * older snapshot and reload the following events (the <em>tail</em>) from the journal.
 *
 * @param dot the event's dot
 * @param time the event's time
 * @param context the events that it is considered to have observed
 */
public record TailNeeded(Dot dot, HybridTimestamp time, CausalContext context) {
  /** Returns whether a fold that starts from {@code checkpoint} can process the event. */
  public boolean isMetBy(FoldCheckpoint<?, ?> checkpoint) {
    return checkpoint.serves(time, dot, context, VersionVector.empty());
  }
}
