package dev.converge.replica.threads;

import java.util.random.RandomGenerator;

/**
 * The pauses between attempts, which double from the first to the longest. Both are positive, and
 * in a unit of the caller's choice. The model is Kafka's {@code ExponentialBackoff}.
 */
public record Backoff(long first, long longest) {
  /** Returns the pause that follows so many earlier ones. */
  public long pause(int earlier) {
    boolean overflows = earlier >= Long.numberOfLeadingZeros(first);
    return overflows ? longest : Math.min(first << earlier, longest);
  }

  /** Returns a random time from half of {@link #pause} to all of it, which spreads retries. */
  public long jittered(int earlier, RandomGenerator random) {
    long half = pause(earlier) / 2;
    return half + random.nextLong(half + 1);
  }

  /** Returns the pause that follows another; the first one follows 0. */
  public long after(long pause) {
    return bounded(2 * pause);
  }

  /** Returns the pause that is nearest to a wanted one. */
  public long bounded(long wanted) {
    return Math.max(first, Math.min(wanted, longest));
  }
}
