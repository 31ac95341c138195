package dev.converge.replica.journal;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.journal.row.DependencyCodec;
import dev.converge.replica.journal.row.EntryColumns;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.journal.row.RowKind;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Finds damaged rows, and replaces them with intact copies. Thread-safe; blocks. */
final class RowRepair {
  private final WriteAccess writing;
  private final ReplicaTable replicas;
  private final LogReader reader;

  RowRepair(WriteAccess writing, ReplicaTable replicas, LogReader reader) {
    this.writing = writing;
    this.replicas = replicas;
    this.reader = reader;
  }

  /**
   * Returns the read error of each damaged row of an entity. O(its events), all of which are
   * hashed.
   */
  List<DamagedRowException> damaged(String persistenceId) throws SQLException {
    List<DamagedRowException> found = new ArrayList<>();
    long next = 0;
    while (true) {
      List<StoredRow> page;
      try {
        page = reader.rows(persistenceId, next, Long.MAX_VALUE, Long.MAX_VALUE);
      } catch (DamagedRowException e) {
        found.add(e);
        next = e.position() + 1;
        continue;
      }
      if (page.isEmpty()) {
        return found;
      }
      for (StoredRow row : page) {
        DamagedRowException damage = damage(row);
        if (damage != null) {
          found.add(damage);
        }
        next = row.position() + 1;
      }
    }
  }

  private static @Nullable DamagedRowException damage(StoredRow row) {
    try {
      row.verify();
      if (row.kind() == RowKind.EVENT.code()) {
        EventRecord event = EventRecordCodec.decode(row.payload());
        if (!event.hasItsHash()) {
          return row.damaged("its content hash does not match", null);
        }
      }
      return null;
    } catch (DamagedRowException e) {
      return e;
    } catch (WireException e) {
      return row.damaged(String.valueOf(e.getMessage()), e);
    }
  }

  /** See {@link JournalDatabase#repair}. */
  boolean repair(LogRow peers) throws SQLException {
    boolean isErased =
        peers.entry() instanceof LogEntry.Event event && reader.isErased(event.key());
    LogRow copy = isErased ? Erased.of(peers) : peers;
    StoredRow old =
        reader
            .stored(copy.origin(), copy.lsn())
            .orElseThrow(() -> refused(copy, "the row was not found on this node"));
    if (damage(old) == null) {
      return false;
    }
    EntryColumns columns = EntryColumns.of(copy.entry());
    if (!columns.key().equals(old.key()) || columns.kind().code() != old.kind()) {
      throw refused(
          copy,
          "the local row belongs to '"
              + old.key()
              + "', but the copy belongs to '"
              + columns.key()
              + "'");
    }
    EventRecord event = copy.entry() instanceof LogEntry.Event entry ? good(copy, entry) : null;
    if (event != null && event.time().packed() != old.time()) {
      throw refused(copy, "the timestamps differ");
    }
    byte[] after = new DependencyCodec().bytes(copy.after(), id -> number(copy, id));
    int check =
        RowChecksum.of(
            old.key(),
            columns.kind(),
            old.originNumber(),
            old.lsn(),
            old.time(),
            after,
            columns.payload());
    // The stored checksum identifies the original row. If the checksum itself is damaged, compare
    // the stored bytes. For an erased entity neither helps, so time and position decide.
    if ((old.check() == null || check != old.check()) && !isErased && !isSame(event, old)) {
      throw refused(copy, "the copy differs from the row that was written on this node");
    }
    writing.transaction(connection ->
        Statements.update(
            connection,
            "UPDATE \"event_log\" SET \"event_payload\" = ?, \"after\" = ?, \"crc\" = ?"
                + " WHERE \"position\" = ?",
            columns.payload(),
            after,
            check,
            old.position()));
    return true;
  }

  private int number(LogRow copy, ReplicaId id) {
    try {
      return replicas.numberOf(id);
    } catch (IllegalStateException e) {
      throw refused(copy, String.valueOf(e.getMessage()));
    }
  }

  private static EventRecord good(LogRow copy, LogEntry.Event entry) {
    try {
      EventRecord event = entry.record();
      if (event.dot().replica().equals(copy.origin()) && event.hasItsHash()) {
        return event;
      }
    } catch (WireException e) {
      throw refused(copy, String.valueOf(e.getMessage()));
    }
    throw refused(copy, "the copy is also damaged");
  }

  private static boolean isSame(@Nullable EventRecord event, StoredRow old) {
    try {
      EventRecord before = EventRecordCodec.decode(old.payload());
      return event != null && event.equals(before) && before.hasItsHash();
    } catch (WireException e) {
      return false;
    }
  }

  private static JournalException refused(LogRow copy, String why) {
    return new JournalException(
        "row " + copy.lsn() + " of " + copy.origin() + " cannot be repaired: " + why, null);
  }
}
