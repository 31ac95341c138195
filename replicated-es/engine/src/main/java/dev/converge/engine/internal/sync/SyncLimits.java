package dev.converge.engine.internal.sync;

import dev.converge.engine.event.ReplicatedEvent;
import java.util.function.ToLongFunction;

/**
 * The size limits of a batch. A single event is always allowed, regardless of its size, because an
 * acknowledged event must be able to replicate.
 *
 * @param maxEvents the maximum number of events, at least 1
 * @param maxBytes the maximum total size in bytes, at least 1
 * @param size returns the size of an event in bytes
 * @param <E> the event type
 */
public record SyncLimits<E>(
    int maxEvents, long maxBytes, ToLongFunction<? super ReplicatedEvent<E>> size) {
  /**
   * Checks the bounds.
   *
   * @throws IllegalArgumentException if a bound is below 1
   */
  public SyncLimits {
    if (maxEvents < 1 || maxBytes < 1) {
      throw new IllegalArgumentException(
          "batch limits must be at least 1, but were "
              + maxEvents
              + " events and "
              + maxBytes
              + " bytes");
    }
  }

  /** Returns limits that restrict only the number of events. */
  public static <E> SyncLimits<E> events(int maxEvents) {
    return new SyncLimits<>(maxEvents, Long.MAX_VALUE, event -> 0);
  }
}
