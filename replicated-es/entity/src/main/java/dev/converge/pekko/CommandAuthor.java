package dev.converge.pekko;

/**
 * The author of a command. They may have looked at the entity elsewhere, or long ago, and know less
 * than is here: see {@code RunOptions.seen}.
 *
 * @param <S> the states of the entity
 */
@FunctionalInterface
public interface CommandAuthor<S> {
  /**
   * Returns the entity as its author saw it when they decided. Where that is not the present state,
   * it costs a fold of the events in memory.
   */
  S state();
}
