package dev.converge.engine.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An event in the fold, with its outcome.
 *
 * @param event the event as it was written
 * @param decision the decision on the event
 * @param concurrentWith the earlier, concurrent events that share a conflict key, in dot order. A
 *     node may abbreviate the list if the event is concurrent with more than 1,000 events of one
 *     replica. It is empty for an event that is set aside
 * @param duplicateOf the event that took effect instead, if this one duplicates an earlier request;
 *     otherwise null
 * @param isFinal whether no future event can be ordered before this one
 * @param <E> the event type
 */
public record Folded<E>(
    ReplicatedEvent<E> event,
    Decision<E> decision,
    List<Dot> concurrentWith,
    @Nullable Dot duplicateOf,
    boolean isFinal) {

  /** Returns the event's dot. */
  public Dot dot() {
    return event.dot();
  }

  /** Returns the handler's input: the payload, its replacement, or nothing. */
  public Optional<E> effect() {
    return decision.effectOf(event.payload());
  }
}
