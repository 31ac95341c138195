package dev.converge.replica.connection;

import dev.converge.replica.threads.Backoff;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Decides when to call a peer.
 *
 * <pre>
 * WAITS ──due──→ CALLS ──socket is open, both ends are proved──→ TALKS
 *   ↑              │                                               │
 *   └──── it failed, or is closed: longer and longer, up to 0.5 s ───┘
 * </pre>
 *
 * <p>A peer that calls here is called back at once.
 *
 * <p>A peer can have two addresses: the one that it has announced, and its standard address from
 * the configuration or the replica set. Either may be outdated or blocked, so they take turns.
 * Single-threaded; time and randomness are arguments.
 */
final class Caller {
  /** A call that is not answered within so many milliseconds has failed. */
  static final long CONNECT = 1_000;

  private static final Backoff PAUSE_MILLIS = new Backoff(50, 500);

  private final RandomGenerator random;
  private @Nullable String address;
  private @Nullable String standard;
  private boolean isCalling;
  private long callAt = Long.MIN_VALUE;
  private int failures;

  Caller(RandomGenerator random) {
    this.random = random;
  }

  /**
   * Records the address that the peer has announced.
   *
   * @param to {@code host:port}
   * @return whether that is news
   */
  boolean moved(String to, long now) {
    boolean isNews = !to.equals(address);
    if (isNews) {
      address = to;
      failures = 0;
      callAt = now;
    }
    return isNews;
  }

  /** Records the peer's standard address, {@code host:port}. */
  void expectAt(String where) {
    standard = where;
  }

  /** Returns the peer's standard address; null while unknown. */
  @Nullable String standard() {
    return standard;
  }

  /** Returns the address that the peer has announced; null while unknown. */
  @Nullable String address() {
    return address;
  }

  /**
   * Returns the address to dial now, or null if no attempt is due. Each attempt must be followed by
   * {@link #ended}.
   */
  @Nullable String call(long now) {
    // Two attempts per turn, because there can be two secrets to try.
    boolean isTurnOfStandard = standard != null && (failures / 2) % 2 == 1;
    String to = address == null || isTurnOfStandard ? standard : address;
    if (isCalling || to == null || now < callAt) {
      return null;
    }
    isCalling = true;
    return to;
  }

  /** Resets the back-off after a successful handshake. */
  void proved() {
    failures = 0;
  }

  /** Schedules the next attempt after a connection closed or failed to open. */
  void ended(long now) {
    isCalling = false;
    callAt = now + PAUSE_MILLIS.jittered(failures++, random);
  }

  /** Allows an immediate attempt, because the peer has connected to this node. */
  void isThere(long now) {
    callAt = Math.min(callAt, now);
  }
}
