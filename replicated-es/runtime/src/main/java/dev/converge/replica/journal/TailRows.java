package dev.converge.replica.journal;

import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toSet;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.history.MarkSql;
import dev.converge.replica.journal.index.EntityRuns;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.row.Columns;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.write.LogInserts;
import dev.converge.replica.wire.EventRecordCodec;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.Collections;
import java.util.List;
import java.util.LongSummaryStatistics;
import java.util.Map;
import java.util.Optional;
import java.util.Set;

/**
 * The rows of a journal that lie beyond the cut-offs of their logs. They are first saved in a
 * journal of their own, and then removed. Nothing else may use the journal meanwhile. Costs O(rows
 * stored since the first of them); blocks.
 */
public final class TailRows {
  /** The number of positions that are read at a time. */
  private static final int PAGE = 100;

  private final JournalDatabase journal;
  private final Map<ReplicaId, Long> cutOffs;

  /**
   * Describes a tail, none of whose rows may be compacted.
   *
   * @param cutOffs the last LSN that stays, for each log that has later rows
   */
  public TailRows(JournalDatabase journal, Map<ReplicaId, Long> cutOffs) {
    this.journal = journal;
    this.cutOffs = cutOffs;
  }

  /**
   * Makes a new journal equal to this one without all other rows, durably, and closes it.
   *
   * @param states its named values
   * @throws JournalException if a database fails
   */
  public void saveIn(JournalDatabase target, Map<String, byte[]> states) {
    try (target;
        Connection from = journal.connections().pool().getConnection()) {
      target.commits().finish();
      target.commits().close();
      target.connections().writing().transaction(true, to -> save(from, to, states));
    } catch (SQLException e) {
      throw new JournalException(
          "cannot save the unreplicated writes of " + journal.self() + ": " + e.getMessage(), e);
    }
  }

  private int save(Connection from, Connection to, Map<String, byte[]> states) throws SQLException {
    // The checksums of rows include the numbers of their replicas.
    for (String table : List.of("converge_replica", "log_held")) {
      Statements.update(to, "DELETE FROM \"" + table + "\"");
      copy(table, from, to);
    }
    for (Map.Entry<String, byte[]> state : states.entrySet()) {
      LogInserts.put(to, state.getKey(), state.getValue());
    }
    forEachPage(from, Columns.EVENT, rows -> insert(to, rows));
    var head = journal.commits().head();
    return Statements.update(
        to,
        "UPDATE \"log_head\" SET \"next_position\" = ?, \"indexed_to\" = ?, \"next_lsn\" = ?,"
            + " \"promise\" = ?",
        head.nextPosition(),
        head.nextPosition() - 1,
        head.nextLsn(),
        head.watermark().packed());
  }

  private static void copy(String table, Connection from, Connection to) throws SQLException {
    try (PreparedStatement query = from.prepareStatement("SELECT * FROM \"" + table + "\"");
        ResultSet rows = query.executeQuery()) {
      Object[] values = new Object[rows.getMetaData().getColumnCount()];
      String places = String.join(", ", Collections.nCopies(values.length, "?"));
      while (rows.next()) {
        for (int i = 0; i < values.length; i++) {
          values[i] = rows.getObject(i + 1);
        }
        Statements.update(to, "INSERT INTO \"" + table + "\" VALUES (" + places + ")", values);
      }
    }
  }

  private void insert(Connection to, List<StoredRow> rows) throws SQLException {
    try (PreparedStatement insert = to.prepareStatement(LogInserts.INSERT)) {
      for (StoredRow stored : rows) {
        StoredRow row = journal.isErased(stored.key()) ? stored.erased() : stored;
        insert.setLong(1, row.position());
        insert.setString(2, row.key());
        insert.setInt(3, row.kind());
        insert.setInt(4, row.originNumber());
        insert.setLong(5, row.lsn());
        insert.setLong(6, row.time());
        insert.setBytes(7, row.after());
        insert.setObject(8, row.check());
        insert.setBytes(9, row.payload());
        insert.addBatch();
      }
      insert.executeBatch();
    }
    for (Map.Entry<String, Set<Long>> entity : positionsOf(rows).entrySet()) {
      long[] run = entity.getValue().stream().mapToLong(Long::longValue).sorted().toArray();
      EntityRuns.write(to, Map.of(entity.getKey(), run), false);
    }
  }

