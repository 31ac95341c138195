package dev.converge.replica.wire;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.entity.internal.types.EventRecord;
import java.util.Comparator;

/**
 * The {@linkplain dev.converge.engine.event.ReplicatedEvent#TOTAL_ORDER total order}, for events
 * whose payload is not decoded.
 */
public final class EventOrder {
  /** The order of stored events. */
  public static final Comparator<EventRecord> OF_RECORDS =
      (a, b) -> compare(a.time(), a.dot(), b.time(), b.dot());

  private EventOrder() {}

  /** Compares two events by time, and then by dot. */
  public static int compare(
      HybridTimestamp time, Dot dot, HybridTimestamp otherTime, Dot otherDot) {
    int byTime = time.compareTo(otherTime);
    return byTime != 0 ? byTime : dot.compareTo(otherDot);
  }
}
