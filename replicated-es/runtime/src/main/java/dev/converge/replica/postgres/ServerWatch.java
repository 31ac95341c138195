package dev.converge.replica.postgres;

import dev.converge.replica.logging.Loggers;
import dev.converge.replica.postgres.Session.Wait;
import dev.converge.replica.postgres.SessionSettings.ServerProcess;
import dev.converge.replica.threads.ThreadScheduler;
import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;
import org.slf4j.Logger;

/**
 * The observer of all connections of this JVM to one address. A timeout cannot tell a long
 * statement from a frozen server, and does not cover writes to a socket. So while a call is
 * stalled, the watch inspects the server on one further connection, and ends the connections that
 * cannot succeed:
 *
 * <ul>
 *   <li>all to a former server, once the address leads to another;
 *   <li>a stalled one whose process no longer exists;
 *   <li>the stalled ones, if the address has been silent for {@link #SILENCE}.
 * </ul>
 *
 * <p>It has a thread only while there are connections. Thread-safe.
 */
final class ServerWatch {
  private static final Logger LOG = Loggers.of(ServerWatch.class);

  static final Duration STALL = Duration.ofMillis(1_500);
  static final int RESPONSE_MILLIS = 5_000;

  private static final Duration TICK = Duration.ofMillis(500);
  private static final Duration SILENCE = Duration.ofSeconds(15);

  /** One failure may be due to a pause of this process. */
  private static final int SILENT_INSPECTIONS = 2;

  /** Below {@link #STALL}, so that a reused result is younger than every stalled call. */
  private static final Duration REUSE = Duration.ofSeconds(1);

  /** The SQLSTATEs of a server that has not responded, not even with an error. */
  private static final Set<String> SILENT = Set.of("08001", "08003", "08006");

  private static final String PROCESSES =
      "SELECT "
          + SessionSettings.SERVER
          + ", pid, wait_event_type IS DISTINCT FROM 'Client' FROM pg_catalog.pg_stat_activity";

  private static final Map<String, ServerWatch> ALL = new ConcurrentHashMap<>();

  private final Set<Session> sessions = ConcurrentHashMap.newKeySet();
  private final ThreadScheduler thread =
      new ThreadScheduler("converge-database-watch", 1, new CompletableFuture<>());
  private final Runnable tick = this::tick;

  /** The host of the last login. Trying it first avoids a wait for a frozen former primary. */
  private volatile String host = "";

  // Guarded by this.
  private long inspectedAt;
  private @Nullable Activity activity;
  private @Nullable SQLException failure;

  // Confined to the thread.
  private int silentInspections;
  private long silentSince;

  /**
   * The processes of a server at one moment.
   *
   * @param server null if the user may not list them
   * @param isBusy whether each process is doing anything but wait for its client
   */
  record Activity(@Nullable String server, Map<Integer, Boolean> isBusy) {
    boolean hasFinished(ServerProcess process) {
      return !process.server().equals(server) || !isBusy.getOrDefault(process.pid(), false);
    }
  }

  private ServerWatch() {
    thread.setKeepAliveTime(TICK.toMillis(), TimeUnit.MILLISECONDS);
    thread.allowCoreThreadTimeOut(true);
  }

  static ServerWatch of(Login login) {
    return ALL.computeIfAbsent(login.user() + " " + login.shown(), _ -> new ServerWatch());
  }

  Connection open(Login login) throws SQLException {
    Connection driver = login.open(host);
    host = Login.hostOf(driver);
    return driver;
  }

  void add(Session session) {
    sessions.add(session);
    thread.within(TICK, tick);
  }

  void remove(Session session) {
    sessions.remove(session);
  }

  /** Returns the present activity. Callers share one connection and its outcome. Blocks. */
  synchronized Activity inspect(Login login) throws SQLException {
    if (System.nanoTime() - inspectedAt < REUSE.toNanos()) {
      if (activity != null) {
        return activity;
      }
      if (failure != null) {
        throw new SQLException(failure.getMessage(), failure.getSQLState(), failure);
      }
    }
    activity = null;
    try (Connection driver = open(login)) {
      driver.setNetworkTimeout(Runnable::run, RESPONSE_MILLIS);
      driver.unwrap(PGConnection.class).setPrepareThreshold(0);
      inspectedAt = System.nanoTime();
      activity = read(driver);
      return activity;
    } catch (SQLException e) {
      inspectedAt = System.nanoTime();
      failure = e;
      throw e;
    }
  }

  private static Activity read(Connection driver) throws SQLException {
    String server = null;
    Map<Integer, Boolean> isBusy = new HashMap<>();
    try (Statement statement = driver.createStatement();
        ResultSet rows = statement.executeQuery(PROCESSES)) {
      while (rows.next()) {
        server = rows.getString(1);
        isBusy.put(rows.getInt(2), rows.getBoolean(3));
      }
    } catch (SQLException e) {
      if (!"42501".equals(e.getSQLState())) {
        throw e;
      }
      LOG.debug("cannot read pg_stat_activity", e);
    }
    return new Activity(server, isBusy);
  }

  private void tick() {
    try {
      Map<Session, Wait> stalled = new HashMap<>();
      for (Session session : sessions) {
        Wait wait = session.waiting();
        if (wait != null && wait.isStalled()) {
          stalled.put(session, wait);
        }
      }
      if (stalled.isEmpty()) {
        silentInspections = 0;
      } else {
        examine(stalled);
      }
    } finally {
      if (!sessions.isEmpty()) {
        thread.within(TICK, tick);
      }
    }
  }

  private void examine(Map<Session, Wait> stalled) {
    Login login = stalled.keySet().iterator().next().login();
    // A connection that opens during the inspection may lead to a newer server than it finds.
    Set<Session> ended = new HashSet<>(sessions);
    long began = System.nanoTime();
    String reason;
    try {
      Activity found = inspect(login);
      silentInspections = 0;
      ended.removeIf(session -> !isGone(session, stalled.get(session), found));
      reason = "their server has been replaced, or has ended them";
    } catch (SQLException e) {
      boolean isLost = isSilentForLong(e, began);
      ended.removeIf(session ->
          !isLost || !stalled.containsKey(session) || !isStill(session, stalled.get(session)));
      reason = "it does not respond";
    }
    if (!ended.isEmpty()) {
      LOG.warn("closing {} connections to {}: {}", ended.size(), login.shown(), reason);
    }
    for (Session session : ended) {
      try {
        session.abort();
      } catch (SQLException e) {
        LOG.debug("cannot close a connection to {}", login.shown(), e);
      }
    }
  }

  private static boolean isGone(Session session, @Nullable Wait stalled, Activity found) {
    if (!session.server().equals(found.server())) {
      return found.server() != null;
    }
    ServerProcess process = stalled == null ? null : stalled.process();
    return process != null
        && !found.isBusy().containsKey(process.pid())
        && isStill(session, stalled);
  }

  private static boolean isStill(Session session, @Nullable Wait stalled) {
    return session.waiting() == stalled;
  }

  private boolean isSilentForLong(SQLException error, long began) {
    if (!SILENT.contains(String.valueOf(error.getSQLState()))) {
      silentInspections = 0;
    } else if (silentInspections++ == 0) {
      silentSince = began;
    }
    return silentInspections >= SILENT_INSPECTIONS
        && System.nanoTime() - silentSince > SILENCE.toNanos();
  }
}
