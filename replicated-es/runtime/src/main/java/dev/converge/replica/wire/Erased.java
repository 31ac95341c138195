package dev.converge.replica.wire;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.EventFields;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The remains of an erased entity: an erasure record, which is an event of the entity in its
 * origin's log, and its other events without contents. Both are marked by reserved schema versions;
 * a node that does not know these takes them for events of newer code.
 *
 * <p>A row without contents keeps its dot, time, context and {@link BatchMark}, and has the hash of
 * just these. So it is the same at whichever replica it was erased, and passes every check that a
 * row goes through. Of the contents nothing is left, not even their hash: whoever can guess them
 * could test it.
 *
 * <p>Thread-safe.
 */
public final class Erased {
  /** The schema version of an event that says that its entity is erased. */
  public static final int RECORD = Integer.MAX_VALUE;

  /** The schema version of an event whose contents are erased. */
  public static final int EVENT = Integer.MAX_VALUE - 1;

  private static final byte[] NOTHING = new byte[0];

  private Erased() {}

  /** Returns the record that an entity is erased. */
  public static EventRecord record(
      Dot dot, HybridTimestamp time, CausalContext context, String reason) {
    return event(dot, time, context, RECORD, null, reason.getBytes(StandardCharsets.UTF_8));
  }

  /**
   * Returns the event without contents; erasure records and erased events are unchanged.
   * O(context).
   */
  public static EventRecord of(EventRecord event) {
    return event.schemaVersion() >= EVENT
        ? event
        : event(
            event.dot(),
            event.time(),
            event.context(),
            EVENT,
            BatchMark.of(event.fields()),
            NOTHING);
  }

  /** Returns the row without contents; non-event rows are unchanged. */
  public static LogRow of(LogRow row) {
    if (!(row.entry() instanceof LogEntry.Event event)) {
      return row;
    }
    EventRecord before = event.record();
    EventRecord after = of(before);
    if (after == before) {
      return row;
    }
    LogEntry entry = new LogEntry.Event(event.key(), EventRecordCodec.encode(after), after);
    return new LogRow(row.origin(), row.lsn(), row.after(), entry, row.position());
  }

  private static EventRecord event(
      Dot dot,
      HybridTimestamp time,
      CausalContext context,
      int version,
      @Nullable BatchMark mark,
      byte[] payload) {
    EventFields fields = mark == null ? EventFields.NONE : mark.addedTo(EventFields.NONE);
    byte[] hash = ContentHash.of(dot, time, context, version, null, fields, payload).bytes();
    return new EventRecord(dot, time, context, version, null, fields, hash, payload);
  }

  /** Returns whether the event is an erasure record. */
  public static boolean isRecord(EventRecord event) {
    return event.schemaVersion() == RECORD;
  }

  /** Returns whether the event's contents are erased. */
  public static boolean isErased(EventRecord event) {
    return event.schemaVersion() == EVENT;
  }

  /** Returns whether the event is an erasure record or has erased contents. */
  public static boolean shows(EventRecord event) {
    return event.schemaVersion() >= EVENT;
  }

  /** Returns whether an entry, decoded or not, shows that its entity is erased. O(1). */
  public static boolean shows(LogEntry.Event event) {
    EventRecord known = event.known();
    try {
      return known != null
          ? shows(known)
          : EventRecordCodec.schemaVersionOf(event.encoded()) >= EVENT;
    } catch (WireException e) {
      return false; // whoever reads it says what is wrong with it
    }
  }
}
