package dev.converge.node.storage;

import dev.converge.pekko.journal.BaseSchema;
import dev.converge.pekko.journal.DatabaseAddress;
import dev.converge.pekko.journal.JournalException;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;

/**
 * An advisory lock in a region's first database. The server frees it when its process ends. Not
 * thread-safe.
 */
final class RegionLock implements AutoCloseable {
  /** Held while a worker checks or creates the storage, and by commands that need it unused. */
  private static final int SETUP = 0x636f_6e73;

  /** Held while a partition is moved. */
  private static final int MOVE = 0x636f_6e6d;

  private static final String LOCK_TIMEOUT = "55P03";

  private final Connection connection;
  private final DatabaseAddress first;

  private RegionLock(Connection connection, DatabaseAddress first) {
    this.connection = connection;
    this.first = first;
  }

  /**
   * Waits until no other worker starts and no offline command runs.
   *
   * @throws JournalException if that takes too long
   */
  static RegionLock setup(DatabaseAddress first) {
    return take(
        first, SETUP, Duration.ofMinutes(2), "another worker is starting, or a command is running");
  }

  /**
   * Excludes other moves. It waits a moment, for the server to notice that one was killed.
   *
   * @throws JournalException if one is in progress
   */
  static RegionLock move(DatabaseAddress first) {
    return take(first, MOVE, Duration.ofSeconds(5), "another partition move is in progress");
  }

  private static RegionLock take(DatabaseAddress first, int kind, Duration timeout, String busy) {
    RegionLock lock;
    try {
      lock = new RegionLock(first.connect(), first);
    } catch (SQLException e) {
      throw Sql.failure(first, e);
    }
    try {
      Connection connection = lock.connection;
      Sql.execute(connection, "SET lock_timeout = " + timeout.toMillis());
      int region = BaseSchema.of(connection).hashCode();
      Sql.execute(connection, "SELECT pg_advisory_lock(%d, %d)".formatted(kind, region));
      return lock;
    } catch (SQLException e) {
      lock.close();
      throw LOCK_TIMEOUT.equals(e.getSQLState())
          ? new JournalException(
              "the database at " + first + " is locked: " + busy + "; retry when it has ended", e)
          : Sql.failure(first, e);
    }
  }

  /** Runs a transaction without a time limit, which fails if the lock was lost. */
  <T> T transaction(BaseSchema.Query<T> work) {
    try {
      connection.setAutoCommit(false);
      T result = work.run(connection, BaseSchema.of(connection));
      connection.commit();
      return result;
    } catch (SQLException e) {
      throw Sql.failure(first, e);
    }
  }

  @Override
  public void close() {
    try {
      connection.close();
    } catch (SQLException e) {
      throw Sql.failure(first, e);
    }
  }
}
