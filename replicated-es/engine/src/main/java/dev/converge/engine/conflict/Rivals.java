package dev.converge.engine.conflict;

import java.util.List;
import java.util.Optional;
import java.util.SortedSet;

/**
 * A lazy selection of an event's rivals, so that a resolver pays only for the queries that it
 * makes, regardless of the number of rivals. Valid only during the call to {@link
 * ConflictResolver#decide}; the values that its methods return may be retained.
 *
 * <p>In the stated costs, n is the number of events in memory. Discarded events are skipped 64 at a
 * time.
 *
 * @param <E> the event type
 */
public interface Rivals<E> {
  /**
   * Selects the rivals of {@code kind}. A selection has at most one kind: a second call replaces
   * the first.
   *
   * @see ConflictResolver#kinds
   */
  Rivals<E> ofKind(String kind);

  /** Returns whether there are no rivals. Costs O(keys · replicas · log n). */
  boolean isEmpty();

  /** Returns the first rival in the total order. Costs O(keys · replicas · log n). */
  Optional<Rival<E>> earliest();

  /** Returns the last rival in the total order. Costs O(keys · replicas · log n). */
  Optional<Rival<E>> latest();

  /** Returns the kinds that occur, sorted. Costs O(kinds · keys · replicas · log n). */
  SortedSet<String> kinds();

  /** Returns all rivals in dot order. Unmodifiable. Each call costs O(rivals). */
  List<Rival<E>> list();
}
