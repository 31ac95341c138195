package dev.converge.node.store.internal.disk;

import dev.converge.replica.sql.ColumnTypes;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.apache.pekko.util.ByteString;
import org.jspecify.annotations.Nullable;

/**
 * The store's tables. {@code store_log} holds the small deltas of all buckets in arrival order, so
 * that a transaction fills one page rather than one for each bucket. {@code store_part} holds
 * states and large deltas, by bucket. Both tables share one sequence of row numbers. A state begins
 * with a row of the kind {@link #STATE}, and includes all rows of its bucket with lower numbers.
 */
public final class StoreRows {
  /** A delta, to be joined. */
  public static final int DELTA = 0;

  /** A row with a context, to apply once all deltas are joined. */
  public static final int SEEN = 1;

  /** A row with the context of a state that replaces all earlier rows. */
  public static final int STATE = 2;

  /** The format version of the tables, and the first that has a log. */
  public static final int FORMAT_VERSION = 3;

  /** Precedes all rows. Releases without a log read it as a bucket, and refuse the database. */
  private static final byte[] MARK = {FORMAT_VERSION, FORMAT_VERSION};

  /** Rows that a server sends at once. */
  private static final int FETCHED_ROWS = 32;

  private StoreRows() {}

  /** Returns the definition of {@code store_part}. */
  public static String partTable(ColumnTypes types) {
    return "CREATE TABLE IF NOT EXISTS \"store_part\" (\"bucket\" INT NOT NULL, \"number\" BIGINT"
        + " NOT NULL, \"kind\" INT NOT NULL, \"body\" "
        + types.binary()
        + " NOT NULL, PRIMARY KEY (\"bucket\", \"number\"))"
        + types.byKey();
  }

  /** Returns the definition of {@code store_log}. */
  public static String logTable(ColumnTypes types) {
    return "CREATE TABLE IF NOT EXISTS \"store_log\" (\"number\" "
        + types.rowKey()
        + " PRIMARY KEY, \"bucket\" INT NOT NULL, \"kind\" INT NOT NULL, \"body\" "
        + types.binary()
        + " NOT NULL)";
  }

  /** A row that was read. */
  public record Row(int bucket, long number, int kind, ByteString body) {}

  /** Takes rows as they are read. */
  interface Reader {
    void row(Row row);
  }

  /** Returns the format version that a reader of the database needs; marks a new one with it. */
  public static int mark(Connection connection) throws SQLException {
    try (PreparedStatement query =
            connection.prepareStatement(
                "SELECT \"body\" FROM \"store_part\" WHERE \"bucket\" = 0 AND \"number\" = 0");
        ResultSet row = query.executeQuery()) {
      if (row.next()) {
        return row.getBytes(1)[1];
      }
    }
    try (PreparedStatement insert =
        connection.prepareStatement("INSERT INTO \"store_part\" VALUES (0, 0, 0, ?)")) {
      insert.setBytes(1, MARK);
      insert.executeUpdate();
      return MARK[1];
    }
  }

  /** Deletes all states and large deltas; to be used where there is no log yet. */
  public static int clear(Connection connection) throws SQLException {
    try (PreparedStatement delete =
        connection.prepareStatement("DELETE FROM \"store_part\" WHERE \"number\" > 0")) {
      return delete.executeUpdate();
    }
  }

  /** Reads states and large deltas, by bucket and number. */
  public static void readParts(Connection connection, Reader reader) throws SQLException {
    read(
        connection,
        "SELECT \"bucket\", \"number\", \"kind\", \"body\" FROM \"store_part\" WHERE \"number\" > 0"
            + " ORDER BY \"bucket\", \"number\"",
        reader);
  }

  /** Reads the log. */
  public static void readLog(Connection connection, Reader reader) throws SQLException {
    read(
        connection,
        "SELECT \"bucket\", \"number\", \"kind\", \"body\" FROM \"store_log\" ORDER BY \"number\"",
        reader);
  }

