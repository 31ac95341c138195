package dev.converge.engine.conflict;

import dev.converge.engine.event.ReplicatedEvent;
import java.util.Collection;
import java.util.List;

/**
 * The input of a resolver: the event to resolve and its <em>rivals</em>, which are the earlier,
 * concurrent events that share a conflict key with it. Valid only during the call to {@link
 * ConflictResolver#decide}; the values that its methods return may be retained.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public interface Conflict<S, E> {
  /**
   * Returns the state before the event: the fold of all earlier events in the total order.
   *
   * @throws IllegalStateException if {@link ConflictResolver#readsState} returns false
   */
  S state();

  /** Returns the event to resolve. It is later in the total order than every rival. */
  ReplicatedEvent<E> event();

  /**
   * Returns the revision of the entity type that wrote the event, or 1 if the type declared none at
   * the time. Branch on it to keep the decisions on older events unchanged.
   */
  default int revision() {
    return event().fields().revision();
  }

  /**
   * Returns a lazy view of the earlier, concurrent events that share a conflict key with this one.
   * Never empty.
   */
  Rivals<E> among();

  /**
   * Returns a lazy view of the rivals that share one of {@code keys} with the event.
   *
   * @param keys the keys to select; those that are not conflict keys of the event are ignored
   */
  Rivals<E> among(Collection<String> keys);

  /**
   * Returns all rivals in dot order: by replica, then by sequence number. The list is unmodifiable
   * and never empty. Each call costs O(rivals), so prefer {@link #among} if there may be many.
   */
  default List<Rival<E>> rivals() {
    return among().list();
  }

  /**
   * Returns the first rival in the total order. Costs O(keys · replicas · log n), regardless of the
   * number of rivals.
   */
  default Rival<E> earliestRival() {
    return among().earliest().get();
  }

  /**
   * Returns the last rival in the total order. Costs O(keys · replicas · log n), regardless of the
   * number of rivals.
   */
  default Rival<E> latestRival() {
    return among().latest().get();
  }
}
