package dev.converge.node.store.internal.disk;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;

/**
 * The number of the store's last row at a time when its SQLite file held no deleted values. Any
 * later write outdates the mark, also one by a version that does not know it.
 */
public final class PurgeMark {
  private static final String LAST_ROW =
      "max((SELECT coalesce(max(number), 0) FROM store_part),"
          + " (SELECT coalesce(max(number), 0) FROM store_log))";

  private PurgeMark() {}

  /** Returns the marked row number, or -1 if there is none. */
  public static long read(Connection connection) throws SQLException {
    try (Statement query = connection.createStatement()) {
      try (ResultSet table =
          query.executeQuery("SELECT 1 FROM sqlite_master WHERE name = 'store_purged'")) {
        if (!table.next()) {
          return -1;
        }
      }
      try (ResultSet row = query.executeQuery("SELECT number FROM store_purged")) {
        return row.next() ? row.getLong(1) : -1;
      }
    }
  }

  /** Marks the present last row. */
  public static int write(Connection connection) throws SQLException {
    try (Statement update = connection.createStatement()) {
      update.executeUpdate("CREATE TABLE IF NOT EXISTS store_purged (number BIGINT NOT NULL)");
      update.executeUpdate("DELETE FROM store_purged");
      return update.executeUpdate("INSERT INTO store_purged SELECT " + LAST_ROW);
    }
  }
}