  private static void read(Connection connection, String sql, Reader reader) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(sql)) {
      query.setFetchSize(FETCHED_ROWS);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          reader.row(
              new Row(
                  rows.getInt(1),
                  rows.getLong(2),
                  rows.getInt(3),
                  ByteString.fromArrayUnsafe(rows.getBytes(4))));
        }
      }
    }
  }

  /**
   * Deletes the obsolete ones among the next {@code count} rows of the log.
   *
   * @param after the number of the last row that is done
   * @return the number of the last row that it looked at; {@code after} if there was none
   */
  public static long deleteObsolete(Connection connection, LogWindow log, long after, int count)
      throws SQLException {
    long last = after;
    try (PreparedStatement query =
            connection.prepareStatement(
                "SELECT \"bucket\", \"number\" FROM \"store_log\" WHERE \"number\" > ?"
                    + " ORDER BY \"number\" LIMIT ?");
        PreparedStatement delete =
            connection.prepareStatement("DELETE FROM \"store_log\" WHERE \"number\" = ?")) {
      query.setLong(1, after);
      query.setInt(2, count);
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          last = rows.getLong(2);
          if (log.isObsolete(rows.getInt(1), last)) {
            delete.setLong(1, last);
            delete.addBatch();
          }
        }
      }
      delete.executeBatch();
    }
    return last;
  }

  /** The statements of one transaction. */
  public static final class Batch implements AutoCloseable {
    private final Connection connection;

    // Each is prepared when it is first needed: most transactions need only one.
    private @Nullable PreparedStatement part;
    private @Nullable PreparedStatement deletion;
    private @Nullable PreparedStatement log;

    public Batch(Connection connection) {
      this.connection = connection;
    }

    /** Adds a row to the log. */
    public void log(Row row) throws SQLException {
      if (log == null) {
        log =
            connection.prepareStatement(
                "INSERT INTO \"store_log\" (\"bucket\", \"number\", \"kind\", \"body\") VALUES (?,"
                    + " ?, ?, ?)");
      }
      add(log, row);
    }

    /** Adds a row by its bucket. */
    public void part(Row row) throws SQLException {
      if (part == null) {
        part =
            connection.prepareStatement(
                "INSERT INTO \"store_part\" (\"bucket\", \"number\", \"kind\", \"body\") VALUES (?,"
                    + " ?, ?, ?)");
      }
      add(part, row);
    }

    private static void add(PreparedStatement insert, Row row) throws SQLException {
      insert.setInt(1, row.bucket());
      insert.setLong(2, row.number());
      insert.setInt(3, row.kind());
      insert.setBytes(4, row.body().toArrayUnsafe());
      insert.addBatch();
    }

    /** Deletes the states and large deltas of a bucket that are older than a row. */
    public void deleteParts(int bucket, long before) throws SQLException {
      if (deletion == null) {
        deletion =
            connection.prepareStatement(
                "DELETE FROM \"store_part\" WHERE \"bucket\" = ? AND \"number\" < ? AND \"number\" >"
                    + " 0");
      }
      deletion.setInt(1, bucket);
      deletion.setLong(2, before);
      deletion.addBatch();
    }

    /** Sends what is waiting, so that it is not kept in memory. */
    public void flush() throws SQLException {
      for (PreparedStatement statement : prepared()) {
        statement.executeBatch();
      }
    }

    private List<PreparedStatement> prepared() {
      return Stream.of(deletion, part, log).filter(Objects::nonNull).toList();
    }

    /** Deletes at most {@code most} rows before a number; returns whether none is left there. */
    public boolean deleteLog(long before, int most) throws SQLException {
      try (PreparedStatement query =
              connection.prepareStatement(
                  "SELECT \"number\" FROM \"store_log\" ORDER BY \"number\" LIMIT 1 OFFSET ?");
          PreparedStatement delete =
              connection.prepareStatement("DELETE FROM \"store_log\" WHERE \"number\" < ?")) {
        query.setInt(1, most);
        long end;
        try (ResultSet row = query.executeQuery()) {
          end = row.next() ? Math.min(row.getLong(1), before) : before;
        }
        delete.setLong(1, end);
        delete.executeUpdate();
        return end == before;
      }
    }

    @Override
    public void close() throws SQLException {
      for (PreparedStatement statement : prepared()) {
        statement.close();
      }
    }
  }
}
