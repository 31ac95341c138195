package dev.converge.engine.internal.sync;

import dev.converge.engine.event.ReplicatedEvent;
import org.jspecify.annotations.Nullable;

/**
 * A rejected event and the reason for its rejection.
 *
 * @param event the received event
 * @param reason the category of the error
 * @param detail a human-readable description
 * @param evidence the event that it contradicts or should follow, or null
 * @param <E> the event type
 */
public record Refusal<E>(
    ReplicatedEvent<E> event, Reason reason, String detail, @Nullable ReplicatedEvent<E> evidence) {

  /** The reasons for rejecting an event. */
  public enum Reason {
    /** A dependency is missing and the causal buffer is full. The event can be sent again later. */
    GAP,
    /** The batch is not strictly increasing in the total order. The whole batch is rejected. */
    UNSORTED,
    /** The batch exceeds the limits. The whole batch is rejected; send smaller batches. */
    OVER_LIMITS,
    /**
     * The event is not later than an event that it must follow. A correct replica never writes one.
     */
    MALFORMED,
    /** A different event has the same dot. The sender or this replica has lost a write. */
    CONTRADICTION
  }
}
