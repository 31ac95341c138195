package dev.converge.replica.journal.database;

import java.sql.Connection;
import java.sql.SQLException;
import javax.sql.DataSource;

/**
 * The write access to a database: dedicated connections and a {@link WriteLock}. All writes use it.
 * Thread-safe; blocks on the database.
 *
 * @param turns this database's write lock
 * @param source connections without transaction settings
 * @param guard the first step of each {@link #transaction}
 */
public record WriteAccess(WriteLock turns, DataSource source, Guard guard) {
  /** A check that this process may write. It holds until the transaction ends. */
  public interface Guard {
    /** Throws if the transaction must not run. */
    void check(Connection connection) throws SQLException;
  }

  /** Creates an access whose transactions do their own checks. */
  public WriteAccess(WriteLock turns, DataSource source) {
    this(turns, source, _ -> {});
  }

  /** The body of a transaction. */
  public interface Work<T> {
    T run(Connection connection) throws SQLException;
  }

  public Backend backend() {
    return turns.backend();
  }

  /**
   * Runs a transaction under the write lock.
   *
   * @throws SQLException if it was not committed
   */
  public <T> T transaction(Work<T> work) throws SQLException {
    return transaction(false, work);
  }

  /** Works like the other overload; a forced transaction is on the disk on return. */
  public <T> T transaction(boolean forced, Work<T> work) throws SQLException {
    try (WriteLock.Turn turn = turns.take();
        Connection connection = source.getConnection()) {
      turn.begin(connection, forced);
      try {
        guard.check(connection);
        T result = work.run(connection);
        turn.commit(connection, forced);
        return result;
      } catch (SQLException | RuntimeException e) {
        Rollback.after(e, connection);
        throw e;
      }
    }
  }
}
