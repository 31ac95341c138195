package dev.converge.pekko;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.value.GuardedModel;

/**
 * An active-active, event-sourced entity: every node accepts writes for it. Commands are validated
 * against the local replica and produce events. The events of all replicas are folded in one total
 * order, so replicas with the same events have the same state.
 *
 * <p>An instance serves one replica of one entity and is called by one thread at a time. {@link
 * #onEvent} and the resolver run again when an event arrives late, so they must be deterministic:
 * they must not use a clock, randomness or I/O. {@link #onEvent} may modify its state and return
 * it, because handlers and callers get copies of what is mutable. Immutable states save these
 * copies, and a state that cannot be copied is rebuilt from its events instead. A resolver must not
 * modify its arguments.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public abstract class ReplicatedEntity<C, E, S> {
  /** Returns the state of an entity that has no events. */
  public abstract S emptyState();

  /**
   * Handles a command against the state of this replica. Throwing an {@link
   * IllegalArgumentException} rejects the command.
   */
  public abstract Effect<E> onCommand(S state, C command);

  /**
   * Handles a command whose events depend on what its author had seen, for example on whether the
   * author meant to create the entity or which values they replace. Validate everything else
   * against the state of this replica. The default implementation calls {@link #onCommand(Object,
   * Object)}, which has no other caller.
   */
  public Effect<E> onCommand(S state, C command, CommandAuthor<S> author) {
    return onCommand(state, command);
  }

  /**
   * Turns a manual decision on a conflict into events. The {@linkplain ConflictResolver#resolution
   * resolver} must recognize these events as resolving the conflict, and {@link #onEvent} applies
   * them like any other event. The default implementation rejects the decision.
   *
   * @param conflict an open conflict of this entity
   */
  public Effect<E> onDecision(S state, OpenConflict<E> conflict, Choice<C> choice) {
    return Effect.refuse(
        "entity type '" + conflict.type() + "' does not support manual conflict resolution");
  }

  /**
   * Returns the events that give this entity an exported state, for {@code converge import}. One
   * event that holds the state is enough, unless the entity {@linkplain #commutes commutes}. The
   * node stores the events only if they lead to {@code exported}, and does not call this method if
   * the entity has that state already. The default implementation rejects the import.
   */
  public Effect<E> onRestore(S state, S exported) {
    return Effect.refuse(
        "the entity type does not restore states; override ReplicatedEntity.onRestore");
  }

  /**
   * Returns the state after {@code event}. Must be deterministic, and have no effect outside the
   * state.
   */
  public abstract S onEvent(S state, E event, EventContext context);

  /** Returns the resolver for conflicting concurrent events. By default, no events conflict. */
  public ConflictResolver<S, E> conflicts() {
    return Resolvers.none();
  }

  /**
   * Returns whether concurrent events produce the same state in any order and the resolver always
   * applies them. If so, a late event is applied on arrival, without folding later events again.
   * Returning true incorrectly makes replicas diverge.
   */
  public boolean commutes() {
    return false;
  }

  /**
   * Returns whether the outcome of a command can depend on what its author had seen. Return false
   * only if there are no conflict keys and {@link #onEvent} ignores the event's dependencies, as in
   * a counter. Commands are then accepted however long their author was offline, and the journal is
   * compacted without waiting for the offline horizon.
   */
  public boolean usesContext() {
    return true;
  }

  /**
   * Works like {@link #usesContext()} for one command, and defaults to it. A command that does not
   * use its context is accepted however long its author was offline.
   */
  public boolean usesContext(C command) {
    return usesContext();
  }

  /**
   * Returns whether the command handler itself may use an actor reference, future or callback in a
   * command. If so, which is the default, each command that has one gets its own commit. Return
   * false if only side effects such as {@code thenReply} use them: all commands then share commits,
   * which makes a busy entity many times faster, but the handler sees uncommitted events.
   */
  public boolean mayReplyFromHandler() {
    return true;
  }

  /**
   * Returns the schema version of the events that this code writes and reads, starting at 1.
   * Increase it when older code could not read the new events; nodes with older code then park
   * those events until they are upgraded. The type's {@linkplain EntityType#withUpcaster upcasters}
   * convert events of older versions.
   */
  public int schemaVersion() {
    return 1;
  }

  /**
   * Returns the deduplication window for requests with an id, in milliseconds; see {@link
   * EntityModel#rememberRequestsMillis}. It must be the same on all nodes. The default is 30 days.
   */
  public long rememberRequestsMillis() {
    return 30L * 24 * 60 * 60 * 1000;
  }

  /**
   * Returns this entity as a model for the fold engine, which is used by the entity's actor and by
   * tests that run without actors.
   */
  public final EntityModel<S, E> model() {
    return GuardedModel.of(
        this,
        new EntityModel<S, E>() {
          @Override
          public S emptyState() {
            return ReplicatedEntity.this.emptyState();
          }

          @Override
          public S apply(S state, E event, EventContext context) {
            return onEvent(state, event, context);
          }

          @Override
          public ConflictResolver<S, E> conflicts() {
            return ReplicatedEntity.this.conflicts();
          }

          @Override
          public long rememberRequestsMillis() {
            return ReplicatedEntity.this.rememberRequestsMillis();
          }

          @Override
          public String toString() {
            return ReplicatedEntity.this.getClass().getName();
          }

          @Override
          public boolean commutes() {
            return ReplicatedEntity.this.commutes();
          }
        });
  }
}
