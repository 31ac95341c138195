package dev.converge.replica.journal;

import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.row.Columns;
import dev.converge.replica.journal.row.ReplicaTable;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Queries on the table {@code event_log}. They hide the contents of erased entities, and find the
 * damaged row in a page that the database cannot read. Thread-safe; blocks on the database.
 */
final class RowQueries {
  private final ReplicaTable replicas;
  private final ErasedEntities erased;

  RowQueries(ReplicaTable replicas, ErasedEntities erased) {
    this.replicas = replicas;
    this.erased = erased;
  }

  List<StoredRow> select(Connection connection, String condition, Object... values)
      throws SQLException {
    return select(connection, _ -> true, Long.MAX_VALUE, condition, values);
  }

  /** Returns the rows at wanted positions, up to the one that exceeds {@code maxBytes}. */
  List<StoredRow> select(
      Connection connection,
      LongPredicate isWanted,
      long maxBytes,
      String condition,
      Object... values)
      throws SQLException {
    try {
      return query(connection, Columns.EVENT, isWanted, maxBytes, condition, values);
    } catch (SQLException e) {
      return oneByOne(connection, e, condition, values).stream()
          .filter(row -> isWanted.test(row.position()))
          .toList();
    }
  }

  List<StoredRow> query(Connection connection, String columns, String condition, Object... values)
      throws SQLException {
    return query(connection, columns, _ -> true, Long.MAX_VALUE, condition, values);
  }

  private List<StoredRow> query(
      Connection connection,
      String columns,
      LongPredicate isWanted,
      long maxBytes,
      String condition,
      Object... values)
      throws SQLException {
    try (PreparedStatement query =
        connection.prepareStatement(
            "SELECT " + columns + " FROM \"event_log\" WHERE " + condition)) {
      for (int i = 0; i < values.length; i++) {
        query.setObject(i + 1, values[i]);
      }
      try (ResultSet rows = query.executeQuery()) {
        List<StoredRow> page = new ArrayList<>();
        for (long bytes = 0; (page.isEmpty() || bytes <= maxBytes) && rows.next(); ) {
          StoredRow row = StoredRow.read(rows, replicas);
          if (isWanted.test(row.position())) {
            boolean hides = erased.contains(row.key()) && !columns.equals(Columns.KEYS);
            page.add(hides ? row.erased() : row);
            bytes += row.payload().length;
          }
        }
        return page;
      }
    }
  }

  /**
   * Finds the row to blame for an unreadable page, if any, by reading the keys alone and then each
   * row.
   */
  private List<StoredRow> oneByOne(
      Connection connection, SQLException why, String condition, Object... values)
      throws SQLException {
    List<StoredRow> good = new ArrayList<>();
    try {
      for (StoredRow key : query(connection, Columns.KEYS, condition, values)) {
        try {
          good.addAll(query(connection, Columns.EVENT, "\"position\" = ?", key.position()));
        } catch (SQLException e) {
          if (!connection.isValid(1)) {
            throw e;
          }
          if (good.isEmpty()) {
            throw key.damaged("the database cannot read it: " + e.getMessage(), e);
          }
          return good;
        }
      }
      return good;
    } catch (SQLException e) {
      why.addSuppressed(e);
      throw why;
    }
  }
}
