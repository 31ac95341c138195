package dev.converge.replica.journal.database;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * Lets one transaction at a time write to a database. SQLite needs that, because a transaction that
 * has read fails when it writes after another. For PostgreSQL nothing is done.
 *
 * <p>Whatever writes to a journal's database does it like this, also a single statement:
 *
 * <pre>{@code
 * try (WriteLock.Turn turn = writer.take()) {
 *   turn.begin(connection, false);
 *   // statements, on that connection
 *   turn.commit(connection);
 * }
 * }</pre>
 *
 * <p>Transactions that only read need no turn. Thread-safe; a thread that has a turn may take
 * another inside it.
 */
public interface WriteLock {
  /** The SQLSTATE of a lock timeout. The transaction has written nothing and may be repeated. */
  String LOCKED = "55P03";

  /** The longest that a committer of several partitions waits for a lock of one. */
  int BRIEF_MILLIS = 50;

  /** The right to write. */
  interface Turn extends AutoCloseable {
    /**
     * Begins a transaction.
     *
     * @param forced as for {@link #commit}: SQLite has to know at the beginning
     */
    default void begin(Connection connection, boolean forced) throws SQLException {
      connection.setAutoCommit(false);
    }

    /** Commits the transaction; durable against the death of the process on return. */
    default void commit(Connection connection) throws SQLException {
      commit(connection, false);
    }

    /**
     * Commits the transaction.
     *
     * @param forced whether it has to be on the disk on return, whatever the setting
     */
    void commit(Connection connection, boolean forced) throws SQLException;

    /** Gives the right back, after a commit or rollback. */
    @Override
    void close();
  }

  /** Returns the kind of database that this lock is for. */
  Backend backend();

  /**
   * Returns whether the database is at a server, which lets all write at once and may be replaced.
   */
  default boolean isAtServer() {
    return !backend().isFile();
  }

  /** Waits for the turn. */
  Turn take();

  /**
   * Waits for the turn; where upkeep can hold it for long, only for {@link #BRIEF_MILLIS}.
   *
   * @throws SQLException with the state {@link #LOCKED} after that time
   */
  default Turn takeBriefly() throws SQLException {
    return take();
  }
}
