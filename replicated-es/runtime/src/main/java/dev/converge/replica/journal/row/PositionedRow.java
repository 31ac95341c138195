package dev.converge.replica.journal.row;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventHead;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import org.jspecify.annotations.Nullable;

/**
 * A row that has its position and will be written by the current transaction.
 *
 * @param key the persistence id; empty for a row that belongs to no entity
 * @param position the sequence number of an ordinary message, or the node's next journal position
 * @param origin the replica whose log has the row; null for an ordinary message
 * @param lsn its position in that log; 0 for an ordinary message
 * @param time the event's time; zero for other rows
 * @param after its dependencies in other logs
 * @param plain the other columns of an ordinary message; otherwise null
 * @param listed the row as listeners receive it; null for an ordinary message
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
    EntryColumns columns = EntryColumns.of(row.entry());
    return new PositionedRow(
        columns.key(),
        row.position(),
        columns.kind(),
        row.origin(),
        row.lsn(),
        time,
        row.after(),
        columns.payload(),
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
