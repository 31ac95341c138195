package dev.converge.replica.journal.history;

import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.wire.ConvergeSerializer;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Statements on the table of snapshots. */
public final class SnapshotSql {
  private static final String INSERT =
      "INSERT INTO \"snapshot\" (\"persistence_id\", \"sequence_number\", \"created\","
          + " \"snapshot_ser_id\", \"snapshot_ser_manifest\", \"snapshot_payload\", \"crc\")"
          + " VALUES (?, ?, ?, ?, ?, ?, ?)";

  /**
   * The least time between the creation of the snapshots that are kept between the oldest and the
   * newest.
   */
  public static final Duration APART = Duration.ofDays(2);

  private SnapshotSql() {}

  /**
   * Stores a snapshot, replacing one at the same position. Of an entity's snapshots, the newest two
   * stay, and the oldest two: the current base of compaction and the next one. Between them one
   * stays for each {@link #APART}, so that the base is never much newer than the removed rows, and
   * a backup can be restored to earlier times.
   */
  public static void save(Connection connection, Snapshot snapshot) throws SQLException {
    Map<Long, Long> dates =
        snapshot.isOfEntity() ? created(connection, snapshot.persistenceId()) : new HashMap<>();
    if (!dates.isEmpty() && snapshot.position() < Collections.min(dates.keySet())) {
      return; // compaction may have removed the rows that follow it
    }
    // A rewritten snapshot keeps its date, by which the later ones are thinned.
    long created = dates.computeIfAbsent(snapshot.position(), _ -> snapshot.created());
    Statements.update(
        connection,
        "DELETE FROM \"snapshot\" WHERE \"persistence_id\" = ? AND \"sequence_number\" = ?",
        snapshot.persistenceId(),
        snapshot.position());
    Statements.update(
        connection,
        INSERT,
        snapshot.persistenceId(),
        snapshot.position(),
        created,
        snapshot.serializer(),
        snapshot.manifest(),
        snapshot.payload(),
        RowChecksum.of(snapshot.payload()));
    if (snapshot.isOfEntity()) {
      thin(connection, snapshot.persistenceId(), dates);
    }
  }

  private static void thin(Connection connection, String persistenceId, Map<Long, Long> created)
      throws SQLException {
    List<Long> positions = positionsOf(connection, persistenceId);
    if (positions.size() <= 4) {
      return;
    }
    long before = created.getOrDefault(positions.get(positions.size() - 2), 0L);
    for (int i = positions.size() - 3; i >= 2; i--) {
      long at = created.getOrDefault(positions.get(i), 0L);
      if (at - before < APART.toMillis()) {
        delete(connection, persistenceId, positions.get(i));
      } else {
        before = at;
      }
    }
  }

  /** Returns the creation times of snapshots: {position → wall milliseconds}. */
  private static Map<Long, Long> created(Connection connection, String persistenceId)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"sequence_number\", \"created\" FROM \"snapshot\" WHERE \"persistence_id\" ="
                + " ?")) {
      query.setString(1, persistenceId);
      try (ResultSet rows = query.executeQuery()) {
        Map<Long, Long> created = new HashMap<>();
        while (rows.next()) {
          created.put(rows.getLong(1), rows.getLong(2));
        }
        return created;
      }
    }
  }

  /** Deletes the snapshots before {@code base}, if that is there. */
  public static void prune(Connection connection, String persistenceId, long base)
      throws SQLException {
    List<Long> positions = positionsOf(connection, persistenceId);
    if (positions.contains(base)) {
      for (long position : positions) {
        if (position < base) {
          delete(connection, persistenceId, position);
        }
      }
    }
  }

  public static void deleteOfEntity(Connection connection, String persistenceId)
      throws SQLException {
    for (long position : positionsOf(connection, persistenceId)) {
      delete(connection, persistenceId, position);
    }
  }

  private static void delete(Connection connection, String persistenceId, long position)
      throws SQLException {
    Statements.update(
        connection,
        "DELETE FROM \"snapshot\" WHERE \"persistence_id\" = ? AND \"sequence_number\" = ?",
        persistenceId,
        position);
  }

  /** Returns the positions of an entity's snapshots, newest first. */
  public static List<Long> positionsOf(Connection connection, String persistenceId)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT \"sequence_number\" FROM \"snapshot\" WHERE \"persistence_id\" = ?"
                + " AND \"snapshot_ser_id\" = ? AND \"snapshot_ser_manifest\" = ?"
                + " ORDER BY \"sequence_number\" DESC")) {
      query.setString(1, persistenceId);
      query.setInt(2, ConvergeSerializer.IDENTIFIER);
      query.setString(3, Snapshot.ENTITY_MANIFEST);
      try (ResultSet rows = query.executeQuery()) {
        List<Long> positions = new ArrayList<>();
        while (rows.next()) {
          positions.add(rows.getLong(1));
        }
        return positions;
      }
    }
  }
}
