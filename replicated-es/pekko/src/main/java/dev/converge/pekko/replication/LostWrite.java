package dev.converge.pekko.replication;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.engine.event.OriginId;
import dev.converge.pekko.types.EventRecord;
import java.util.List;

/**
 * One entity's part of a batch that only a former incarnation of this replica has.
 *
 * @param name the request id by which it is deduplicated
 * @param seen the context of its first event, with the new dots of recovered events
 */
public record LostWrite(String key, List<EventRecord> events, OriginId name, CausalContext seen) {}