  /**
   * Works like {@link JournalDatabase#handOver}, and removes the rows and their entities' history
   * marks in the same transaction. Their positions are never used again.
   *
   * @param erasures the first remaining record of each erased entity that loses rows
   */
  public void handOverWithout(
      Map<String, Optional<EventRecord>> erasures,
      ReplicaId successor,
      Map<String, byte[]> states,
      Map<String, String> renamed) {
    journal.handOver(
        successor,
        states,
        renamed,
        connection -> {
          forEachPage(connection, Columns.KEYS, rows -> delete(connection, rows));
          for (Map.Entry<String, Optional<EventRecord>> erased : erasures.entrySet()) {
            ErasedEntities.setRecord(
                connection,
                erased.getKey(),
                erased.getValue().map(EventRecordCodec::encode).orElse(null));
          }
          return endLogs(connection);
        });
  }

  private static void delete(Connection connection, List<StoredRow> rows) throws SQLException {
    for (Map.Entry<String, Set<Long>> entity : positionsOf(rows).entrySet()) {
      EntityRuns.remove(connection, entity.getKey(), entity.getValue());
      MarkSql.erase(connection, entity.getKey());
    }
    try (PreparedStatement delete =
        connection.prepareStatement("DELETE FROM \"event_log\" WHERE \"position\" = ?")) {
      for (StoredRow row : rows) {
        delete.setLong(1, row.position());
        delete.addBatch();
      }
      delete.executeBatch();
    }
  }

  private int endLogs(Connection connection) throws SQLException {
    ReplicaTable replicas = ReplicaTable.read(connection);
    for (Map.Entry<ReplicaId, Long> log : cutOffs.entrySet()) {
      long next = log.getValue() + 1;
      if (log.getKey().equals(journal.self())) {
        Statements.update(connection, "UPDATE \"log_head\" SET \"next_lsn\" = ?", next);
      } else {
        Statements.update(
            connection,
            "UPDATE \"log_held\" SET \"next_lsn\" = ? WHERE \"origin\" = ?",
            next,
            replicas.numberOf(log.getKey()));
      }
    }
    return Statements.update(connection, "DELETE FROM \"log_held\" WHERE \"next_lsn\" = 1");
  }

  private static Map<String, Set<Long>> positionsOf(List<StoredRow> rows) {
    return rows.stream().collect(groupingBy(StoredRow::key, mapping(StoredRow::position, toSet())));
  }

  private interface PageAction {
    void accept(List<StoredRow> rows) throws SQLException;
  }

  /** Visits the rows in the order of their positions. */
  private void forEachPage(Connection connection, String columns, PageAction action)
      throws SQLException {
    ReplicaTable replicas = ReplicaTable.read(connection);
    RowQueries queries = new RowQueries(replicas, new ErasedEntities());
    LongSummaryStatistics span = new LongSummaryStatistics();
    for (Map.Entry<ReplicaId, Long> log : cutOffs.entrySet()) {
      queries
          .query(
              connection,
              Columns.KEYS,
              "\"origin\" = ? AND \"lsn\" IN (?, ?)",
              replicas.numberOf(log.getKey()),
              log.getValue() + 1,
              journal.held().get(log.getKey()))
          .forEach(row -> span.accept(row.position()));
    }
    for (long from = span.getMin(); from <= span.getMax(); from += PAGE) {
      action.accept(
          queries.query(connection, columns, LogReader.RANGE, from, from + PAGE - 1).stream()
              .filter(this::isInTail)
              .toList());
    }
  }

  private boolean isInTail(StoredRow row) {
    ReplicaId origin = row.origin();
    return origin != null && row.lsn() > cutOffs.getOrDefault(origin, Long.MAX_VALUE);
  }
}
