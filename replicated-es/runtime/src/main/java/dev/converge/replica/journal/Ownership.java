package dev.converge.replica.journal;

import dev.converge.replica.journal.database.Statements;
import dev.converge.replica.journal.write.HeadRow;
import dev.converge.replica.threads.PauseWatch;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The right of one opening of a journal to write to it. The column {@code log_head.owner} grows
 * with each claim, and every write transaction compares it under a lock that excludes claims.
 * Thread-safe.
 */
final class Ownership {
  static final String OWNER = "SELECT \"owner\" FROM \"log_head\" WHERE \"id\" = 1";

  private final DatabaseAddress address;
  private final Claims claims;
  private final @Nullable PauseWatch pauses;
  private final BooleanSupplier isLeased;
  private final CompletableFuture<Throwable> ended = new CompletableFuture<>();

  /** The expected owner; before the claim, the one that was found when the opening began. */
  private volatile long owner;

  /** The number of this opening's claim. It differs from the owner if the database lost it. */
  private volatile long claimed = -1;

  private volatile boolean isLost;

  /** The times at which the running check and the last successful one began. */
  private volatile long checkingSince;

  private volatile long confirmedAt;

  Ownership(DatabaseAddress address, Claims claims, @Nullable PauseWatch pauses) {
    this.address = address;
    this.claims = claims;
    this.pauses = pauses;
    this.isLeased = claims.lease().validity(address);
  }

  /**
   * Begins an opening.
   *
   * @throws FencedException if another process has taken the journal from this one
   */
  void begin(Connection connection) throws SQLException {
    long found = read(connection, OWNER);
    if (claims.isSuperseded(address, found)) {
      throw takenOver();
    }
    owner = found;
  }

  /**
   * Takes the journal, after the write transactions of its previous owner. Owner numbers grow by a
   * random amount, so that a database that has lost the last one does not give it again.
   *
   * @throws FencedException if another process was faster, or this one lacks the lease
   */
  void claim(Connection connection) throws SQLException {
    long step = ThreadLocalRandom.current().nextLong(1, 1L << 32);
    checking();
    long found = read(connection, address.backend().claiming(OWNER));
    if (found > owner) {
      throw takenOver();
    }
    claims.lease().require(address, connection);
    Statements.update(
        connection, "UPDATE \"log_head\" SET \"owner\" = ? WHERE \"id\" = 1", found + step);
    owner = found + step;
    claimed = found + step;
    claims.claimed(address, found + step);
    confirmedAt = checkingSince;
  }

  /**
   * Checks the owner for a write transaction other than a commit, and excludes claims until it
   * ends.
   *
   * @throws FencedException if another process owns the journal
   * @throws JournalException if the database has lost this process's claim
   */
  void guard(Connection connection) throws SQLException {
    long found = read(connection, address.backend().guarding(OWNER));
    if (isLostTo(found)) {
      throw takenOver();
    }
    if (found < owner) {
      throw new JournalException(LogTransaction.WENT_BACK, null);
    }
  }

  /** Notes the time before a commit reads the owner, since a pause may follow the read. */
  void checking() {
    if (pauses != null) {
      checkingSince = pauses.now();
    }
  }

  /** Evaluates the owner that a commit has read after {@link #checking}. */
  void checked(long found) {
    if (!isLostTo(found)) {
      owner = found;
      confirmedAt = checkingSince;
    }
  }

  private boolean isLostTo(long found) {
    if (found > owner) {
      isLost = true;
      // A late transaction of a closed journal may find its reopening, which is no takeover.
      if (!claims.holds(address, found)) {
        claims.lost(address, claimed);
        ended.complete(takenOver());
      }
    }
    return isLost;
  }

  long owner() {
    return owner;
  }

  /** Returns whether another process was found to own the journal. */
  boolean isLost() {
    return isLost;
  }

  /** See {@link ReplicaLog#isConfirmed}. */
  boolean isConfirmed() {
    return !isLost
        && isLeased.getAsBoolean()
        && (pauses == null || pauses.hasRunSince(confirmedAt));
  }

  /** See {@link JournalDatabase#ended}. */
  CompletableFuture<Throwable> ended() {
    return ended;
  }

  /** Runs a form of {@link #OWNER}. */
  static long read(Connection connection, String sql) throws SQLException {
    try (PreparedStatement query = connection.prepareStatement(sql);
        ResultSet row = query.executeQuery()) {
      if (!row.next()) {
        throw HeadRow.missing();
      }
      return row.getLong(1);
    }
  }

  static FencedException takenOver() {
    return new FencedException(
        "another process has opened this database, so this process can no longer"
            + " write to it; stop this process");
  }
}
