package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Implemented by a {@link ReplicatedEntity} whose state has enough information to handle a command
 * from beyond the offline horizon, such as the dots of an observed-remove set. For other entities,
 * such a command fails with a {@link StaleContextException}.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public interface StaleCommands<C, E, S> {
  /** Returns the events that {@link #onStaleCommand} may test in this state. */
  Collection<Dot> namedEvents(S state);

  /**
   * Handles a command whose author has missed events from before the offline horizon. The resulting
   * events are treated as based on {@code state}, so their payloads must specify what they apply
   * to.
   *
   * @param state the current state
   * @param seen tests whether the author had seen one of the {@link #namedEvents}
   * @return the effect, or empty to fail the command with a {@link StaleContextException}
   */
  Optional<Effect<E>> onStaleCommand(S state, C command, Predicate<Dot> seen);
}
