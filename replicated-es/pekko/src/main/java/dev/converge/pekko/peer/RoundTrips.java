package dev.converge.pekko.peer;

import dev.converge.pekko.threads.Backoff;

/**
 * The acknowledgement timeout: RFC 6298, <em>Computing TCP's Retransmission Timer</em>, with Karn's
 * rule that only rows sent once are measured. Single-threaded. Milliseconds.
 */
final class RoundTrips {
  /** The initial timeout, as a multiple of the minimum. */
  private static final int UNKNOWN = 4;

  private final long least;
  private final long most;
  private double smoothed = -1;
  private double variation;
  private int doublings;

  RoundTrips(long least, long most) {
    this.least = least;
    this.most = most;
  }

  /** Adds a sample: the time from a first transmission to its acknowledgement. */
  void measured(long millis) {
    if (smoothed < 0) {
      smoothed = millis;
      variation = millis / 2.0;
    } else {
      variation = 0.75 * variation + 0.25 * Math.abs(smoothed - millis);
      smoothed = 0.875 * smoothed + 0.125 * millis;
    }
  }

  /** Resets the back-off after an acknowledgement. */
  void progressed() {
    doublings = 0;
  }

  /** Doubles the timeout after it expired. */
  void timedOut() {
    doublings = Math.min(doublings + 1, 16);
  }

  /** Returns the current timeout. */
  long limit() {
    // As long as nothing is known, patience: what is sent twice is not measured.
    long base = smoothed < 0 ? UNKNOWN * least : (long) (smoothed + 4 * variation);
    return new Backoff(Math.max(least, base), most).pause(doublings);
  }

  /** Returns the smoothed time; -1 if nothing was measured. */
  long smoothed() {
    return smoothed < 0 ? -1 : Math.round(smoothed);
  }
}
