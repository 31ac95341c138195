package dev.converge.pekko;

import java.util.concurrent.CompletionStage;

/**
 * The context of one call of a {@link Reaction}. Thread-safe.
 *
 * @param <S> the state type
 */
public interface ReactionContext<S> {
  /** Returns the id of the event's entity. */
  String id();

  /**
   * Returns the entity's state immediately after the event. For {@link EntityType#onStored}, a late
   * event can still change it.
   */
  S state();

  /**
   * Returns an idempotency key for the receiver of a side effect. It is the same whenever this
   * reaction is called for this event, on any node, and has at most 97 characters of {@code
   * [A-Za-z0-9._-]}.
   */
  String key();

  /**
   * Runs a command, which may be {@linkplain EntityType#internal internal}, on any entity, and
   * waits until a majority of the replicas has its events.
   *
   * <p>The commands that one entity causes reach a target in the order of the entity's events, also
   * across reactions and nodes. A command therefore waits for the reactions to earlier events: for
   * those that have ever sent a command to the target's type until they are done, and for others at
   * most ten seconds.
   *
   * <p>The request id is derived from {@link #key}, so a repeated call does not apply the command
   * again. Several commands to one entity are told apart by their order. A rejection is not
   * remembered, so a repeated call can get another result; if that matters, let the target record
   * its decision as an event, and react to that.
   *
   * <p>If the outcome of a command is unknown, or its target is damaged or cannot be folded, the
   * reaction is retried even if it ignores the result.
   *
   * @param type identifies the target's type by its name
   * @return the target's present state. Fails with {@link CommandRefusedException} if the target
   *     rejects the command; handle that, or the reaction is retried
   */
  <C, T> CompletionStage<T> run(EntityType<C, ?, T> type, String id, C command);
}
