package dev.converge.replica.journal.database;

import dev.converge.replica.logging.Loggers;
import java.io.File;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.sqlite.SQLiteErrorCode;

/** The write lock of an SQLite file, which also bounds the size of the write-ahead log. */
final class SqliteLock implements WriteLock {
  private static final Logger LOG = Loggers.of(SqliteLock.class);

  /** The longest that writers wait for readers when the log is large. */
  private static final int READER_TIMEOUT_MILLIS = 1_000;

  private final boolean flushed;
  private final ReentrantLock lock = new ReentrantLock(true);

  /** The write-ahead log, and the size from which it is truncated. */
  private @Nullable File log;

  private long mostLog = SqliteBackend.LOG_BYTES;
  private final AtomicLong begun = new AtomicLong();

  /** The connection that wrote last, which is nearly always the same. */
  private @Nullable Connection lastWriter;

  private String lastSynchronous = "";

  private final Turn turn =
      new Turn() {
        @Override
        public void begin(Connection connection, boolean forced) throws SQLException {
          begun.incrementAndGet();
          boundLog(connection);
          setSynchronous(connection, forced || flushed ? "FULL" : "NORMAL");
          beginImmediate(connection);
        }

        @Override
        public void commit(Connection connection, boolean forced) throws SQLException {
          connection.commit();
        }

        @Override
        public void close() {
          lock.unlock();
        }
      };

  SqliteLock(boolean flushed) {
    this.flushed = flushed;
  }

  @Override
  public Backend backend() {
    return SqliteBackend.INSTANCE;
  }

  @Override
  public Turn take() {
    lock.lock();
    return turn;
  }

  @Override
  public Turn takeBriefly() throws SQLException {
    try {
      if (lock.tryLock(BRIEF_MILLIS, TimeUnit.MILLISECONDS)) {
        return turn;
      }
    } catch (InterruptedException e) {
      LOG.debug("interrupted while waiting for the database file", e);
    }
    throw new SQLException("the database file is locked by an upkeep task", LOCKED);
  }

  private static void beginImmediate(Connection connection) throws SQLException {
    try {
      connection.setAutoCommit(false);
    } catch (SQLException e) {
      try {
        // Otherwise the driver believes in a transaction, and would not begin the next one.
        connection.setAutoCommit(true);
      } catch (SQLException noTransaction) {
        e.addSuppressed(noTransaction);
      }
      boolean isBusy = (e.getErrorCode() & 0xFF) == SQLiteErrorCode.SQLITE_BUSY.code;
      throw isBusy ? new SQLException(e.getMessage(), LOCKED, e) : e;
    }
  }

  /** Returns the number of write transactions begun on an SQLite file. */
  long begun() {
    return begun.get();
  }

  private void setSynchronous(Connection connection, String mode) throws SQLException {
    Connection driver = connection.unwrap(Connection.class);
    if (driver != lastWriter || !mode.equals(lastSynchronous)) {
      try (Statement statement = connection.createStatement()) {
        statement.execute("PRAGMA synchronous = " + mode);
      }
      lastWriter = driver;
      lastSynchronous = mode;
    }
  }

  /**
   * Truncates the write-ahead log once it is large. SQLite does that by itself when there is no
   * reader, which never happens with many readers. So new readers are kept out of the log until the
   * current ones are done, for at most a second.
   */
  private void boundLog(Connection connection) throws SQLException {
    if (log == null) {
      log = new File(connection.getMetaData().getURL().replaceFirst("^jdbc:sqlite:", "") + "-wal");
    }
    if (log.length() <= mostLog) {
      return;
    }
    try (Statement statement = connection.createStatement()) {
      boolean unused = SpaceReclaimer.endLog(statement, READER_TIMEOUT_MILLIS);
    } catch (SQLException e) {
      LOG.info("cannot reset the database's write-ahead log; will retry: {}", e.getMessage());
    }
    mostLog = log.length() + SqliteBackend.LOG_BYTES;
  }
}
