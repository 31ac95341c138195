package dev.converge.engine.conflict;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.Optional;
import java.util.SortedSet;

/**
 * A conflicting event: one that is earlier than the event being resolved, is concurrent with it,
 * and shares a conflict key.
 *
 * @param event the rival as it was written
 * @param decision the decision on the rival
 * @param sharedKeys the conflict keys of both events, sorted
 * @param <E> the event type
 */
public record Rival<E>(
    ReplicatedEvent<E> event, Decision<E> decision, SortedSet<String> sharedKeys) {

  /** Returns the rival's dot. */
  public Dot dot() {
    return event.dot();
  }

  /** Returns the rival's effect: its payload, its replacement, or nothing. */
  public Optional<E> effect() {
    return decision.effectOf(event.payload());
  }
}
