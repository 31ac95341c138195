package dev.converge.crdt.clock;

/**
 * An immutable hybrid logical clock, represented by its latest timestamp.
 *
 * <p>The clock never goes backwards, stays close to wall-clock time, and respects causality: a
 * timestamp issued after {@link #observe} is later than every observed timestamp. Thread-safe; to
 * share a clock between threads, keep it in an {@code AtomicReference}. All operations are O(1).
 * See Kulkarni et al. (2014), algorithm 1.
 *
 * <pre>{@code
 * HybridLogicalClock clock = HybridLogicalClock.START.tick(nowMillis);
 * HybridTimestamp sent = clock.last();
 * HybridLogicalClock there = HybridLogicalClock.START.observe(sent).tick(nowMillis);
 * boolean later = there.last().compareTo(sent) > 0;       // true
 * }</pre>
 *
 * @param last the latest timestamp issued or observed
 */
public record HybridLogicalClock(HybridTimestamp last) {
  /** The initial clock, which has not issued or observed any timestamp. */
  public static final HybridLogicalClock START = new HybridLogicalClock(HybridTimestamp.ZERO);

  /**
   * Returns the clock after issuing a timestamp at wall-clock time {@code nowMillis}. The new
   * timestamp is {@link #last} of the result.
   *
   * @param nowMillis milliseconds since the Unix epoch, at most {@link HybridTimestamp#MAX_MILLIS}
   * @throws IllegalArgumentException if {@code nowMillis} is out of range
   */
  public HybridLogicalClock tick(long nowMillis) {
    return new HybridLogicalClock(
        nowMillis > last.millis() ? new HybridTimestamp(nowMillis, 0) : last.next());
  }

  /**
   * Returns the clock after observing a remote timestamp. The timestamp is always accepted; {@link
   * #observe(HybridTimestamp, long, long)} also reports whether it is too far ahead of the local
   * wall clock.
   */
  public HybridLogicalClock observe(HybridTimestamp remote) {
    return remote.compareTo(last) > 0 ? new HybridLogicalClock(remote) : this;
  }

  /**
   * Works like {@link #observe(HybridTimestamp)}, and also reports whether the remote timestamp is
   * too far ahead of the wall clock. See {@link ClockObservation} for ways to handle that.
   *
   * @param nowMillis milliseconds since the Unix epoch
   * @param boundMillis the tolerated skew in milliseconds
   * @throws IllegalArgumentException if {@code nowMillis} or {@code boundMillis} is negative
   */
  public ClockObservation observe(HybridTimestamp remote, long nowMillis, long boundMillis) {
    return new ClockObservation(observe(remote), aheadMillis(remote, nowMillis), boundMillis);
  }

  /**
   * Returns how many milliseconds {@code remote} is ahead of wall time {@code nowMillis}; 0 if it
   * is not.
   *
   * @throws IllegalArgumentException if {@code nowMillis} is negative
   */
  public static long aheadMillis(HybridTimestamp remote, long nowMillis) {
    if (nowMillis < 0) {
      throw new IllegalArgumentException(
          "the wall-clock time must not be negative, but was " + nowMillis);
    }
    return Math.max(0, remote.millis() - nowMillis);
  }
}
