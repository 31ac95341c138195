package dev.converge.engine.fold;

import dev.converge.engine.conflict.ConflictResolver;

/**
 * The semantics of an entity's events. All methods must be pure: they must not use clocks,
 * randomness or I/O, or modify their arguments.
 *
 * <p>{@link #apply} need not be commutative, because every replica folds events in the same total
 * order. However, it should accept every event in every state: a precondition that the command
 * handler checked may no longer hold once concurrent events are ordered before the event. If it
 * throws an exception then, the event is set aside as a conflict.
 *
 * @param <S> the state type, which must be immutable and implement {@code equals} by value
 * @param <E> the event type, which must be immutable and implement {@code equals} by value
 */
public interface EntityModel<S, E> {
  /** Returns the state before any event. */
  S emptyState();

  /** Returns the state after {@code event}. */
  S apply(S state, E event, EventContext context);

  /** Returns the resolver for concurrent events that share a conflict key. */
  ConflictResolver<S, E> conflicts();

  /**
   * Returns the deduplication window in milliseconds. An event is a duplicate if it has the origin
   * id of an earlier request and is at most this much later. The window is measured in event time,
   * so all replicas reach the same decision, and it limits the number of requests kept in memory
   * and in snapshots. It must be the same on all replicas, and at least as long as a client may
   * wait before retrying. The default is 30 days.
   */
  default long rememberRequestsMillis() {
    return 30L * 24 * 60 * 60 * 1000;
  }

  /**
   * Returns whether {@link #apply} produces equal states for every order of events and uses no
   * context that depends on other events. If true, the resolver is not called, {@link
   * EventContext#concurrentWith} is empty, and a late event costs O(1) instead of a re-fold.
   * Returning true incorrectly makes replicas diverge.
   */
  default boolean commutes() {
    return false;
  }
}
