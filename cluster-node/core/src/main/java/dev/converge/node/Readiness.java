package dev.converge.node;

import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/**
 * The end of a node's start, as load balancers see it. Requests are served at once, but a store
 * without a database is empty until it has synced with a peer, which is awaited briefly. Once
 * reached, readiness stays. Thread-safe.
 */
final class Readiness {
  /** The longest wait for a first peer, in milliseconds. */
  static final long ALONE = 3_000;

  /** The longest wait for that peer's data. */
  static final long AT_MOST = 8_000;

  private final BooleanSupplier isAlone;
  private final BooleanSupplier hasMetPeers;
  private final LongSupplier millis;
  private final long startedAt;
  private volatile boolean isReached;

  /**
   * Begins to wait.
   *
   * @param hasPeers whether there is anybody to wait for
   * @param isAlone whether none of them answers
   * @param hasMetPeers whether the store has what they have
   * @param millis milliseconds that never go back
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
              || waited >= AT_MOST
              || (waited >= ALONE && isAlone.getAsBoolean());
    }
    return isReached;
  }
}
