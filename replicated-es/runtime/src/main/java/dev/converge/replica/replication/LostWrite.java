package dev.converge.replica.replication;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.types.EventRecord;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * One entity's part of a batch that only a former incarnation of this replica has.
 *
 * @param name the request id by which it is deduplicated
 * @param seen the context of its first event, with the new dots of recovered events; null if it
 *     overtakes an earlier write, which it may do only if its context is irrelevant
 */
public record LostWrite(
    String key, List<EventRecord> events, OriginId name, @Nullable CausalContext seen) {
  /** What the lost writes of an entity wait for, if another one cannot be recovered yet. */
  public enum Dependence {
    /** The entity's earlier writes, and the other parts of their batch. */
    ORDER_AND_BATCH,
    /** The other parts of their batch, because the entity's events commute. */
    BATCH,
    /** Nothing, because an escrow would sell the units of a missing sale again. */
    NONE
  }
}
