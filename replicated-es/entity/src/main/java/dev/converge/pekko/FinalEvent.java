package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.Folded;

/**
 * An event that has become final, with its permanent outcome.
 *
 * @param type the entity's type
 * @param id the entity's id
 * @param outcome the event, with its position in the fold and its conflict decision
 * @param <E> the event type
 */
public record FinalEvent<E>(String type, String id, Folded<E> outcome) {
  /**
   * Returns the event's identifier within its entity. Together with type and id, it forms an
   * idempotency key.
   */
  public Dot dot() {
    return outcome.dot();
  }
}
