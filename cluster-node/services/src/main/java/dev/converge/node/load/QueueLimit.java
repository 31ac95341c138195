package dev.converge.node.load;

import java.time.Duration;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * An adaptive limit on a queue: it may hold as much work as is finished within the allowed queueing
 * time (Little's law), whatever the bottleneck is. As in CoDel, only a standing queue counts. A
 * burst is accepted, and the rate is measured while the queue is busy. If the queue stood a short
 * time ago, the rate measured then limits a burst. Thread-safe; O(1).
 */
public final class QueueLimit {
  /**
   * A queue of up to this length is never too long. It is more than the largest batch, and more
   * than can wait for a single entity whose handler is slow.
   */
  public static final long MIN_LENGTH = 1_500;

  /** The longest that a queue must stand before its rate is trusted, in milliseconds. */
  private static final long BURST = 1_000;

  /** After this many milliseconds without an observation, as after a pause of the JVM, restart. */
  private static final long STALE = 2_000;

  /** For so many milliseconds, a measured rate predicts the rate of the next standing queue. */
  private static final long MEMORY = 60_000;

  private static final long LONGEST_RETRY_SECONDS = 5;

  private final long maxMillis;
  private final LongSupplier millis;
  private volatile @Nullable Throughput busy;
  private long busySince;
  private long observedAt;
  private double knownRate;
  private long knownAt;

  /**
   * Creates a limit.
   *
   * @param maxQueueTime how long work may have to wait
   * @param millis a monotonic clock
   */
  public QueueLimit(Duration maxQueueTime, LongSupplier millis) {
    this.maxMillis = maxQueueTime.toMillis();
    this.millis = millis;
  }

  /**
   * Returns after how many seconds the queue is expected to have room; 0 if it has room now.
   *
   * @param pending the work that is queued or running
   * @param finished the total of all finished work
   */
  public long retryAfter(long pending, long finished) {
    // Half, so that a queue which the limit holds at its minimum length still counts as standing.
    if (pending <= MIN_LENGTH / 2) {
      if (busy != null) {
        busy = null;
      }
      return 0;
    }
    return whileBusy(pending, finished);
  }

  private synchronized long whileBusy(long pending, long finished) {
    long now = millis.getAsLong();
    Throughput throughput = busy;
    if (throughput == null || now - observedAt > STALE) {
      throughput = new Throughput(now, finished);
      busy = throughput;
      busySince = now;
    }
    observedAt = now;
    double rate = throughput.perSecond(now, finished);
    if (now - busySince >= BURST) {
      knownRate = rate;
      knownAt = now;
    } else if (knownRate > 0 && now - knownAt <= MEMORY) {
      // Without this, each new wave of overload would be accepted until it had been measured.
      rate = Math.max(rate, knownRate);
    } else if (now - busySince < maxMillis) {
      return 0;
    }
    double excess = pending - Math.max(MIN_LENGTH, rate * maxMillis / 1_000);
    return excess <= 0 ? 0 : (long) Math.min(LONGEST_RETRY_SECONDS, Math.ceil(excess / rate));
  }
}
