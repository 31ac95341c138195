package dev.converge.pekko;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;

/**
 * An entity that every node may write: commands are decided against the local replica and become
 * events; events from all replicas are folded in one total order, so that equal sets of events give
 * equal states everywhere.
 *
 * <p>One instance serves one replica of one id and is called by one thread at a time. {@link
 * #onEvent} and the resolver must be pure: no clock, no randomness, no I/O, no change to their
 * arguments; a state is an immutable value. They run again when an event arrives late.
 *
 * @param <C> commands
 * @param <E> events
 * @param <S> states
 */
public abstract class ReplicatedEntity<C, E, S> {
  /** Returns the state of an id without events. */
  public abstract S emptyState();

  /**
   * Decides a command against the state of this replica. May throw {@link
   * IllegalArgumentException}, which counts as a refusal.
   */
  public abstract Effect<E> onCommand(S state, C command);

  /**
   * Decides a command for whose events it matters what the author had seen of the entity: whether
   * they create it, say, or what they replace. Everything else is checked against the state of this
   * replica. By default as {@link #onCommand(Object, Object)}, which is not called otherwise.
   */
  public Effect<E> onCommand(S state, C command, CommandAuthor<S> author) {
    return onCommand(state, command);
  }

  /**
   * Turns a person's decision on a conflict into events, of which the {@linkplain
   * ConflictResolver#resolution resolver} says that they decide it. The effect is {@link
   * #onEvent}'s to give, like that of any event. Refuses unless overridden.
   *
   * @param conflict an open conflict of this entity
   */
  public Effect<E> onDecision(S state, OpenConflict<E> conflict, Choice<C> choice) {
    return Effect.refuse("entities of type '" + conflict.type() + "' take no decisions");
  }

  /** Returns the state after {@code event}; pure. */
  public abstract S onEvent(S state, E event, EventContext context);

  /** Returns the resolver for concurrent, conflicting events; by default nothing conflicts. */
  public ConflictResolver<S, E> conflicts() {
    return Resolvers.none();
  }

  /**
   * Returns whether any order of concurrent events gives the same state and the resolver always
   * applies: then a late event is folded where it arrives. Say so only if it is true.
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
   * Returns the version of the events' form that this code writes and reads, from 1. Raise it when
   * older code could not read what this code writes: it then parks such events until it is
   * upgraded. Older versions are brought to this one by the type's {@linkplain
   * EntityType#withUpcaster upcasters}.
   */
  public int schemaVersion() {
    return 1;
  }

  /**
   * Returns the deduplication window of named requests, in milliseconds; see {@link
   * EntityModel#rememberRequestsMillis}. The same on all nodes. 30 days unless overridden.
   */
  public long rememberRequestsMillis() {
    return 30L * 24 * 60 * 60 * 1000;
  }

  /** Returns this entity as the engine sees it, for the actor and for tests without one. */
  public final EntityModel<S, E> model() {
    return new EntityModel<>() {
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
      public boolean commutes() {
        return ReplicatedEntity.this.commutes();
      }
    };
  }
}
