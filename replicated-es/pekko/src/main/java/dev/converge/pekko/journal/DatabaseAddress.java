package dev.converge.pekko.journal;

import com.zaxxer.hikari.HikariConfig;
import dev.converge.pekko.journal.database.CachingSqliteSource;
import dev.converge.pekko.journal.database.WriteLock;
import java.nio.file.Path;
import java.time.Duration;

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
 *     failure. PostgreSQL uses its own settings instead ({@code fsync}, {@code synchronous_commit})
 */
public record DatabaseAddress(
    Dialect dialect, String url, String user, String password, Duration patience, boolean flushed) {
  /** Connections for reading entities, beside those that commit. */
  private static final int CONNECTIONS = 8;

  /** The size to which SQLite's write-ahead log is truncated after a larger transaction. */
  public static final int LOG_BYTES = 32 << 20;

  private static final int PAGE_BYTES = 4_096;

  private static final String SQLITE = "jdbc:sqlite:";

  /** Far below the time-outs of Pekko's circuit breakers around the journal. */
  private static final Duration PATIENCE = Duration.ofSeconds(10);

  private static final Duration CONNECT = Duration.ofSeconds(5);

  /**
   * Creates an address with the database's default flushing; H2 leaves that to the operating
   * system.
   */
  DatabaseAddress(Dialect dialect, String url, String user, String password, Duration patience) {
    this(dialect, url, user, password, patience, false);
  }

  /** Returns a copy that does or does not flush commits to disk before they return. */
  public DatabaseAddress flushing(boolean isFlushed) {
    return new DatabaseAddress(dialect, url, user, password, patience, isFlushed);
  }

  /**
   * Bytes of a value that H2 keeps in the row: all that there can be. Longer ones would go to
   * tables of H2's own, which readers write to as well, outside of all transactions; see
   * docs/how-it-works.md, "The journal".
   */
  private static final int IN_ROW = 1 << 30;

  /**
   * Returns the address of the H2 database in {@code file}. Omit the file extension, which H2 adds.
   * Committed data survives a process crash at any moment, provided that all writes go through
   * {@link WriteLock}, which also determines when space in the file is reused. The file is not
   * compacted on close, because a crash at that moment would revert it to its state when it was
   * opened.
   */
  public static DatabaseAddress h2(Path file) {
    return new DatabaseAddress(
        Dialect.H2,
        "jdbc:h2:file:"
            + file.toAbsolutePath()
            + ";WRITE_DELAY=0;MAX_COMPACT_TIME=0;REUSE_SPACE=FALSE;DB_CLOSE_ON_EXIT=FALSE"
            + ";ANALYZE_AUTO=0"
            + ";MAX_LENGTH_INPLACE_LOB="
            + IN_ROW,
        "converge",
        "",
        PATIENCE);
  }

  /**
   * Returns the address of the SQLite database {@code file}. Committed data survives a process
   * crash at any moment. It may be in the write-ahead log ({@code -wal}) next to the file, which is
   * part of the database. Do not use a network file system. The space of deleted rows is reclaimed
   * gradually.
   */
  public static DatabaseAddress sqlite(Path file) {
    return new DatabaseAddress(Dialect.SQLITE, SQLITE + file.toAbsolutePath(), "", "", PATIENCE);
  }

  /**
   * Returns the address of a PostgreSQL database. The server must run with {@code fsync} and {@code
   * synchronous_commit} on, which is the default.
   *
   * @param url {@code jdbc:postgresql://host:port/name}; with several hosts, as in {@code
   *     jdbc:postgresql://a,b/name}, the primary is used
   */
  public static DatabaseAddress postgresql(String url, String user, String password) {
    String separator = url.indexOf('?') < 0 ? "?" : "&";
    boolean isOfMany = url.split("\\?", 2)[0].indexOf(',') >= 0;
    String primary =
        isOfMany && !url.contains("targetServerType=") ? "&targetServerType=primary" : "";
    return new DatabaseAddress(
        Dialect.POSTGRESQL,
        url + separator + "reWriteBatchedInserts=true&tcpKeepAlive=true&connectTimeout=5" + primary,
        user,
        password,
        PATIENCE);
  }

  /**
   * Returns a copy with a cache of {@code kib} KiB, for data read only at start-up; H2 defaults to
   * 64 MiB per GiB of heap. Other databases' addresses are returned unchanged.
   */
  public DatabaseAddress caching(int kib) {
    return dialect == Dialect.H2
        ? new DatabaseAddress(
            dialect, url + ";CACHE_SIZE=" + kib, user, password, patience, flushed)
        : this;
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
    return Path.of(url.substring(SQLITE.length()));
  }

  /** Returns a copy with another timeout, of at least 10 ms. */
  public DatabaseAddress withPatience(Duration other) {
    return new DatabaseAddress(dialect, url, user, password, other, flushed);
  }

  /** Returns the pool settings for reading. */
  HikariConfig readers() {
    return pool("converge-readers", CONNECTIONS);
  }

  /**
   * Returns the settings of a separate pool for writing, so that readers cannot hold it up. To a
   * file only one transaction may write at a time, so there is one, and writers take turns.
   */
  HikariConfig writers() {
    HikariConfig config = pool("converge-writer", dialect.isFile() ? 1 : 3);
    if (dialect == Dialect.SQLITE) {
      // Takes the lock when it begins: who has read already is refused it at once.
      config.addDataSourceProperty("transaction_mode", "IMMEDIATE");
      config.setConnectionInitSql("PRAGMA wal_autocheckpoint = " + LOG_BYTES / 2 / PAGE_BYTES);
    }
    return config;
  }

  private HikariConfig pool(String name, int size) {
    HikariConfig config = new HikariConfig();
    config.setJdbcUrl(url);
    config.setUsername(user);
    config.setPassword(password);
    config.setMaximumPoolSize(size);
    config.setMinimumIdle(1);
    config.setConnectionTimeout(CONNECT.toMillis());
    config.setTransactionIsolation("TRANSACTION_READ_COMMITTED");
    config.setPoolName(name);
    long millis = patience.toMillis();
    if (dialect.isFile()) {
      config.setMaxLifetime(0); // with its last connection a file is closed
    }
    if (dialect == Dialect.H2) {
      config.setConnectionInitSql("SET LOCK_TIMEOUT " + millis);
    } else if (dialect == Dialect.SQLITE) {
      config.setDataSource(
          new CachingSqliteSource(
              url, url.substring(SQLITE.length()), config.getDataSourceProperties()));
      // Otherwise the driver runs a query after each insert.
      config.addDataSourceProperty("jdbc.get_generated_keys", "false");
      config.addDataSourceProperty("journal_mode", "WAL");
      config.addDataSourceProperty("synchronous", flushed ? "FULL" : "NORMAL");
      config.addDataSourceProperty("secure_delete", "true");
      config.addDataSourceProperty("busy_timeout", Long.toString(millis));
      config.addDataSourceProperty("journal_size_limit", Integer.toString(LOG_BYTES));
    } else {
      config.setConnectionInitSql(
          "SET lock_timeout = "
              + millis
              + "; SET idle_in_transaction_session_timeout = "
              + millis * 4 / 5);
      // A server that says nothing at all: seconds, above the wait for a lock.
      config.addDataSourceProperty("socketTimeout", Long.toString(millis * 3 / 2 / 1_000 + 1));
    }
    return config;
  }
}
