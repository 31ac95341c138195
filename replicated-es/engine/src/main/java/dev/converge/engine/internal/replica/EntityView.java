package dev.converge.engine.internal.replica;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Escalation;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.FoldException;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.engine.fold.Judged;
import dev.converge.engine.internal.fold.IndexedFold;
import java.util.List;
import java.util.Optional;

/**
 * A read-only view of an entity on one replica. If the event handler or the resolver has failed,
 * all queries except {@link #find(OriginId)} and {@link #held} throw a {@link FoldException}.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public interface EntityView<S, E> {
  /** Returns the underlying fold. */
  IndexedFold<S, E> fold();

  /** Returns the state after all of this replica's events. */
  default S state() {
    return fold().state();
  }

  /** Returns a page of the events in memory, in the total order. */
  default HistoryPage<E> history(int from, int limit) {
    return fold().history(from, limit);
  }

  /** Returns an event in memory, with its outcome. */
  default Optional<Folded<E>> eventByDot(Dot dot) {
    return fold().find(dot);
  }

  /** Returns the events that await manual resolution, in the total order. */
  default List<Folded<E>> escalated() {
    return fold().escalated();
  }

  /**
   * Returns the conflicts that await manual resolution, with their sides, in the total order. Costs
   * O(escalated · sides).
   */
  default List<Escalation> openConflicts() {
    return fold().openConflicts();
  }

  /**
   * Returns the status of an open or settled conflict; empty if it was settled and has left memory.
   *
   * @param id the dot of the escalated event
   */
  default Optional<Escalation> conflict(Dot id) {
    return fold().conflict(id);
  }

  /**
   * Returns the events of a conflict's sides with their outcomes, in dot order. While the conflict
   * is open, they are available even after being released. Costs O(sides).
   *
   * @param id the dot of the escalated event
   */
  default List<Judged<E>> sides(Dot id) {
    return fold().sides(id);
  }

  /**
   * Returns the event that took effect for a request, if the request is still remembered. For
   * {@linkplain OriginId#isPart one of several events}, returns that event or, if another execution
   * took effect, the first event of that execution.
   */
  default Optional<Dot> find(OriginId originId) {
    return fold().find(originId);
  }

  /** Returns the number of events in memory. */
  default int held() {
    return fold().size();
  }
}
