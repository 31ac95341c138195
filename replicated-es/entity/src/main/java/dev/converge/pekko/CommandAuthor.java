package dev.converge.pekko;

/**
 * The author of a command. The author may have read the entity from another replica, or long ago,
 * and so may not have seen all events of this replica; see {@code RunOptions.seen}.
 *
 * @param <S> the state type
 */
@FunctionalInterface
public interface CommandAuthor<S> {
  /**
   * Returns the state that the author saw when issuing the command. If that is not the current
   * state, computing it requires a fold of the events in memory.
   */
  S state();
}
