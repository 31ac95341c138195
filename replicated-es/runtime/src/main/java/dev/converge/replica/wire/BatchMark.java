package dev.converge.replica.wire;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.entity.internal.types.WireException;
import java.nio.ByteBuffer;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The event field that places an event in its batch. The rows of a batch are adjacent in their log.
 * The first event of every part has the same time, the batch's start, so that all entities order
 * two executions of one batch in the same way.
 *
 * @param following the number of the batch's rows after this one
 * @param offset the distance of the event's time from the start: its position in its part, or 0 if
 *     the part's events {@linkplain EventFields#inCommand share one time}
 * @param span the greatest offset in the batch
 */
public record BatchMark(int following, int offset, int span) {
  /**
   * A receiver holds a batch in memory until it is complete, and a page of the feed contains it.
   */
  public static final int MAX_EVENTS = 10_000;

  private static final int FIELD = 6;
  private static final int BYTES = 3 * Character.BYTES;

  /** Returns the mark among an event's fields; null if the event is not part of a batch. */
  public static @Nullable BatchMark of(EventFields fields) {
    byte[] value = fields.values().get(FIELD);
    if (value == null || value.length != BYTES) {
      return null;
    }
    ByteBuffer in = ByteBuffer.wrap(value);
    return new BatchMark(in.getChar(), in.getChar(), in.getChar());
  }

  /** Returns the mark of a row; null if it has none, or is damaged. May decode the event. */
  public static @Nullable BatchMark of(LogRow row) {
    try {
      return row.entry() instanceof LogEntry.Event event ? of(event.record().fields()) : null;
    } catch (WireException e) {
      return null; // whoever needs the event reports the damage
    }
  }

  /** Returns the number of rows that follow a row in its batch. May decode the event. */
  public static int following(LogRow row) {
    BatchMark mark = of(row);
    return mark == null ? 0 : mark.following;
  }

  /** Returns the mark of an event of the same part that is so many rows and ticks later. */
  public BatchMark plus(int rows, int ticks) {
    return new BatchMark(following - rows, offset + ticks, span);
  }

  /** Returns the fields with this mark in place of any other. */
  public EventFields addedTo(EventFields fields) {
    Map<Integer, byte[]> values = new TreeMap<>(fields.values());
    ByteBuffer out = ByteBuffer.allocate(BYTES);
    out.putChar((char) following).putChar((char) offset).putChar((char) span);
    values.put(FIELD, out.array());
    return EventFields.of(values);
  }

  /** Returns the time of the batch's first events, given that of the marked event. */
  public HybridTimestamp start(HybridTimestamp time) {
    return HybridTimestamp.ofPacked(time.packed() - offset);
  }

  /** Returns the name of the batch in histories and in the feed; null if the event is in none. */
  public static @Nullable String nameOf(ReplicatedEvent<?> event) {
    BatchMark mark = of(event.fields());
    return mark == null ? null : mark.name(event.dot().replica(), event.time());
  }

  /** Returns the name of the batch, given the origin and the time of the marked event. */
  public String name(ReplicaId origin, HybridTimestamp time) {
    return start(time) + "@" + origin;
  }

  /** Returns the time of the batch's last events, given that of the marked event. */
  public HybridTimestamp end(HybridTimestamp time) {
    return HybridTimestamp.ofPacked(time.packed() - offset + span);
  }
}
