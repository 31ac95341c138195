package dev.converge.node.wiring;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * Decides when a starting node reports itself ready to load balancers. Requests are served at once,
 * but a store without a database is empty until it has synced with a peer, which is awaited
 * briefly. Once ready, it stays ready. Thread-safe.
 */
final class Readiness {
  /** The longest wait for a first peer, in milliseconds. */
  static final long PEER_TIMEOUT = 3_000;

  /** The longest wait for that peer's data. */
  static final long SYNC_TIMEOUT = 8_000;

  private final BooleanSupplier isAlone;
  private final BooleanSupplier hasMetPeers;
  private final LongSupplier millis;
  private final long startedAt;
  private volatile boolean isReached;

  /**
   * Begins to wait.
   *
   * @param hasPeers whether any peer is configured
   * @param isAlone whether no peer is reachable
   * @param hasMetPeers whether the store has synced with the peers
   * @param millis a monotonic clock
   */
  Readiness(
      boolean hasPeers, BooleanSupplier isAlone, BooleanSupplier hasMetPeers, LongSupplier millis) {
    this.isAlone = isAlone;
    this.hasMetPeers = hasMetPeers;
    this.millis = millis;
    this.startedAt = millis.getAsLong();
    this.isReached = !hasPeers;
  }

  boolean isReached() {
    if (!isReached) {
      long waited = millis.getAsLong() - startedAt;
      isReached =
          hasMetPeers.getAsBoolean()
              || waited >= SYNC_TIMEOUT
              || (waited >= PEER_TIMEOUT && isAlone.getAsBoolean());
    }
    return isReached;
  }
}
