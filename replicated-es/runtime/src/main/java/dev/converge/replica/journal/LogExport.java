package dev.converge.replica.journal;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.journal.row.DependencyCodec;
import dev.converge.replica.journal.row.EntryColumns;
import dev.converge.replica.journal.row.ExportCodec;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.write.LogHead;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Exports a journal page by page for a joining replica: for each entity, its oldest and newest
 * snapshot and then its rows in order. Rows committed after the first page are omitted; the joiner
 * receives them through replication.
 *
 * <p>Keeps no state between pages: the cursor has the current position, and the end that the first
 * page found. Thread-safe; blocks on the database.
 */
final class LogExport {
  private static final int ROWS = 500;
  private static final int FIRST_KEYS = 4;
  private static final int MAX_KEYS = 256;

  private final LogReader reader;
  private final Snapshots snapshots;
  private final ReplicaTable replicas;

  LogExport(LogReader reader, Snapshots snapshots, ReplicaTable replicas) {
    this.reader = reader;
    this.snapshots = snapshots;
    this.replicas = replicas;
  }

  /**
   * The start of the next page.
   *
   * @param end the first position that is omitted
   * @param held the log positions that all pages together contain
   * @param key the entity to begin or to resume
   * @param position that of its last exported row; -1 if it has not begun
   */
  private record Cursor(long end, VersionVector held, String key, long position) {
    byte[] bytes() {
      BinaryWriter out = new BinaryWriter();
      out.writeLong(end);
      ExportCodec.vector(out, held);
      out.writeModifiedUtf8(key);
      out.writeLong(position);

      return out.toByteArray();
    }

    static Cursor of(byte[] bytes) {
      BinaryReader in = new BinaryReader(bytes, DecodingLimits.INPUT_SIZE);
      try {
        return new Cursor(
            in.readLong(), ExportCodec.vector(in), in.readModifiedUtf8(), in.readLong());
      } catch (DecodingException e) {
        throw new IllegalArgumentException("invalid export cursor", e);
      }
    }
  }

  /**
   * See {@link ReplicaLog#exportPage}.
   *
   * @param head where the logs end now
   * @throws DamagedRowException if a row cannot be read: it has to be repaired first
   */
  ReplicaLog.ExportPage page(byte[] cursor, LogHead head, int maxBytes) throws SQLException {
    ExportCodec page = new ExportCodec();
    boolean first = cursor.length == 0;
    Cursor at =
        first
            ? new Cursor(head.nextPosition(), head.held(), EntryColumns.NO_ENTITY, -1)
            : Cursor.of(cursor);
    if (first) {
      for (Map.Entry<ReplicaId, Long> log : reader.fullFrom().entrySet()) {
        page.fullFrom(log.getKey(), log.getValue());
      }
    }
    at = entity(page, at, maxBytes);
    int count = FIRST_KEYS;
    while (page.size() < maxBytes) {
      List<String> keys = reader.persistenceIds("", at.key(), count);
      if (keys.isEmpty()) {
        return new ReplicaLog.ExportPage(page.bytes(), new byte[0], at.held());
      }
      int before = page.size();
      at = entities(page, at, keys, maxBytes);
      // As many as will probably fit, so that few rows are read in vain.
      int each = 1 + (page.size() - before) / keys.size();
      count = Math.min(Math.min(MAX_KEYS, 4 * count), 1 + (maxBytes - page.size()) / each);
    }
    return new ReplicaLog.ExportPage(page.bytes(), at.bytes(), VersionVector.empty());
  }

  /** Exports as many of these entities as fit in the page. */
  private Cursor entities(ExportCodec page, Cursor start, List<String> keys, int maxBytes)
      throws SQLException {
    Map<String, List<StoredRow>> small = reader.rowsOfSmall(keys, start.end() - 1);
    DependencyCodec dependencyCodec = new DependencyCodec();
    Cursor at = start;
    for (int i = 0; i < keys.size() && page.size() < maxBytes; i++) {
      String key = keys.get(i);
      List<StoredRow> rows = small.get(key);
      at =
          rows == null
              ? entity(page, new Cursor(at.end(), at.held(), key, -1), maxBytes)
              : new Cursor(at.end(), at.held(), key, add(page, rows, dependencyCodec, maxBytes));
    }
    return at;
  }

  /** Adds rows until the page is full; returns the position of the last one added, or 0. */
  private long add(
      ExportCodec page, List<StoredRow> rows, DependencyCodec dependencyCodec, int maxBytes) {
    long last = 0;
    for (StoredRow row : rows) {
      last = row.position();
      ReplicaId origin = row.origin();
      if (origin != null) {
        row.verify();
        page.row(
            row.key(),
            row.position(),
            row.kind(),
            origin,
            row.lsn(),
            row.time(),
            dependencyCodec.vector(row.after(), replicas::replicaOf),
            row.payload());
      }
      if (page.size() >= maxBytes) {
        break;
      }
    }
    return last;
  }

  /** Exports as much of one entity as fits in the page. */
  private Cursor entity(ExportCodec page, Cursor start, int maxBytes) throws SQLException {
    String key = start.key();
    long last = start.position();
    if (last < 0) {
      last = 0;
      for (StoredSnapshot snapshot : snapshotsBefore(key, start.end())) {
        page.snapshot(key, snapshot.position(), snapshot.bytes());
      }
    }
    DependencyCodec dependencyCodec = new DependencyCodec();
    while (page.size() < maxBytes) {
      List<StoredRow> rows = reader.rows(key, last + 1, start.end() - 1, ROWS);
      if (rows.isEmpty()) {
        break;
      }
      last = add(page, rows, dependencyCodec, maxBytes);
    }
    return new Cursor(start.end(), start.held(), key, last);
  }

  /** The oldest serves writes with an old context, and a restore to an earlier time. */
  private List<StoredSnapshot> snapshotsBefore(String key, long end) throws SQLException {
    List<StoredSnapshot> all = new ArrayList<>(snapshots.readable(key));
    all.removeIf(snapshot -> snapshot.position() >= end);
    if (all.isEmpty() || reader.isErased(key)) {
      return List.of();
    }
    return all.size() > 1 ? List.of(all.getLast(), all.get(0)) : all.subList(0, 1);
  }
}
