package dev.converge.engine.fold;

import java.util.List;

/**
 * A page of an entity's history.
 *
 * @param events the events in the total order
 * @param from the zero-based position of the first event
 * @param total the number of events in the history
 * @param <E> the event type
 */
public record HistoryPage<E>(List<Folded<E>> events, int from, int total) {
  /** Returns the position of the first event after this page. */
  public int next() {
    return from + events.size();
  }

  /** Returns whether events follow this page. */
  public boolean hasMore() {
    return next() < total;
  }
}
