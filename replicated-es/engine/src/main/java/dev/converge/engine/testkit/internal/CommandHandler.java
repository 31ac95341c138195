package dev.converge.engine.testkit.internal;

/**
 * A command handler for the test kit, equivalent to that of a running entity.
 *
 * @param <S> the state type
 * @param <E> the event type
 * @param <C> the command type
 */
@FunctionalInterface
public interface CommandHandler<S, E, C> {
  /**
   * Handles a command against the state of one replica. Throwing an {@link
   * IllegalArgumentException} rejects the command.
   */
  CommandOutcome<E> decide(S state, C command);
}
