package dev.converge.node.region;

import dev.converge.node.config.internal.TimeFactor;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Scheduler;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The leases that a worker holds on one database server. One statement renews them all. A lease
 * counts as valid here from before the statement that granted it, by the monotonic clock, so it
 * ends here before the server grants it to another worker. Thread-safe.
 */
public final class Leases implements AutoCloseable {
  private static final Logger LOG = Loggers.of(Leases.class);
  private static final Duration RENEWAL = Duration.ofSeconds(1);

  /** A lease ends so much earlier here, because the two clocks run at slightly different rates. */
  private static final Duration MARGIN = Duration.ofMillis(250);

  private final DatabaseAddress server;
  private final String owner;
  private final ServerConnection connection;
  private final Scheduler scheduler;
  private final Duration duration;
  private final long validNanos;
  private volatile boolean isClosed;
  private volatile boolean isWatched;
  private final AtomicLong failures = new AtomicLong();

  /** When the last renewal or probe that succeeded began. */
  private volatile long reachedAt;

  // Guarded by this.
  private final Map<String, Held> held = new HashMap<>();
  private boolean isFailing;

  /** The table's name for connections with another search path; null until it is created. */
  private volatile @Nullable String table;

  /** A lease from its acquisition to its release or loss. */
  public final class Held {
    private final String name;
    private final CompletableFuture<Void> lost = new CompletableFuture<>();
    private volatile long validUntil;

    private Held(String name, long askedAt) {
      this.name = name;
      this.validUntil = askedAt + validNanos;
    }

    /** Returns whether no other worker can hold it. An expired lease may still be renewed. */
    public boolean isValid() {
      return validUntil - scheduler.nanoTime() > 0;
    }

    /** Returns the time since it was last granted. */
    Duration age() {
      return Duration.ofNanos(scheduler.nanoTime() - (validUntil - validNanos));
    }

    String server() {
      return Leases.this.server();
    }

    /** Completes when another owner is found to have the lease. */
    public CompletionStage<Void> lost() {
      return lost;
    }

    /** Asks the server, in a transaction of the caller, whether the lease is this worker's. */
    boolean isRecorded(Connection other) throws SQLException {
      String sql = "SELECT 1 FROM " + table + " WHERE name = ? AND owner = ?";
      try (PreparedStatement query = other.prepareStatement(sql)) {
        query.setString(1, name);
        query.setString(2, owner);
        try (ResultSet row = query.executeQuery()) {
          return row.next();
        }
      }
    }

    /** Frees the lease. If the server does not respond, it expires instead. Blocks. */
    public void release() {
      synchronized (Leases.this) {
        validUntil = scheduler.nanoTime();
        if (held.remove(name, this) && !isFailing) {
          try {
            connection.use(it -> {
              LeaseTable.release(it, name, owner);
              return true;
            });
          } catch (SQLException e) {
            failed(e);
          }
        }
      }
    }
  }

  /**
   * Creates a set without leases, and starts renewing it.
   *
   * @param owner unique to this run of the worker
   * @param scheduler runs the renewals, which block; other work must not delay them
   */
  public Leases(DatabaseAddress server, String owner, TimeFactor time, Scheduler scheduler) {
    this.server = server;
    this.owner = owner;
    this.connection = new ServerConnection(server);
    this.scheduler = scheduler;
    this.duration = time.timeout(LeaseTable.DURATION);
    this.validNanos = duration.minus(time.timeout(MARGIN)).toNanos();
    scheduler.repeat(time.timeout(RENEWAL), time.timeout(RENEWAL), this::renew);
  }

  /** Takes a lease; returns empty if another owner has it. Blocks. */
  public synchronized Optional<Held> acquire(String name) throws SQLException {
    if (table == null) {
      table = connection.use(Leases::createTable);
    }
    long askedAt = scheduler.nanoTime();
    if (!connection.use(it -> LeaseTable.acquire(it, name, owner, duration))) {
      return Optional.empty();
    }
    isFailing = false;
    Held lease = new Held(name, askedAt);
    held.put(name, lease);
    return Optional.of(lease);
  }

  private static String createTable(Connection connection) throws SQLException {
    LeaseTable.create(connection);
    try (Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery("SELECT quote_ident(current_schema())")) {
      row.next();
      return row.getString(1) + ".converge_leases";
    }
  }

  /** Returns the server's URL without secrets. */
  String server() {
    return server.toString();
  }

  long failures() {
    return failures.get();
  }

  /** Probes the server from now on, also while this worker holds no lease there. */
  void watch() {
    if (!isWatched) {
      reachedAt = scheduler.nanoTime();
      isWatched = true;
    }
  }

  /** Returns whether the server is watched, and has responded within the duration of a lease. */
  boolean isReached() {
    return isWatched && scheduler.nanoTime() - reachedAt < duration.toNanos();
  }

  private void probe() {
    long askedAt = scheduler.nanoTime();
    try {
      connection.use(it -> {
        try (Statement statement = it.createStatement()) {
          return statement.execute("SELECT 1");
        }
      });
      reachedAt = askedAt;
    } catch (SQLException e) {
      LOG.debug("cannot reach {}", server, e);
    }
  }

  private void renew() {
    renewAll().forEach(lease -> lease.lost.complete(null));
  }

  /** Returns the leases that were lost. */
  private synchronized List<Held> renewAll() {
    if (held.isEmpty() || isClosed) {
      if (isWatched && !isClosed) {
        probe();
      }
      return List.of();
    }
    long askedAt = scheduler.nanoTime();
    Set<String> renewed;
    try {
      renewed = connection.use(it -> LeaseTable.renew(it, held.keySet(), owner, duration));
    } catch (SQLException e) {
      failed(e);
      return List.of();
    }
    reachedAt = askedAt;
    if (isFailing) {
      LOG.info("renewing leases at {} again", server);
      isFailing = false;
    }
    List<Held> lost = new ArrayList<>();
    for (Held lease : List.copyOf(held.values())) {
      if (renewed.contains(lease.name)) {
        lease.validUntil = askedAt + validNanos;
      } else {
        lease.validUntil = askedAt;
        held.remove(lease.name);
        lost.add(lease);
      }
    }
    return lost;
  }

  private void failed(SQLException cause) {
    failures.incrementAndGet();
    if (!isFailing && !isClosed) {
      LOG.warn("cannot renew leases at {}, so they may expire: {}", server, cause.getMessage());
    }
    isFailing = true;
  }

  /** Stops renewing. Leases that were not released expire. */
  @Override
  public void close() {
    isClosed = true;
    connection.close();
  }
}
