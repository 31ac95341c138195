package dev.converge.replica.journal;

import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.database.WriteAccess;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.ThreadLocalRandom;

/**
 * The owner and commit count of {@link Tables} on a server: one row, which each transaction locks
 * first. A process that was the owner before is refused, as by the journal. Thread-safe.
 */
public final class TablesOwner {
  public static final String TABLE =
      "CREATE TABLE IF NOT EXISTS \"tables_owner\" (\"id\" INTEGER PRIMARY KEY, \"owner\" BIGINT"
          + " NOT NULL, \"commits\" BIGINT NOT NULL)";

  private static final String READ =
      "SELECT \"owner\", \"commits\" FROM \"tables_owner\" WHERE \"id\" = 1";

  private long owner;

  /** The number of commits known to be confirmed. */
  private long commits;

  private boolean hasLost;

  /** A way to run and commit a write transaction. */
  public interface Transaction<T> {
    T commit(WriteAccess.Work<T> work) throws SQLException;
  }

  /**
   * Makes this process the owner, with the transaction of {@code connection}.
   *
   * @return the number of the previous owner; 0 if there was none
   */
  public synchronized long claim(Connection connection) throws SQLException {
    long step = ThreadLocalRandom.current().nextLong(1, 1L << 32);
    Statements.update(
        connection, "INSERT INTO \"tables_owner\" VALUES (1, 0, 0) ON CONFLICT DO NOTHING");
    Statements.update(connection, "UPDATE \"tables_owner\" SET \"owner\" = \"owner\" + ?", step);
    try (PreparedStatement query = connection.prepareStatement(READ);
        ResultSet row = query.executeQuery()) {
      row.next();
      owner = row.getLong(1);
      commits = row.getLong(2);
    }
    return owner - step;
  }

  /** Returns the number of commits of all owners, as far as this process knows. */
  public synchronized long commits() {
    return commits;
  }

  public synchronized long number() {
    return owner;
  }

  /**
   * Runs {@code work} in a write transaction, and counts its commit.
   *
   * @throws FencedException if another process is the owner
   */
  public <T> T write(Transaction<T> transaction, Tables.Work<T> work) throws SQLException {
    long[] number = {0};
    T result =
        transaction.commit(connection -> {
          number[0] = begin(connection);
          return work.run(connection);
        });
    committed(number[0]);
    return result;
  }

  /** Locks the row, and returns the transaction's number for {@link #committed}. */
  private long begin(Connection connection) throws SQLException {
    long last = look(connection, READ + " FOR UPDATE");
    Statements.update(connection, "UPDATE \"tables_owner\" SET \"commits\" = \"commits\" + 1");
    return last + 1;
  }

  /** Checks the owner and the commit count without writing; fails like {@link #write}. */
  public void look(Connection connection) throws SQLException {
    look(connection, READ);
  }

  private long look(Connection connection, String sql) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(sql);
        ResultSet row = query.executeQuery()) {
      if (!row.next()) {
        throw new SQLException("the row of table tables_owner is missing; restore the database");
      }
      found(row.getLong(1), row.getLong(2));
      return row.getLong(2);
    }
  }

  private synchronized void found(long foundOwner, long foundCommits) {
    if (foundOwner > owner) {
      throw Ownership.takenOver();
    }
    if (foundOwner < owner || foundCommits < commits) {
      hasLost = true;
      owner = foundOwner;
      commits = foundCommits;
    }
  }

  /** Records that a transaction is confirmed. */
  private synchronized void committed(long number) {
    commits = Math.max(commits, number);
  }

  /** Returns whether the database lacked commits that it had confirmed, since the last call. */
  public synchronized boolean takeLost() {
    boolean lost = hasLost;
    hasLost = false;
    return lost;
  }
}
