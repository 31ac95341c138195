package dev.converge.engine.conflict;

import dev.converge.engine.event.ReplicatedEvent;
import java.util.Collection;
import java.util.List;

/**
 * A resolver's view of the event that it judges. Valid only during the call to {@link
 * ConflictResolver#decide}; what its methods return may be kept.
 *
 * @param <S> the type of states
 * @param <E> the type of payloads
 */
public interface Conflict<S, E> {
  /**
   * Returns the state before the event: everything earlier in the total order, as it was decided.
   *
   * @throws IllegalStateException if the resolver promised not to look: {@link
   *     ConflictResolver#readsState}
   */
  S state();

  /** Returns the event to judge. It is later in the total order than every rival. */
  ReplicatedEvent<E> event();

  /**
   * Returns the revision of the entity type that wrote the event to judge; 1 for events from before
   * the type declared one. A resolver that branches on it keeps its decisions on older events.
   */
  default int revision() {
    return event().fields().revision();
  }

  /**
   * Returns the earlier, concurrent events that share a conflict key with it. Never empty. Looked
   * up when asked for.
   */
  Rivals<E> among();

  /**
   * Returns the rivals that share one of {@code keys} with the event. Looked up when asked for.
   *
   * @param keys those that are no conflict keys of the event are passed over
   */
  Rivals<E> among(Collection<String> keys);

  /**
   * Returns the earlier, concurrent events that share a conflict key with it, in dot order: by
   * replica, then sequence number. Never empty. Unmodifiable. Each call costs O(rivals): where
   * there may be many, {@link #among} offers cheaper queries.
   */
  default List<Rival<E>> rivals() {
    return among().list();
  }

  /**
   * Returns the first rival in the total order. Costs O(keys · replicas · log n), however many
   * rivals there are.
   */
  default Rival<E> earliestRival() {
    return among().earliest().get();
  }

  /**
   * Returns the last rival in the total order, whose effect this event meets. Costs O(keys ·
   * replicas · log n), however many rivals there are.
   */
  default Rival<E> latestRival() {
    return among().latest().get();
  }
}
