package dev.converge.replica.journal.database;

import dev.converge.replica.logging.Loggers;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.ResultSetMetaData;
import java.sql.SQLException;
import java.sql.Statement;
import java.sql.Types;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.h2.engine.SessionLocal;
import org.h2.jdbc.JdbcConnection;
import org.h2.mvstore.FileStore;
import org.slf4j.Logger;

/**
 * Copies the rows of an H2 file, which is not changed, into the tables of a new SQLite file. No
 * other class refers to H2's classes, so that the driver is optional.
 */
final class H2RowCopier {
  /** The extension that H2 adds to the name of a database. */
  static final String ENDING = ".mv.db";

  private static final Logger LOG = Loggers.of(H2RowCopier.class);
  private static final long PROGRESS_NANOS = TimeUnit.SECONDS.toNanos(10);

  private H2RowCopier() {}

  /** Opens the file read-only, with its committed data. */
  static Connection open(Path h2) throws SQLException {
    String name = h2.toAbsolutePath().toString();
    return DriverManager.getConnection(
        "jdbc:h2:file:"
            + name.substring(0, name.length() - ENDING.length())
            + ";ACCESS_MODE_DATA=r;IFEXISTS=TRUE;CACHE_SIZE=4096;LAZY_QUERY_EXECUTION=1",
        "converge",
        "");
  }

  /** Estimates the bytes in use in the file, which bound the size of the new one. */
  static long used(Path h2, Connection from) throws IOException, SQLException {
    SessionLocal session = (SessionLocal) from.unwrap(JdbcConnection.class).getSession();
    FileStore<?> store = session.getDatabase().getStore().getMvStore().getFileStore();
    return Files.size(h2) / 100 * store.getFillRate() / 100 * store.getChunksFillRate();
  }

  /**
   * Copies all rows into the existing tables in one transaction, holding one row in memory at a
   * time.
   */
  static void copy(Connection from, Connection to) throws IOException, SQLException {
    if (isIn(from, "converge_schema") && knownVersion(from) == 0) {
      return; // the first start was interrupted before it stored anything
    }
    to.setAutoCommit(false);
    for (String table : tables(to)) {
      copy(from, to, table);
    }
    to.commit();
  }

  private static int knownVersion(Connection from) throws IOException, SQLException {
    try (Statement statement = from.createStatement()) {
      int version = JournalSchema.version(statement);
      JournalSchema.requireKnown(version);
      return version;
    } catch (IllegalStateException e) {
      throw new IOException(e.getMessage(), e);
    }
  }

  private static List<String> tables(Connection connection) throws SQLException {
    try (Statement statement = connection.createStatement();
        ResultSet rows =
            statement.executeQuery(
                "SELECT name FROM sqlite_schema WHERE type = 'table' AND name NOT LIKE 'sqlite_%'"
                    + " ORDER BY name")) {
      List<String> names = new ArrayList<>();
      while (rows.next()) {
        names.add(rows.getString(1));
      }
      return names;
    }
  }

  private static void copy(Connection from, Connection to, String table) throws SQLException {
    if (!isIn(from, table)) {
      return;
    }
    long all = count(from, table);
    long done = 0;
    long loggedAt = System.nanoTime();
    try (Statement clear = to.createStatement();
        Statement query = from.createStatement();
        ResultSet rows = query.executeQuery("SELECT * FROM " + quoted(table))) {
      clear.executeUpdate("DELETE FROM " + quoted(table)); // what creating the tables has put there
      ResultSetMetaData columns = rows.getMetaData();
      try (PreparedStatement insert = to.prepareStatement(insert(table, columns))) {
        while (rows.next()) {
          for (int i = 1; i <= columns.getColumnCount(); i++) {
            boolean isBinary =
                columns.getColumnType(i) == Types.BLOB
                    || columns.getColumnType(i) == Types.VARBINARY;
            insert.setObject(i, isBinary ? rows.getBytes(i) : rows.getObject(i));
          }
          insert.executeUpdate();
          done++;
          if (System.nanoTime() - loggedAt > PROGRESS_NANOS) {
            loggedAt = System.nanoTime();
            LOG.info("migrated {} of {} rows of {} so far", done, all, table);
          }
        }
      }
    }
  }

  private static long count(Connection from, String table) throws SQLException {
    try (Statement query = from.createStatement();
        ResultSet row = query.executeQuery("SELECT COUNT(*) FROM " + quoted(table))) {
      row.next();
      return row.getLong(1);
    }
  }

  private static boolean isIn(Connection from, String table) throws SQLException {
    try (PreparedStatement query =
        from.prepareStatement(
            "SELECT 1 FROM INFORMATION_SCHEMA.TABLES WHERE TABLE_NAME = ?"
                + " AND TABLE_SCHEMA = CURRENT_SCHEMA")) {
      query.setString(1, table);
      try (ResultSet row = query.executeQuery()) {
        return row.next();
      }
    }
  }

  private static String insert(String table, ResultSetMetaData columns) throws SQLException {
    List<String> names = new ArrayList<>();
    for (int i = 1; i <= columns.getColumnCount(); i++) {
      names.add(quoted(columns.getColumnName(i)));
    }
    return "INSERT INTO "
        + quoted(table)
        + " ("
        + String.join(", ", names)
        + ") VALUES ("
        + names.stream().map(_ -> "?").collect(Collectors.joining(", "))
        + ")";
  }

  private static String quoted(String name) {
    return '"' + name + '"';
  }
}
