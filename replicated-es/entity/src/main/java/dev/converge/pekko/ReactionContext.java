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
   * again. Several commands to one entity are told apart by their order, so a call that has read or
   * queried must {@linkplain #run(String, EntityType, String, Object) name its steps}. A rejection
   * is not remembered, so a repeated call can get another result; if that matters, let the target
   * record its decision as an event, and react to that.
   *
   * <p>If the outcome of a command is unknown, or its target is damaged or cannot be folded, the
   * reaction is retried even if it ignores the result.
   *
   * @param type identifies the target's type by its name
   * @return the target's present state. Fails with {@link CommandRefusedException} if the target
   *     rejects the command; handle that, or the reaction is retried
   * @throws IllegalStateException if this call has read or queried
   */
  <C, T> CompletionStage<T> run(EntityType<C, ?, T> type, String id, C command);

  /**
   * Works like {@link #run(EntityType, String, Object)} for a named step, which takes effect once
   * for each entity, whatever else a retry sends. A retry with another command for the same step
   * and entity has no effect.
   *
   * @param step 1 to 64 characters of {@code [A-Za-z0-9._-]}
   * @throws IllegalArgumentException if this call has sent the entity another command in this step
   */
  <C, T> CompletionStage<T> run(String step, EntityType<C, ?, T> type, String id, C command);

  /**
   * Runs a batch once, and waits until a majority of the replicas has its events. The batch must
   * have a command for the entity of this reaction, and that command must write an event, by which
   * a retry recognizes the step. A linearizable part takes the place of that command.
   *
   * @return the result. Fails with a {@code BatchRefusedException} if a command is rejected, or
   *     with the code {@link RefusalCodes#STEP_DONE} if the step has taken effect with other
   *     entities
   * @throws IllegalArgumentException if the batch has no command for this entity
   */
  <R> CompletionStage<R> run(String step, CommandBatch<R> batch);

  /**
   * Works like {@link #run(String, CommandBatch)}, but once for the entity of one of the batch's
   * parts. The same step for another entity is another batch.
   */
  <R> CompletionStage<R> run(String step, CommandBatch<R> batch, CommandBatch.Member<?, ?> onceFor);

  /**
   * Reads an entity's present state from a majority of the replicas or, if its type is
   * linearizable, at that level. It includes the event of this call, and the commands that this
   * call has sent, even if it has not waited for them. It waits for the reactions to earlier events
   * as a command does. A retry can read a later state.
   */
  <T> CompletionStage<T> get(EntityType<?, ?, T> type, String id);

  /**
   * Returns a page of a secondary index, once that includes all events of this node, and so the
   * event of this call and the commands that it has sent. A retry can find other entities.
   */
  <P> CompletionStage<P> find(EntityType<?, ?, ?> type, EntityQuery<P> query);
}
