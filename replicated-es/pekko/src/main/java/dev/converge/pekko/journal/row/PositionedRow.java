package dev.converge.pekko.journal.row;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.wire.Erased;
import dev.converge.pekko.wire.EventHead;
import dev.converge.pekko.wire.EventRecord;
import dev.converge.pekko.wire.EventRecordCodec;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import org.jspecify.annotations.Nullable;

/**
 * A row that has got its place and is to be written in the transaction in progress.
 *
 * @param key the persistence id; empty for a row that belongs to no entity
 * @param position where it stands: the sequence number of an ordinary message, or the node's next
 *     position
 * @param origin whose log it is in; null for an ordinary message
 * @param lsn its place in that log; 0 for an ordinary message
 * @param time of an event; zero for other rows
 * @param after what it comes after in other logs
 * @param plain the rest of an ordinary message, else null
 * @param listed the same for those who are told; null for an ordinary message
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record PositionedRow(
    String key,
    long position,
    RowKind kind,
    @Nullable ReplicaId origin,
    long lsn,
    HybridTimestamp time,
    VersionVector after,
    byte[] payload,
    @Nullable Row plain,
    @Nullable LogRow listed) {

  public static PositionedRow plain(String key, Row row) {
    return new PositionedRow(
        key,
        row.sequence(),
        RowKind.PLAIN,
        null,
        0,
        HybridTimestamp.ZERO,
        VersionVector.empty(),
        row.payload(),
        row,
        null);
  }

  /** Returns a row of a log, at its {@code row.position()}. */
  public static PositionedRow of(LogRow row, HybridTimestamp time) {
    EntryForm form = EntryForm.of(row.entry());
    return new PositionedRow(
        form.key(),
        row.position(),
        form.kind(),
        row.origin(),
        row.lsn(),
        time,
        row.after(),
        form.payload(),
        null,
        row);
  }

  /** Returns the event, if it is one. O(1) if it was decoded before. */
  public @Nullable EventRecord event() {
    if (kind != RowKind.EVENT) {
      return null;
    }
    LogRow row = listed;
    EventRecord known =
        row != null && row.entry() instanceof LogEntry.Event event ? event.known() : null;
    return known != null ? known : EventRecordCodec.decode(payload);
  }

  /** Returns the event's schema version; 0 for other rows. O(1). */
  public int schemaVersion() {
    if (kind != RowKind.EVENT) {
      return 0;
    }
    LogRow row = listed;
    EventRecord known =
        row != null && row.entry() instanceof LogEntry.Event event ? event.known() : null;
    return known != null ? known.schemaVersion() : EventHead.of(payload).schemaVersion();
  }

  /** Returns a copy at another journal position, which is not announced to listeners. */
  public PositionedRow movedTo(long other) {
    return new PositionedRow(key, other, kind, origin, lsn, time, after, payload, plain, null);
  }

  /** Returns a copy without contents. */
  public PositionedRow erased() {
    EventRecord event = event();
    if (event == null) {
      return this;
    }
    byte[] bytes = EventRecordCodec.encode(Erased.of(event));
    LogRow row = listed == null ? null : Erased.of(listed);
    return new PositionedRow(key, position, kind, origin, lsn, time, after, bytes, plain, row);
  }
}
