package dev.converge.replica.journal;

import com.zaxxer.hikari.HikariConfig;
import com.zaxxer.hikari.HikariDataSource;
import dev.converge.replica.journal.database.Backend;
import dev.converge.replica.journal.database.PostgresqlBackend;
import dev.converge.replica.journal.database.SetupException;
import dev.converge.replica.journal.database.SqliteBackend;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.postgres.SessionLimits;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.concurrent.ScheduledExecutorService;
import org.jspecify.annotations.Nullable;

/**
 * The location of a replica's database.
 *
 * @param dialect the kind of database
 * @param url the JDBC URL, including the settings that the durability guarantees depend on
 * @param user the database user
 * @param password the user's password; may be empty
 * @param patience the lock timeout of a statement. PostgreSQL ends a transaction that is idle for
 *     four fifths of this time, so that a writer that was paused in a transaction does not block
 *     its successor
 * @param flushed whether a commit is flushed to disk before it returns, so that it survives a power
 *     failure. PostgreSQL always does so, unless the server runs without {@code fsync}
 */
public record DatabaseAddress(
    Dialect dialect, String url, String user, String password, Duration patience, boolean flushed) {
  /** Connections for reading entities, beside those that commit. */
  private static final int CONNECTIONS = 8;

  /** The size to which SQLite's write-ahead log is truncated after a larger transaction. */
  public static final int LOG_BYTES = SqliteBackend.LOG_BYTES;

  /** Far below the time-outs of Pekko's circuit breakers around the journal. */
  private static final Duration LOCK_TIMEOUT = Duration.ofSeconds(10);

  private static final Duration CONNECT = Duration.ofSeconds(5);

  /** Creates an address with the database's default flushing. */
  DatabaseAddress(Dialect dialect, String url, String user, String password, Duration patience) {
    this(dialect, url, user, password, patience, false);
  }

  /** Returns a copy that does or does not flush commits to disk before they return. */
  public DatabaseAddress flushing(boolean isFlushed) {
    return new DatabaseAddress(dialect, url, user, password, patience, isFlushed);
  }

  /**
   * Returns the address of the SQLite database {@code file}. Committed data survives a process
   * crash at any moment. It may be in the write-ahead log ({@code -wal}) next to the file, which is
   * part of the database. Do not use a network file system. The space of deleted rows is reclaimed
   * gradually.
   */
  public static DatabaseAddress sqlite(Path file) {
    return new DatabaseAddress(Dialect.SQLITE, SqliteBackend.url(file), "", "", LOCK_TIMEOUT);
  }

  /**
   * Returns the address of a PostgreSQL database. The server must run with {@code fsync} on, which
   * is the default. Connections raise {@code synchronous_commit} if it is off.
   *
   * @param url {@code jdbc:postgresql://host:port/name}; with several hosts, as in {@code
   *     jdbc:postgresql://a,b/name}, the primary is used
   */
  public static DatabaseAddress postgresql(String url, String user, String password) {
    return new DatabaseAddress(
        Dialect.POSTGRESQL, PostgresqlBackend.url(url), user, password, LOCK_TIMEOUT);
  }

  /** Returns the URL for display, without credentials and query options, which may be secret. */
  public static String shown(String url) {
    return url.replaceFirst("//[^/]*@", "//").replaceFirst("[?].*", "");
  }

  /** Returns the URL without credentials. */
  @Override
  public String toString() {
    return shown(url);
  }

  /** Returns the file of an SQLite database. */
  public Path file() {
    return SqliteBackend.file(url);
  }

  /** Returns a copy with another timeout, of at least 10 ms. */
  public DatabaseAddress withPatience(Duration other) {
    return new DatabaseAddress(dialect, url, user, password, other, flushed);
  }

  /**
   * Returns the address of a partition's journal. On PostgreSQL, that is the schema {@code
   * NAME_pNUMBER}, which opening the journal creates. {@code NAME} is the URL's {@code
   * currentSchema}, or else {@code public}. For a single partition or a file, it is this address.
   * Internal.
   *
   * @throws JournalException if {@code NAME} is longer than 33 bytes
   */
  public DatabaseAddress ofPartition(PartitionId partition) {
    return partition.isWhole() || dialect.isFile()
        ? this
        : inSchema(SchemaUrl.ofPartition(url, partition.number()));
  }

  /** Returns the address of another schema in the same PostgreSQL database. */
  DatabaseAddress inSchema(String schema) {
    return new DatabaseAddress(
        dialect, SchemaUrl.with(url, schema), user, password, patience, flushed);
  }

  DatabaseAddress withoutSchema() {
    return new DatabaseAddress(dialect, SchemaUrl.without(url), user, password, patience, flushed);
  }

  /** Returns the schema of an address from {@link #inSchema}; null if the server selects it. */
  public @Nullable String schema() {
    return dialect.isFile() ? null : SchemaUrl.exact(url);
  }

  /**
   * Returns the time for which a paused process keeps its locks on a server. After a pause of this
   * length it confirms that it still owns its journals.
   */
  Duration idleLimit() {
    return SessionLimits.idleLimit(patience);
  }

  Backend backend() {
    return dialect.backend();
  }

  /**
   * Prepares the database for its first pool.
   *
   * @throws JournalException if the driver is missing, or a file cannot be created or migrated
   */
  void prepare(Backend.Schema schema) {
    try {
      backend().prepare(url, schema);
    } catch (SetupException e) {
      throw failed(e);
    }
  }

  /**
   * Opens a connection that belongs to no pool.
   *
   * @throws JournalException if the driver is missing
   */
  public Connection connect() throws SQLException {
    try {
      backend().requireDriver();
    } catch (SetupException e) {
      throw failed(e);
    }
    try {
      return backend().connect(url, user, password);
    } catch (SQLException e) {
      // The driver quotes a URL that it cannot parse, including a password in it.
      String message = String.valueOf(e.getMessage());
      throw message.contains(url)
          ? new SQLException(message.replace(url, toString()), e.getSQLState())
          : e;
    }
  }

  static JournalException failed(SetupException e) {
    return new JournalException(String.valueOf(e.getMessage()), e.getCause());
  }

  /** Returns the pool settings for reading. */
  HikariConfig readers() {
    HikariConfig config = pool("converge-readers");
    config.setMaximumPoolSize(CONNECTIONS);
    return config;
  }

  /**
   * Returns the settings of a separate pool for writing, so that readers cannot hold it up. To a
   * file only one transaction may write at a time, so there is one, and writers take turns.
   */
  HikariConfig writers() {
    HikariConfig config = pool("converge-writer");
    backend().configureWriters(config);
    return config;
  }

  /** Starts a pool without a thread of its own, for a node with so many partitions. */
  HikariDataSource start(HikariConfig config, int partitions, ScheduledExecutorService timers) {
    config.setScheduledExecutor(timers);
    if (partitions > 1) {
      backend().configurePartitions(config, partitions);
    }
    return new HikariDataSource(config);
  }

  private HikariConfig pool(String name) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setUsername(user);
    config.setPassword(password);
    config.setMinimumIdle(1);
    config.setConnectionTimeout(CONNECT.toMillis());
    config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
    config.setPoolName(name);
    backend().configure(config, patience, flushed);
    return config;
  }
}
