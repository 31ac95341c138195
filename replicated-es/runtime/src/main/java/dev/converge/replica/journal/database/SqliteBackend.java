package dev.converge.replica.journal.database;

import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import com.zaxxer.hikari.HikariConfig;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.replica.sql.ColumnTypes;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Arrays;
import java.util.Properties;
import java.util.stream.Collectors;
import org.sqlite.JDBC;

/** SQLite, the default database. */
public final class SqliteBackend implements Backend {
  public static final SqliteBackend INSTANCE = new SqliteBackend();

  /** The size to which the write-ahead log is truncated after a larger transaction. */
  public static final int LOG_BYTES = 32 << 20;

  private static final int PAGE_BYTES = 4_096;

  /** SQLite's default page cache for a connection, and the least for one of a partition. */
  private static final int CACHE_KIB = 2_000;

  private static final int LEAST_CACHE_KIB = 256;
  private static final int PARTITION_CONNECTIONS = 4;
  private static final String SCHEME = "jdbc:sqlite:";

  // Only an INTEGER key is an alias of the rowid, and SQLite does not enforce a VARCHAR's length.
  private static final ColumnTypes TYPES =
      new ColumnTypes(
          "INTEGER",
          "TEXT CHECK (LENGTH(\"persistence_id\") <= 600)",
          "BLOB",
          "BLOB",
          " WITHOUT ROWID");

  private SqliteBackend() {}

  /** Returns the URL of a file. */
  public static String url(Path file) {
    return SCHEME + file.toAbsolutePath();
  }

  /** Returns the file of a URL. */
  public static Path file(String url) {
    return Path.of(url.substring(SCHEME.length()));
  }

  /** Opens a file directly, because {@code DriverManager} would load all other drivers too. */
  static Connection open(Path file, Properties settings) throws SQLException {
    try {
      PrivateFiles.file(file); // SQLite gives its log the same mode
    } catch (IOException e) {
      throw new SQLException(e.toString(), e);
    }
    return flushingFully(JDBC.createConnection(url(file), settings));
  }

  /**
   * Makes a connection's flushes reach the disk on macOS, where {@code fsync} leaves the data in
   * the drive's cache. Every durability needs that, for forced commits and for checkpoints. The
   * driver has no such setting.
   */
  static <C extends Connection> C flushingFully(C connection) throws SQLException {
    try (Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA fullfsync = ON");
    } catch (SQLException e) {
      connection.close();
      throw e;
    }
    return connection;
  }

  @Override
  public ColumnTypes types() {
    return TYPES;
  }

  @Override
  public void requireDriver() {
    // it is a required dependency
  }

  @Override
  public void prepare(String url, Schema schema) throws SetupException {
    H2Migration.prepare(file(url), schema);
    PrivateFiles.restrictDatabase(file(url));
  }

  @Override
  public Connection connect(String url, String user, String password) throws SQLException {
    return open(file(url), new Properties());
  }

  @Override
  public boolean isFile() {
    return true;
  }

  /** Returns whether opening the file would find data, possibly by migrating an H2 file. */
  public static boolean exists(Path file) {
    return Files.exists(file) || H2Migration.isWaiting(file);
  }

  /** Returns whether the file's data is still in the H2 file that it will replace. */
  public static boolean isInH2(Path file) {
    return !Files.exists(file) && Files.exists(H2Migration.sourceOf(file));
  }

  /** Opens the data of a file that {@link #isInH2}, read-only and without migrating it. */
  public static Connection readH2(Path file) throws SetupException, SQLException {
    return H2Migration.readSource(file);
  }

  /** Loads the native library, by way of an existing directory that may hold a copy of it. */
  public static void loadLibrary(Path folder) throws SetupException {
    SqliteLibrary.load(folder);
  }

  /** Renames a closed database atomically, also one that has not been migrated yet. */
  public static void move(Path file, Path target) throws IOException {
    if (isInH2(file)) {
      Files.move(H2Migration.sourceOf(file), H2Migration.sourceOf(target), ATOMIC_MOVE);
    } else {
      finish(file);
      Files.move(file, target, ATOMIC_MOVE);
    }
  }

  /** Checkpoints the write-ahead log, which remains if the database was not closed cleanly. */
  private static void finish(Path file) throws IOException {
    Path log = file.resolveSibling(file.getFileName() + "-wal");
    if (!Files.exists(log)) {
      return;
    }
    try (Connection connection = open(file, new Properties());
        Statement statement = connection.createStatement()) {
      statement.execute("PRAGMA wal_checkpoint(TRUNCATE)");
    } catch (SQLException e) {
      throw new IOException("cannot finalize " + file + ": " + e.getMessage(), e);
    }
    if (Files.exists(log) && Files.size(log) > 0) {
      throw new IOException(file + " is in use");
    }
  }

  @Override
  public void configure(HikariConfig pool, Duration lockTimeout, boolean flushed) {
    String url = pool.getJdbcUrl();
    pool.setMaxLifetime(0); // the file is closed with its last connection
    pool.setDataSource(
        new CachingSqliteSource(
            url, url.substring(SCHEME.length()), pool.getDataSourceProperties()));
    // Otherwise the driver runs a query after each insert.
    pool.addDataSourceProperty("jdbc.get_generated_keys", "false");
    pool.addDataSourceProperty("journal_mode", "WAL");
    pool.addDataSourceProperty("synchronous", flushed ? "FULL" : "NORMAL");
    pool.addDataSourceProperty("secure_delete", "true");
    pool.addDataSourceProperty("busy_timeout", Long.toString(lockTimeout.toMillis()));
    pool.addDataSourceProperty("journal_size_limit", Integer.toString(LOG_BYTES));
  }

  @Override
  public void configureWriters(HikariConfig pool) {
    pool.setMaximumPoolSize(1);
    // Locks at the start, because a transaction that has already read cannot wait for the lock.
    pool.addDataSourceProperty("transaction_mode", "IMMEDIATE");
    pool.setConnectionInitSql("PRAGMA wal_autocheckpoint = " + LOG_BYTES / 2 / PAGE_BYTES);
  }

  @Override
  public void configurePartitions(HikariConfig pool, int partitions) {
    pool.setMaximumPoolSize(Math.min(pool.getMaximumPoolSize(), PARTITION_CONNECTIONS));
    // A negative size is in KiB.
    pool.addDataSourceProperty(
        "cache_size", Integer.toString(-Math.max(LEAST_CACHE_KIB, CACHE_KIB / partitions)));
  }

  @Override
  public void configureSharedCommits(HikariConfig pool) {
    pool.addDataSourceProperty("busy_timeout", Integer.toString(WriteLock.BRIEF_MILLIS));
  }

  @Override
  public WriteLock newLock(boolean flushed) {
    return new SqliteLock(flushed);
  }

  @Override
  public String locking(String select) {
    return select; // one transaction writes at a time
  }

  @Override
  public String among(String column) {
    return column + " IN (SELECT value FROM json_each(?))";
  }

  @Override
  public Object array(Connection connection, long[] numbers) {
    return Arrays.stream(numbers)
        .mapToObj(Long::toString)
        .collect(Collectors.joining(",", "[", "]"));
  }
}
