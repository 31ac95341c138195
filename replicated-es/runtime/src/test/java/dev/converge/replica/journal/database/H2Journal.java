package dev.converge.replica.journal.database;

import dev.converge.replica.sql.ColumnTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Properties;

/** Writes a journal in H2, with the tables and settings of the releases up to 0.7.0. */
public final class H2Journal {
  static final ColumnTypes TYPES =
      new ColumnTypes("BIGINT", "VARCHAR(600)", "VARBINARY(8000)", "BLOB", " /* by key */");

  private H2Journal() {}

  /** Opens the H2 journal in a directory for writing, or creates an empty file. */
  static Connection connect(Path folder) throws SQLException {
    return DriverManager.getConnection(
        "jdbc:h2:file:"
            + folder.resolve("journal").toAbsolutePath()
            + ";WRITE_DELAY=0;MAX_COMPACT_TIME=0;REUSE_SPACE=FALSE;DB_CLOSE_ON_EXIT=FALSE"
            + ";ANALYZE_AUTO=0;MAX_LENGTH_INPLACE_LOB=1073741824",
        "converge",
        "");
  }

  /** Replaces the closed SQLite journal in a directory with an H2 journal of the same rows. */
  public static void replace(Path folder) throws IOException, SQLException {
    Path file = folder.resolve("journal.db");
    try (Connection from = SqliteBackend.open(file, new Properties());
        Connection to = connect(folder)) {
      JournalSchema.createIfMissing(to, TYPES);
      to.setAutoCommit(false);
      for (String table : JournalSchema.tables(TYPES)) {
        copy(from, to, '"' + table + '"');
      }
      to.commit();
    }
    Files.delete(file);
  }

  private static void copy(Connection from, Connection to, String table) throws SQLException {
    try (Statement clear = to.createStatement();
        Statement query = from.createStatement();
        ResultSet rows = query.executeQuery("SELECT * FROM " + table)) {
      clear.executeUpdate("DELETE FROM " + table);
      int columns = rows.getMetaData().getColumnCount();
      String sql = "INSERT INTO " + table + " VALUES (?" + ", ?".repeat(columns - 1) + ")";
      try (PreparedStatement insert = to.prepareStatement(sql)) {
        while (rows.next()) {
          for (int i = 1; i <= columns; i++) {
            insert.setObject(i, rows.getObject(i));
          }
          insert.executeUpdate();
        }
      }
    }
  }
}
