package dev.converge.node.storage;

import dev.converge.replica.journal.BaseSchema;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.Servers;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.postgres.SessionLimits;
import dev.converge.replica.threads.ThreadScheduler;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An advisory lock in a region's first database. It belongs to an open transaction, so it needs no
 * session of a pooler, and the server can end it when its holder falls silent. A waiting process
 * polls, because it would otherwise occupy a pooler's connection that the holder may need.
 */
final class RegionLock implements AutoCloseable {
  private static final Logger LOG = Loggers.of(RegionLock.class);

  /** Held while a worker checks or creates the storage, and by commands that need it unused. */
  private static final int SETUP = 0x636f_6e73;

  /** Held while a partition is moved. */
  private static final int MOVE = 0x636f_6e6d;

  private static final Duration POLL = Duration.ofMillis(200);
  private static final Duration SETUP_TIMEOUT = Duration.ofMinutes(2);
  private static final String SETUP_BUSY = "another worker is starting, or a command is running";

  /** Longer than the idle limit of {@link #transaction}, which thus ends before the lock. */
  private static final Duration EXPIRY = Duration.ofSeconds(12);

  private static final String HOLDER =
      """
      SELECT format('"%s" at %s (server process %s)', application_name,
        coalesce(host(client_addr), 'an unknown address'), pid)
      FROM pg_catalog.pg_locks JOIN pg_catalog.pg_stat_activity USING (pid)
      WHERE locktype = 'advisory' AND granted AND database = datid AND datname = current_database()
        AND classid::bigint = ? AND objid::bigint = ? AND objsubid = 2\
      """;

  private final DatabaseAddress first;
  private final Connection connection;
  private final int kind;
  private final int region;
  private final ThreadScheduler thread =
      new ThreadScheduler("converge-region-lock", 1, new CompletableFuture<>());
  private final CompletableFuture<Void> taken = new CompletableFuture<>();

  // Guarded by this.
  private String holder = "an unknown process";
  private @Nullable SQLException loss;

  private RegionLock(DatabaseAddress first, Connection connection, int kind) throws SQLException {
    this.first = first;
    this.connection = connection;
    this.kind = kind;
    this.region = BaseSchema.of(connection).hashCode();
    connection.setAutoCommit(false);
  }

  /**
   * Waits until no other worker starts and no offline command runs. The lock expires if this worker
   * is frozen.
   *
   * @throws JournalException if that takes too long
   */
  static RegionLock ofWorker(DatabaseAddress first, String worker) {
    return take(Servers.named(first, worker), SETUP, EXPIRY, SETUP_TIMEOUT, SETUP_BUSY);
  }

  /**
   * Works like {@link #ofWorker} for a command. Its lock lasts as long as its connection, because a
   * suspended command would continue to change data.
   */
  static RegionLock setup(DatabaseAddress first) {
    return take(Servers.named(first, "command"), SETUP, Duration.ZERO, SETUP_TIMEOUT, SETUP_BUSY);
  }

  /**
   * Excludes other moves. It waits a moment, for the server to notice that one was killed.
   *
   * @throws JournalException if one is in progress
   */
  static RegionLock move(DatabaseAddress first) {
    return take(
        Servers.named(first, "partition move"),
        MOVE,
        Duration.ZERO,
        Duration.ofSeconds(5),
        "another partition move is in progress");
  }

  private static RegionLock take(
      DatabaseAddress first, int kind, Duration expiry, Duration timeout, String busy) {
    RegionLock lock;
    try {
      SessionLimits limits = SessionLimits.of(first.patience()).with(SessionLimits.IDLE, expiry);
      Connection connection = Servers.connect(first, limits);
      try {
        lock = new RegionLock(first, connection, kind);
      } catch (SQLException e) {
        connection.close();
        throw e;
      }
    } catch (SQLException e) {
      throw Sql.failure(first, e);
    }
    long end = lock.thread.nanoTime() + timeout.toNanos();
    lock.thread.repeat(Duration.ZERO, POLL, () -> lock.poll(end, busy));
    try {
      lock.taken.join();
      return lock;
    } catch (CompletionException e) {
      lock.close();
      throw e.getCause() instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Tries to take the lock, and afterwards keeps it from expiring. */
  private synchronized void poll(long end, String busy) {
    try {
      if (taken.isDone()) {
        confirm();
      } else if (tryLock()) {
        taken.complete(null);
      } else if (thread.nanoTime() - end > 0) {
        throw new JournalException(
            "the database at %s is locked: %s; retry when it has ended. The lock is held by %s"
                .formatted(first, busy, holder),
            null);
      }
    } catch (SQLException e) {
      taken.completeExceptionally(Sql.failure(first, e));
    } catch (RuntimeException e) {
      taken.completeExceptionally(e);
    }
  }

  private boolean tryLock() throws SQLException {
    String sql = "SELECT 1 WHERE pg_try_advisory_xact_lock(?, ?)";
    if (!Sql.strings(connection, sql, kind, region).isEmpty()) {
      return true;
    }
    List<String> found =
        Sql.strings(connection, HOLDER, (long) kind, Integer.toUnsignedLong(region));
    connection.rollback();
    if (!found.isEmpty() && !found.get(0).equals(holder)) {
      holder = found.get(0);
      LOG.info("waiting for the region's lock at {}, which is held by {}", first, holder);
    }
    return false;
  }

  private synchronized void confirm() throws SQLException {
    if (loss == null) {
      try {
        Sql.execute(connection, "SELECT 1");
        return;
      } catch (SQLException e) {
        loss = e;
      }
    }
    throw new SQLException(
        "this process has lost the region's lock (%s); start it again".formatted(loss.getMessage()),
        loss);
  }

  /** Runs a transaction without a time limit, which fails if the lock was lost. */
  <T> T transaction(BaseSchema.Query<T> work) {
    SessionLimits limits =
        SessionLimits.ofLongWork(first.patience()).with(SessionLimits.LOCK, SETUP_TIMEOUT);
    try (Connection own = Servers.connect(first, limits)) {
      own.setAutoCommit(false);
      T result = work.run(own, BaseSchema.of(own));
      confirm();
      own.commit();
      return result;
    } catch (SQLException e) {
      throw Sql.failure(first, e);
    }
  }

  @Override
  public synchronized void close() {
    thread.shutdown();
    // A pooler would discard a session whose client leaves in a transaction.
    try (connection) {
      connection.rollback();
    } catch (SQLException e) {
      LOG.debug("the region's lock at {} ends with its connection", first, e);
    }
  }
}
