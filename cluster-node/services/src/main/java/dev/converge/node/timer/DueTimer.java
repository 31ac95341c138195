package dev.converge.node.timer;

import java.time.Instant;
import java.util.Comparator;

/**
 * An index entry whose time has come.
 *
 * @param time the due time or, after a failed attempt, the time of the retry
 * @param stamp changes whenever the entity gets new events
 */
record DueTimer(int partition, String type, String timer, String id, Instant time, long stamp) {
  /** The same on all nodes, so that they fire one entity's timers in the same order. */
  static final Comparator<DueTimer> EARLIEST_FIRST =
      Comparator.comparing(DueTimer::time)
          .thenComparing(DueTimer::id)
          .thenComparing(DueTimer::type)
          .thenComparing(DueTimer::timer);
}
