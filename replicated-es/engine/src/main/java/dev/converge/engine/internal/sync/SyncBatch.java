package dev.converge.engine.internal.sync;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.causal.DotRange;
import java.util.List;

/**
 * The next batch of events that a peer is missing.
 *
 * @param events the events in the total order, so that each follows its dependencies
 * @param upTo the peer's vector after applying the batch, from which to resume
 * @param complete whether the peer is missing nothing else
 * @param fromJournal the missing events that have left memory. Read them from the journal, or start
 *     the peer from a snapshot. If this is not empty, {@code events} is empty
 * @param <E> the event type
 */
public record SyncBatch<E>(
    List<ReplicatedEvent<E>> events,
    VersionVector upTo,
    boolean complete,
    List<DotRange> fromJournal) {
  /** Returns whether there is nothing to send. */
  public boolean isEmpty() {
    return events.isEmpty();
  }
}
