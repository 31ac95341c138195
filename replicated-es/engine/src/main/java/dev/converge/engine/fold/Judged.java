package dev.converge.engine.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import org.jspecify.annotations.Nullable;

/**
 * An event with its outcome, but without its position in the fold.
 *
 * @param event the event as it was written
 * @param decision the decision on the event
 * @param duplicateOf the event that took effect instead, if this one duplicates an earlier request;
 *     otherwise null
 * @param <E> the event type
 */
public record Judged<E>(ReplicatedEvent<E> event, Decision<E> decision, @Nullable Dot duplicateOf) {
  /** Returns the event's dot. */
  public Dot dot() {
    return event.dot();
  }
}
