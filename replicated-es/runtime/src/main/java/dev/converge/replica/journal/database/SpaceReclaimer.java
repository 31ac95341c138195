package dev.converge.replica.journal.database;

import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.SerialExecutor;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import org.slf4j.Logger;

/**
 * Returns the free space of an SQLite file to the file system, even if nothing is written after a
 * deletion. It works in small steps between write transactions, and checks the file only after
 * writes. Other databases reclaim space by themselves.
 */
public final class SpaceReclaimer implements AutoCloseable {
  private static final Logger LOG = Loggers.of(SpaceReclaimer.class);
  private static final Duration CHECK_INTERVAL = Duration.ofSeconds(1);

  /** The number of unused 4 KiB pages that is tolerated, and the number freed in one step. */
  private static final int LEAST_UNUSED = 2_500;

  private static final int PIECE = 500;

  /** With more unused pages, SQLite searches long for each page that it frees, and writers wait. */
  private static final int MANY_UNUSED = 10_000;

  /** SQLite's code for the mode in which each commit frees all unused pages. */
  private static final int FULL = 1;

  /** The longest that writers wait for readers of the log, after a pause in writing. */
  private static final int READER_TIMEOUT_MILLIS = 100;

  private final WriteAccess writing;
  private final SerialExecutor upkeep;

  /**
   * The number of write transactions at the last check. Like the next field, used by one thread.
   */
  private long written = -1;

  private boolean isDone;

  private SpaceReclaimer(WriteAccess writing, SerialExecutor upkeep) {
    this.writing = writing;
    this.upkeep = upkeep;
  }

  /** Starts returning free space; close the result before the connections. */
  public static SpaceReclaimer start(WriteAccess writing, SerialExecutor upkeep) {
    SpaceReclaimer space = new SpaceReclaimer(writing, upkeep);
    if (writing.turns() instanceof SqliteLock) {
      space.checkLater();
    }
    return space;
  }

  /** All files are looked at in the same instant, so the thread wakes once for all of them. */
  private void checkLater() {
    upkeep.aligned(CHECK_INTERVAL, this::check);
  }

  private void check() {
    long now = ((SqliteLock) writing.turns()).begun();
    boolean isQuiet = now == written;
    written = now;
    if (isQuiet && isDone) {
      checkLater();
    } else {
      freePiece(isQuiet);
    }
  }

  /** Each piece is a task of its own, so that other files get the thread in between. */
  private void freePiece(boolean isQuiet) {
    try {
      if (inTurn(SpaceReclaimer::free)) {
        upkeep.execute(() -> freePiece(isQuiet));
        return;
      }
      // The file shrinks only when the write-ahead log is checkpointed.
      isDone = isQuiet && inTurn(statement -> endLog(statement, READER_TIMEOUT_MILLIS));
    } catch (SQLException e) {
      LOG.debug("cannot reclaim unused database space; will retry", e);
    }
    checkLater();
  }

  private interface Work {
    boolean run(Statement statement) throws SQLException;
  }

  /** Runs statements of which each is a transaction, while no one else writes. */
  private boolean inTurn(Work work) throws SQLException {
    WriteLock.Turn turn = writing.turns().take();
    try (Connection connection = writing.source().getConnection();
        Statement statement = connection.createStatement()) {
      return work.run(statement);
    } finally {
      turn.close();
    }
  }

  /** Frees some pages if many are unused; returns whether many still are. */
  private static boolean free(Statement statement) throws SQLException {
    if (number(statement, "PRAGMA auto_vacuum") == FULL) {
      statement.execute("PRAGMA auto_vacuum = INCREMENTAL"); // a kill came between the two below
    }
    long unused = number(statement, "PRAGMA freelist_count");
    long pages = number(statement, "PRAGMA page_count");
    if (!isMuch(unused, pages)) {
      return false;
    }
    if (unused > MANY_UNUSED && unused > pages / 4 * 3) {
      // Moves the few pages that are in use: seconds for gigabytes, where pieces take an hour.
      statement.execute("PRAGMA auto_vacuum = FULL");
      statement.execute("PRAGMA auto_vacuum = INCREMENTAL");
      return false;
    }
    // As an update: a query would end after its first step, which frees one page.
    long piece = Math.max(1, PIECE * MANY_UNUSED / Math.max(MANY_UNUSED, unused));
    statement.executeUpdate("PRAGMA incremental_vacuum(" + piece + ")");
    return isMuch(
        number(statement, "PRAGMA freelist_count"), number(statement, "PRAGMA page_count"));
  }

  private static boolean isMuch(long unused, long pages) {
    return unused > LEAST_UNUSED && unused > pages / 4;
  }

  /**
   * Truncates the write-ahead log of an SQLite file. New readers are kept out of the log until the
   * current ones are done.
   *
   * @param millis how long to wait for the current readers
   * @return whether the log was truncated
   */
  static boolean endLog(Statement statement, int millis) throws SQLException {
    long timeout = number(statement, "PRAGMA busy_timeout");
    statement.execute("PRAGMA busy_timeout = " + millis);
    try {
      return number(statement, "PRAGMA wal_checkpoint(TRUNCATE)") == 0;
    } finally {
      statement.execute("PRAGMA busy_timeout = " + timeout);
    }
  }

  private static long number(Statement statement, String query) throws SQLException {
    try (ResultSet row = statement.executeQuery(query)) {
      row.next();
      return row.getLong(1);
    }
  }

  /** Ends after the piece in progress. */
  @Override
  public void close() {
    boolean unused = UpkeepThreads.stop(upkeep);
  }
}
