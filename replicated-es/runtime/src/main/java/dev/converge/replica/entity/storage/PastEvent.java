package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import org.jspecify.annotations.Nullable;

/**
 * A folded event, and the entity immediately after it.
 *
 * @param state null unless it was requested; must be copied before user code gets it
 * @param version the dots up to this event
 * @param lsns the same as {origin → LSN}
 * @param stateBytes the estimated heap of the state
 */
public record PastEvent<S, E>(
    Folded<E> outcome,
    @Nullable S state,
    VersionVector version,
    VersionVector lsns,
    long stateBytes) {
  /** Returns the number of events before this one. */
  public long index() {
    return HistoryFold.Position.of(version).events() - 1;
  }
}
