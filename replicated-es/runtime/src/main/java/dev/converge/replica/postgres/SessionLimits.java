package dev.converge.replica.postgres;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;

/**
 * The time limits of a connection.
 *
 * @param settings PostgreSQL's timeouts by name
 * @param response how long the server may be silent during a statement. Zero allows any time, while
 *     the {@link ServerWatch} finds the server alive
 */
public record SessionLimits(Map<String, Duration> settings, Duration response) {
  public static final String LOCK = "lock_timeout";
  public static final String IDLE = "idle_in_transaction_session_timeout";

  /** The server's own settings. */
  public static final SessionLimits NONE = new SessionLimits(Map.of(), Duration.ZERO);

  /** Returns limits under which the server ends a wait for a lock before the client gives up. */
  public static SessionLimits of(Duration lockTimeout) {
    return new SessionLimits(
        Map.of(LOCK, lockTimeout, IDLE, idleLimit(lockTimeout)),
        Duration.ofSeconds(lockTimeout.toMillis() * 3 / 2 / 1_000 + 1));
  }

  /** Returns limits for statements whose duration depends on the amount of data. */
  public static SessionLimits ofLongWork(Duration lockTimeout) {
    return new SessionLimits(of(lockTimeout).settings, Duration.ZERO)
        .with("statement_timeout", Duration.ZERO);
  }

  /** Returns the time after which the server ends an idle transaction, and so frees its locks. */
  public static Duration idleLimit(Duration lockTimeout) {
    return Duration.ofMillis(lockTimeout.toMillis() * 4 / 5);
  }

  /** Returns a copy with another value for one of PostgreSQL's timeouts. */
  public SessionLimits with(String setting, Duration value) {
    Map<String, Duration> changed = new HashMap<>(settings);
    changed.put(setting, value);
    return new SessionLimits(Map.copyOf(changed), response);
  }
}
