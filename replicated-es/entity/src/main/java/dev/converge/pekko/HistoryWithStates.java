package dev.converge.pekko;

import dev.converge.engine.fold.HistoryPage;
import java.util.List;

/**
 * A page of an entity's history, with the state after each event.
 *
 * @param page the events
 * @param states one state for each event, in the same order. It is final if its event is
 * @param <E> the event type
 * @param <S> the state type
 */
public record HistoryWithStates<E, S>(HistoryPage<E> page, List<S> states) {
  public HistoryWithStates {
    states = List.copyOf(states);
  }
}
