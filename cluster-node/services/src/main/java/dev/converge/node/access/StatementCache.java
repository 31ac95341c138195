package dev.converge.node.access;

import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;

/** The statements of one transaction, each prepared once. Not thread-safe. */
final class StatementCache implements AutoCloseable {
  /** A receiver of rows. */
  interface Rows {
    /** Takes the current row; returns false to skip the remaining ones. */
    boolean take(ResultSet row) throws SQLException;
  }

  private final Connection connection;
  private final Map<String, PreparedStatement> prepared = new HashMap<>();

  StatementCache(Connection connection) {
    this.connection = connection;
  }

  private PreparedStatement bound(String sql, Object... values) throws SQLException {
    PreparedStatement statement = prepared.get(sql);
    if (statement == null) {
      statement = connection.prepareStatement(sql);
      prepared.put(sql, statement);
    }
    for (int i = 0; i < values.length; i++) {
      statement.setObject(i + 1, values[i]);
    }
    return statement;
  }

  /** Returns the number of changed rows. */
  int update(String sql, Object... values) throws SQLException {
    return bound(sql, values).executeUpdate();
  }

  void query(String sql, Rows rows, Object... values) throws SQLException {
    try (ResultSet row = bound(sql, values).executeQuery()) {
      boolean wantsMore = true;
      while (wantsMore && row.next()) {
        wantsMore = rows.take(row);
      }
    }
  }

  /** Returns the distinct values of a query's first column. */
  Set<String> texts(String sql, Object... values) throws SQLException {
    Set<String> texts = new HashSet<>();
    try (ResultSet row = bound(sql, values).executeQuery()) {
      while (row.next()) {
        texts.add(row.getString(1));
      }
    }
    return texts;
  }

  /** Returns the first column of the first row; empty if there is none. */
  String text(String sql, Object... values) throws SQLException {
    try (ResultSet row = bound(sql, values).executeQuery()) {
      return row.next() ? row.getString(1) : "";
    }
  }

  /** Returns the first column of the first row; 0 if there is none. */
  long number(String sql, Object... values) throws SQLException {
    try (ResultSet row = bound(sql, values).executeQuery()) {
      return row.next() ? row.getLong(1) : 0;
    }
  }

  @Override
  public void close() throws SQLException {
    for (PreparedStatement statement : prepared.values()) {
      statement.close();
    }
  }
}
