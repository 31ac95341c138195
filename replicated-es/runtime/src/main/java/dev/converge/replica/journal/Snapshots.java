package dev.converge.replica.journal;

import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.WriteAccess;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.MarkSql;
import dev.converge.replica.journal.history.ResultSql;
import dev.converge.replica.journal.history.SnapshotSql;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.ConvergeSerializer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import javax.sql.DataSource;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reads from the snapshot table, and deletions requested by actors. Thread-safe; blocks. */
final class Snapshots {
  private static final Logger LOG = Loggers.of(Snapshots.class);
  private static final byte[] DAMAGED = {};

  private final DataSource source;
  private final WriteAccess writing;

  Snapshots(DataSource source, WriteAccess writing) {
    this.source = source;
    this.writing = writing;
  }

  /**
   * Returns the newest snapshot of an actor in a range; null if there is none.
   *
   * @throws DamagedRowException if it is not what was stored
   */
  @Nullable Snapshot newest(String persistenceId, long from, long to, long fromTime, long toTime)
      throws SQLException {
    try (Connection connection = source.getConnection()) {
      return newest(connection, persistenceId, from, to, fromTime, toTime);
    }
  }

  /** Returns the positions of an entity's snapshots, newest first. */
  List<Long> positions(String persistenceId) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return SnapshotSql.positionsOf(connection, persistenceId);
    }
  }

  /** Returns all readable snapshots of an entity, newest first. */
  List<StoredSnapshot> readable(String persistenceId) throws SQLException {
    List<StoredSnapshot> found = withDamaged(persistenceId, Integer.MAX_VALUE);
    found.removeIf(snapshot -> snapshot.bytes() == DAMAGED);
    return found;
  }

  /** Returns the newest snapshots of an entity, newest first; a damaged one has no bytes. */
  List<StoredSnapshot> withDamaged(String persistenceId, int limit) throws SQLException {
    try (Connection connection = source.getConnection()) {
      List<StoredSnapshot> found = new ArrayList<>();
      List<Long> positions = SnapshotSql.positionsOf(connection, persistenceId);
      for (long position : positions.subList(0, Math.min(limit, positions.size()))) {
        try {
          Snapshot snapshot =
              newest(connection, persistenceId, position, position, Long.MIN_VALUE, Long.MAX_VALUE);
          if (snapshot != null) {
            found.add(new StoredSnapshot(snapshot.payload(), position));
          }
        } catch (DamagedRowException e) {
          LOG.warn("{}", e.getMessage());
          found.add(new StoredSnapshot(DAMAGED, position));
        }
      }
      return found;
    }
  }

  /** See {@link MarkSql#marks}. */
  List<HistoryMark> marks(String persistenceId) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return MarkSql.marks(connection, persistenceId);
    }
  }

  /** See {@link ResultSql#find}. */
  Optional<byte[]> results(String key, long index, List<Long> stamps) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return ResultSql.find(connection, key, index, stamps);
    }
  }

  /** See {@link MarkSql#content}. */
  byte @Nullable [] content(String persistenceId, HistoryMark mark) throws SQLException {
    try (Connection connection = source.getConnection()) {
      return MarkSql.content(connection, persistenceId, mark.events());
    }
  }

  /**
   * Deletes an ordinary actor's snapshots in a range. Those of entities stay, because compaction
   * may depend on them.
   */
  void deletePlain(String persistenceId, long from, long to, long fromTime, long toTime)
      throws SQLException {
    writing.transaction(connection ->
        Statements.update(
            connection,
            "DELETE FROM \"snapshot\" WHERE \"persistence_id\" = ?"
                + " AND \"sequence_number\" BETWEEN ? AND ? AND \"created\" BETWEEN ? AND ?"
                + " AND NOT (\"snapshot_ser_id\" = ? AND \"snapshot_ser_manifest\" = ?)",
            persistenceId,
            from,
            to,
            fromTime,
            toTime,
            ConvergeSerializer.IDENTIFIER,
            Snapshot.ENTITY_MANIFEST));
  }

  private static @Nullable Snapshot newest(
      Connection connection, String persistenceId, long from, long to, long fromTime, long toTime)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"sequence_number\", \"created\", \"snapshot_ser_id\","
                + " \"snapshot_ser_manifest\", \"snapshot_payload\", \"crc\" FROM \"snapshot\""
                + " WHERE \"persistence_id\" = ? AND \"sequence_number\" BETWEEN ? AND ?"
                + " AND \"created\" BETWEEN ? AND ? ORDER BY \"sequence_number\" DESC LIMIT 1")) {
      query.setString(1, persistenceId);
      query.setLong(2, from);
      query.setLong(3, to);
      query.setLong(4, fromTime);
      query.setLong(5, toTime);
      try (ResultSet row = query.executeQuery()) {
        if (!row.next()) {
          return null;
        }
        byte[] payload = row.getBytes(5);
        int check = row.getInt(6);
        if (!row.wasNull() && check != RowChecksum.of(payload)) {
          throw new DamagedRowException(
              persistenceId,
              row.getLong(1),
              null,
              0,
              "the checksum of its snapshot does not match",
              null);
        }
        return new Snapshot(
            persistenceId,
            row.getLong(1),
            row.getLong(2),
            row.getInt(3),
            row.getString(4),
            payload);
      }
    }
  }
}
