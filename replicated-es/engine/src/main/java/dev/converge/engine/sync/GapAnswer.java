package dev.converge.engine.sync;

import dev.converge.engine.causal.DotRange;
import dev.converge.engine.event.ReplicatedEvent;
import java.util.List;

/**
 * The events that fill requested gaps.
 *
 * @param events the events in the total order
 * @param complete whether these are all the requested events that are in memory
 * @param fromJournal the requested events that have left memory and must be read from the journal
 * @param <E> the event type
 */
public record GapAnswer<E>(
    List<ReplicatedEvent<E>> events, boolean complete, List<DotRange> fromJournal) {}
