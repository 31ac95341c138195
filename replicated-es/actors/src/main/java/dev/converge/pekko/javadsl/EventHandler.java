package dev.converge.pekko.javadsl;

import dev.converge.engine.fold.EventContext;
import java.util.function.BiFunction;

/**
 * The function that applies an event. It must be deterministic and have no side effects, because it
 * runs again when an earlier event arrives late.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
@FunctionalInterface
public interface EventHandler<S, E> {
  /** Returns the state after an event; {@code context} has its origin and time. */
  S apply(S state, E event, EventContext context);

  /** Returns the handler for a function of the state and the event, as in Pekko. */
  static <S, E> EventHandler<S, E> of(BiFunction<S, E, S> handler) {
    return (state, event, _) -> handler.apply(state, event);
  }
}
