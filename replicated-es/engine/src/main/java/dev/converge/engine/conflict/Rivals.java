package dev.converge.engine.conflict;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.function.Predicate;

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

  /**
   * Returns a rival that took effect and was {@linkplain ReplicatedEvent#originalTime first
   * written} after an event. Only a recovered event can have one.
   */
  default Optional<Rival<E>> newerThan(ReplicatedEvent<E> event) {
    return newerThan(event, effect -> true);
  }

  /**
   * Works like {@link #newerThan(ReplicatedEvent)} for the rivals whose effect passes a test. For a
   * recovered event, it costs O(rivals) unless the last rival decides.
   */
  default Optional<Rival<E>> newerThan(ReplicatedEvent<E> event, Predicate<? super E> effect) {
    if (!event.isRecovered()) {
      return Optional.empty();
    }
    HybridTimestamp written = event.originalTime();
    Predicate<Rival<E>> matches =
        rival ->
            rival.event().originalTime().compareTo(written) > 0
                && rival.effect().filter(effect).isPresent();
    Optional<Rival<E>> last = latest().filter(it -> it.event().time().compareTo(written) > 0);
    return !last.isPresent() || matches.test(last.get())
        ? last
        : list().stream().filter(matches).findFirst();
  }
}
