package dev.converge.engine.testkit;

import java.util.Random;

/**
 * Generates random events. Using few distinct keys and values causes more conflicts, and therefore
 * finds more bugs.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
@FunctionalInterface
public interface EventGenerator<S, E> {
  /**
   * Returns an event that the author could write now.
   *
   * @param author the writer and its view of the entity, for events that depend on the state
   * @param random the only permitted source of randomness, so that a seed reproduces the history
   */
  E next(Author<S> author, Random random);
}
