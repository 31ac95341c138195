package dev.converge.node.cli.transfer;

import static dev.converge.node.cli.transfer.TransferException.quoted;

import java.io.Closeable;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/**
 * Finds the rows that overwrite an earlier row of the same file. The ids need not fit the heap,
 * because they are sorted in a temporary SQLite database.
 */
final class RepeatedIds implements Closeable {
  private static final String REPEATED =
      "SELECT id, earlier, line, count(*) OVER () FROM"
          + " (SELECT id, line, lag(line) OVER (PARTITION BY id ORDER BY line) AS earlier FROM ids)"
          + " WHERE earlier IS NOT NULL ORDER BY line LIMIT 10";

  private final Connection database;
  private final PreparedStatement insert;
  private String unit = "line";

  /**
   * The result.
   *
   * @param examples describe the first of the rows
   */
  record Found(long rows, List<String> examples) {}

  RepeatedIds() throws IOException {
    try {
      this.database = DriverManager.getConnection("jdbc:sqlite:");
      database.setAutoCommit(false);
      try (Statement create = database.createStatement()) {
        create.execute("CREATE TABLE ids (id TEXT, line INTEGER)");
      }
      this.insert = database.prepareStatement("INSERT INTO ids VALUES (?, ?)");
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  void add(String id, Origin origin) throws IOException {
    unit = origin.unit();
    try {
      insert.setString(1, id);
      insert.setLong(2, origin.line());
      insert.addBatch(); // unlike executeUpdate, it does not query the generated keys
      insert.executeBatch();
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  Found find() throws IOException {
    List<String> examples = new ArrayList<>();
    long count = 0;
    try (Statement query = database.createStatement();
        ResultSet rows = query.executeQuery(REPEATED)) {
      while (rows.next()) {
        examples.add(
            String.format(
                Locale.ROOT,
                "%S%s %s would overwrite %s %s: both have the id %s.",
                unit.charAt(0),
                unit.substring(1),
                rows.getLong(3),
                unit,
                rows.getLong(2),
                quoted(rows.getString(1))));
        count = rows.getLong(4);
      }
    } catch (SQLException e) {
      throw failure(e);
    }
    return new Found(count, examples);
  }

  @Override
  public void close() throws IOException {
    try {
      database.close();
    } catch (SQLException e) {
      throw failure(e);
    }
  }

  static IOException failure(SQLException cause) {
    return new IOException(
        "cannot compare the ids in a temporary file (" + cause.getMessage() + ")", cause);
  }
}
