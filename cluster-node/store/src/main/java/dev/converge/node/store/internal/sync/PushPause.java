package dev.converge.node.store.internal.sync;

import java.time.Duration;

/**
 * The pause after a push of writes that nobody waits for. It grows with the size of the push, so
 * that a light load keeps its latency and a heavy one is replicated in fewer, larger batches.
 */
public final class PushPause {
  /** A push with fewer deltas is a sign of a light load, and is not followed by a pause. */
  private static final int FEW = 4;

  private static final long DELTA_NANOS = 60_000;

  /** What a message and a peer's commit cost is spread over at least this time under load. */
  private static final long COMMIT_NANOS = 10_000_000;

  private static final long MAX_SAVED_NANOS = 50_000_000;

  /** Peers spend several times as long on a push as its sender does. */
  private static final int IDLE_FACTOR = 12;

  private PushPause() {}

  /** Returns the pause of a durable store, at most 50 ms. A longer one would save nothing more. */
  public static Duration afterSaved(int deltas) {
    return deltas < FEW
        ? Duration.ZERO
        : Duration.ofNanos(Math.min(COMMIT_NANOS + deltas * DELTA_NANOS, MAX_SAVED_NANOS));
  }

  /**
   * Returns the pause of an in-memory store: less than 500 ms, since a push has one delta for each
   * bucket. Writes to a key within the pause replace each other, and peers join only the last.
   *
   * @param nanos how long it took to join and encode the deltas
   */
  public static Duration afterUnsaved(int buckets, long nanos) {
    // The bound by size keeps a garbage collection from being mistaken for load.
    return buckets < FEW
        ? Duration.ZERO
        : Duration.ofNanos(Math.min(IDLE_FACTOR * nanos, 2 * DELTA_NANOS * buckets));
  }
}
