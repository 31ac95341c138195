package dev.converge.pekko;

import java.util.concurrent.CompletionStage;

/**
 * A named hook for the events of one class that have an effect. Register it with {@link
 * EntityType#onFinal} or {@link EntityType#onStored}.
 *
 * <p>It is delivered like a {@link FinalHook}: by the replica that wrote the event, in that
 * replica's order for each entity, and at least once. Each reaction has its own progress, so one
 * that fails neither delays nor repeats another. Implementations must be thread-safe.
 *
 * @param <E> the event class
 * @param <S> the state type
 */
@FunctionalInterface
public interface Reaction<E, S> {
  /**
   * Handles an event.
   *
   * @param event the event as it was applied: its replacement, if a resolver replaced it
   * @return a stage that completes when the action is done; if it fails, the call is retried later
   */
  CompletionStage<?> react(E event, ReactionContext<S> at);
}
