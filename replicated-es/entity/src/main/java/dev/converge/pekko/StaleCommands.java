package dev.converge.pekko;

import dev.converge.crdt.clock.Dot;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Predicate;

/**
 * Implemented by a {@link ReplicatedEntity} whose state carries enough to decide a command from
 * beyond the offline horizon, such as the dots of an observed-remove set. For other entities such a
 * command fails with a {@link StaleContextException}.
 *
 * @param <C> commands
 * @param <E> events
 * @param <S> states
 */
public interface StaleCommands<C, E, S> {
  /** Returns the events that {@link #onStaleCommand} may ask about in this state. */
  Collection<Dot> namedEvents(S state);

  /**
   * Decides a command whose author has missed events from before the offline horizon. The resulting
   * events count as made from {@code state}, so they must say themselves what they apply to.
   *
   * @param state the present state
   * @param seen tells whether the author had seen one of the {@link #namedEvents}
   * @return empty to fail the command with a {@link StaleContextException}
   */
  Optional<Effect<E>> onStaleCommand(S state, C command, Predicate<Dot> seen);
}
