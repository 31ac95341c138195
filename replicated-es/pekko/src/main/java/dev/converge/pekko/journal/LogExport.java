package dev.converge.pekko.journal;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.journal.row.DependencyCodec;
import dev.converge.pekko.journal.row.EntryForm;
import dev.converge.pekko.journal.row.ExportCodec;
import dev.converge.pekko.journal.row.ReplicaTable;
import dev.converge.pekko.journal.row.StoredRow;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;

/**
 * Reads all that a journal has stored, page by page, for a replica that joins: entity by entity,
 * its oldest and its newest checkpoint and then its rows in their order. What is committed after
 * the first page is left out; the joiner gets that as any replica does.
 *
 * <p>Keeps nothing between pages: the cursor has where it stands, and where the first page found
 * the end. Thread-safe; blocks on the database.
 */
final class LogExport {
  private static final int ROWS = 500;
  private static final int KEYS = 256;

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
   * @param end positions from here on are left out
   * @param held what all pages together hold
   * @param key the entity that comes next, or goes on
   * @param position of its last row that was given; -1 if it has not begun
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
        throw new IllegalArgumentException("not the cursor of an export", e);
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
            ? new Cursor(head.nextPosition(), head.held(), EntryForm.NO_ENTITY, -1)
            : Cursor.of(cursor);
    if (first) {
      for (Map.Entry<ReplicaId, Long> log : reader.fullFrom().entrySet()) {
        page.fullFrom(log.getKey(), log.getValue());
      }
    }
    Iterator<String> next = Collections.emptyIterator();
    while (true) {
      at = entity(page, at, maxBytes);
      if (page.size() >= maxBytes) {
        return new ReplicaLog.ExportPage(page.bytes(), at.bytes(), VersionVector.empty());
      }
      if (!next.hasNext()) {
        next = reader.persistenceIds("", at.key(), KEYS).iterator();
      }
      if (!next.hasNext()) {
        return new ReplicaLog.ExportPage(page.bytes(), new byte[0], at.held());
      }
      at = new Cursor(at.end(), at.held(), next.next(), -1);
    }
  }

  /** Exports as much of one entity as fits in the page. */
  private Cursor entity(ExportCodec page, Cursor start, int maxBytes) throws SQLException {
    String key = start.key();
    long last = start.position();
    if (last < 0) {
      last = 0;
      for (StoredCheckpoint checkpoint : checkpoints(key, start.end())) {
        page.checkpoint(key, checkpoint.position(), checkpoint.bytes());
      }
    }
    DependencyCodec afterForm = new DependencyCodec();
    while (page.size() < maxBytes) {
      List<StoredRow> rows = reader.rows(key, last + 1, start.end() - 1, ROWS);
      for (StoredRow row : rows) {
        last = row.position();
        ReplicaId origin = row.origin();
        if (origin != null) {
          row.verify();
          page.row(row, origin, afterForm.vector(row.after(), replicas::replicaOf));
        }
        if (page.size() >= maxBytes) {
          break;
        }
      }
      if (rows.isEmpty()) {
        break;
      }
    }
    return new Cursor(start.end(), start.held(), key, last);
  }

  /** The oldest serves writes with an old context, and a restore to an earlier time. */
  private List<StoredCheckpoint> checkpoints(String key, long end) throws SQLException {
    List<StoredCheckpoint> all = new ArrayList<>(snapshots.checkpoints(key));
    all.removeIf(checkpoint -> checkpoint.position() >= end);
    if (all.isEmpty() || reader.isErased(key)) {
      return List.of();
    }
    return all.size() > 1 ? List.of(all.get(all.size() - 1), all.get(0)) : all.subList(0, 1);
  }
}
