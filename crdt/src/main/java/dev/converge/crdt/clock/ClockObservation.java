package dev.converge.crdt.clock;

/**
 * The result of a {@link HybridLogicalClock} observing a remote timestamp: the updated clock, and
 * how far the timestamp is ahead of the local wall clock.
 *
 * <p>A timestamp far in the future indicates clock skew, and the caller decides how to handle it. A
 * <em>replica</em> must accept writes that other replicas have acknowledged, or it would diverge.
 * It keeps the updated clock and reports the skew:
 *
 * <pre>{@code
 * ClockObservation seen = clock.observe(remote, nowMillis, 500);
 * clock = seen.clock();
 * if (seen.isBeyondBound()) {
 *   warn("a clock is " + seen.aheadMillis() + " ms ahead, " + seen.excessMillis() + " too many");
 * }
 * }</pre>
 *
 * <p>A <em>gateway</em> has not yet acknowledged the write, so it can reject a device with a skewed
 * clock and leave its own clock unchanged:
 *
 * <pre>{@code
 * ClockObservation offered = clock.observe(remote, nowMillis, 500);
 * if (offered.isBeyondBound()) {
 *   refuse("set your clock: it is " + offered.aheadMillis() + " ms ahead");
 * } else {
 *   clock = offered.clock();
 * }
 * }</pre>
 *
 * <p>Immutable and thread-safe.
 *
 * @param clock the clock after observing the remote timestamp
 * @param aheadMillis the milliseconds by which the remote timestamp is ahead of the wall clock, or
 *     0
 * @param boundMillis the tolerated skew in milliseconds
 */
public record ClockObservation(HybridLogicalClock clock, long aheadMillis, long boundMillis) {
  /**
   * Rejects negative durations.
   *
   * @throws IllegalArgumentException if a duration is negative
   */
  public ClockObservation {
    if (aheadMillis < 0 || boundMillis < 0) {
      throw new IllegalArgumentException(
          "aheadMillis and boundMillis must not be negative, but were "
              + aheadMillis
              + " and "
              + boundMillis);
    }
  }

  /** Returns whether the remote time is further ahead than the bound. */
  public boolean isBeyondBound() {
    return aheadMillis > boundMillis;
  }

  /** Returns the milliseconds by which the remote time exceeds the bound, or 0. */
  public long excessMillis() {
    return Math.max(0, aheadMillis - boundMillis);
  }
}
