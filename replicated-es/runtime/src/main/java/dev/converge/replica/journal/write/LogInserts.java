package dev.converge.replica.journal.write;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.history.MarkSql;
import dev.converge.replica.journal.history.SnapshotSql;
import dev.converge.replica.journal.index.EntityIndex;
import dev.converge.replica.journal.index.EntityRuns;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.row.Columns;
import dev.converge.replica.journal.row.DependencyCodec;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.row.Row;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.journal.row.RowKind;
import dev.converge.replica.journal.row.Snapshot;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.sql.Types;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The SQL statements that a transaction writes with. Used by one thread. */
public final class LogInserts {
  public static final String INSERT =
      "INSERT INTO \"event_log\" (" + Columns.EVENT + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)";
  private static final String MESSAGE =
      "INSERT INTO \"message_log\" (" + Columns.MESSAGE + ") VALUES (?, ?, ?, ?, ?, ?, ?, ?, ?)";

  private static final String HOLDS =
      "UPDATE \"log_held\" SET \"next_lsn\" = ? WHERE \"origin\" = ?";

  private final ReplicaTable replicas;
  private final ErasedEntities erased;
  private final DependencyCodec dependencyCodec = new DependencyCodec();

  public LogInserts(ReplicaTable replicas, ErasedEntities erased) {
    this.replicas = replicas;
    this.erased = erased;
  }

  /** Writes the contents of a batch, except for the head row. */
  public void write(Connection connection, LogHead before, Batch batch) throws SQLException {
    rows(connection, batch.rows());
    held(connection, before, batch.head());
    others(connection, batch);
  }

  /** Writes the contents of a batch, except for new log rows and the ends of the logs. */
  public void writeBesideLogs(Connection connection, Batch batch) throws SQLException {
    if (batch.rows().stream().anyMatch(row -> row.plain() != null)) {
      messages(connection, batch.rows());
    }
    others(connection, batch);
  }

  private void others(Connection connection, Batch batch) throws SQLException {
    imported(connection, batch.imported());
    for (Map.Entry<String, byte[]> value : batch.values().entrySet()) {
      put(connection, value.getKey(), value.getValue());
    }
    for (Snapshot snapshot : batch.snapshots()) {
      SnapshotSql.save(connection, snapshot);
    }
    for (Job.Prune prune : batch.prunes()) {
      SnapshotSql.prune(connection, prune.persistenceId(), prune.base());
      MarkSql.prune(connection, prune.persistenceId(), prune.base());
    }
    erased.write(connection, batch.erasing());
    for (Batch.Work statements : batch.more()) {
      statements.run(connection);
    }
  }

  private void rows(Connection connection, List<PositionedRow> rows) throws SQLException {
    if (rows.isEmpty()) {
      return;
    }
    boolean events = false;
    boolean messages = false;
    try (PreparedStatement insert = connection.prepareStatement(INSERT)) {
      for (PositionedRow row : rows) {
        if (row.plain() != null) {
          messages = true;
        } else {
          bind(insert, row);
          insert.addBatch();
          events = true;
        }
      }
      if (events) {
        insert.executeBatch();
      }
    }
    if (messages) {
      messages(connection, rows);
    }
  }

  private static void messages(Connection connection, List<PositionedRow> rows)
      throws SQLException {
    try (PreparedStatement insert = connection.prepareStatement(MESSAGE)) {
      for (PositionedRow row : rows) {
        Row plain = row.plain();
        if (plain != null) {
          bind(insert, row, plain);
          insert.addBatch();
        }
      }
      insert.executeBatch();
    }
  }

  /** Writes rows of another replica's journal, entity by entity. */
  private void imported(Connection connection, List<PositionedRow> rows) throws SQLException {
    if (rows.isEmpty()) {
      return;
    }
    rows(connection, rows);
    Map<String, long[]> runs = new TreeMap<>();
    for (PositionedRow row : rows) {
      runs.merge(row.key(), new long[] {row.position()}, EntityIndex::merged);
    }
    EntityRuns.write(connection, runs, true);
  }

  private static void bind(PreparedStatement insert, PositionedRow row, Row plain)
      throws SQLException {
    insert.setString(1, row.key());
    insert.setLong(2, row.position());
    insert.setInt(3, RowChecksum.of(row.key(), RowKind.PLAIN, 0, 0, 0, new byte[0], row.payload()));
    insert.setBytes(4, row.payload());
    insert.setInt(5, plain.serializer());
    insert.setString(6, plain.manifest());
    insert.setString(7, plain.adapterManifest());
    insert.setString(8, plain.writer());
    insert.setLong(9, plain.timestamp());
  }

  private void bind(PreparedStatement insert, PositionedRow row) throws SQLException {
    insert.setLong(1, row.position());
    insert.setString(2, row.key());
    insert.setInt(3, row.kind().code());
    ReplicaId origin = row.origin();
    int number = origin == null ? 0 : replicas.numberOf(origin);
    byte[] after = dependencyCodec.bytes(row.after(), replicas::numberOf);
    long time = row.time().packed();
    nullable(insert, 4, number);
    nullable(insert, 5, row.lsn());
    nullable(insert, 6, time);
    insert.setBytes(7, after.length == 0 ? null : after);
    insert.setInt(
        8, RowChecksum.of(row.key(), row.kind(), number, row.lsn(), time, after, row.payload()));
    insert.setBytes(9, row.payload());
  }

  private static void nullable(PreparedStatement insert, int column, long number)
      throws SQLException {
    if (number == 0) {
      insert.setNull(column, column == 4 ? Types.INTEGER : Types.BIGINT);
    } else if (column == 4) {
      insert.setInt(column, (int) number);
    } else {
      insert.setLong(column, number);
    }
  }

  private void held(Connection connection, LogHead before, LogHead after) throws SQLException {
    if (after.others() == before.others()) {
      return;
    }
    for (Map.Entry<ReplicaId, Long> held : after.others().entries().entrySet()) {
      if (held.getValue() > before.others().get(held.getKey())) {
        held(connection, replicas.numberOf(held.getKey()), held.getValue() + 1);
      }
    }
  }

  private static void held(Connection connection, int origin, long next) throws SQLException {
    upsert(
        connection,
        HOLDS,
        "INSERT INTO \"log_held\" (\"next_lsn\", \"origin\") VALUES (?, ?)",
        next,
        origin);
  }

  /** Stores a named value. */
  public static void put(Connection connection, String name, byte[] value) throws SQLException {
    upsert(
        connection,
        "UPDATE \"converge_state\" SET \"content\" = ? WHERE \"name\" = ?",
        "INSERT INTO \"converge_state\" (\"content\", \"name\") VALUES (?, ?)",
        value,
        name);
  }

  /**
   * Updates a row or inserts it. This cannot race: only the commit thread writes here, under the
   * lock.
   */
  private static void upsert(
      Connection connection, String update, String insert, @Nullable Object... values)
      throws SQLException {
    if (Statements.update(connection, update, values) == 0) {
      Statements.update(connection, insert, values);
    }
  }
}
