package dev.converge.client;

import java.time.Duration;

/**
 * Retry pacing: growing back-off with jitter, and a retry budget shared by all calls of a client.
 * Each answer earns one retry, so a responsive cluster is retried as often as needed and an
 * unresponsive one is left to recover. Times are from {@link System#nanoTime}. Thread-safe.
 */
final class Pace {
  private static final int MOST_SAVED = 1_000;
  private static final double PER_SECOND = 100;
  private static final double FIRST_MILLIS = 20;
  private static final double LONGEST_MILLIS = 1_000;

  private double left = MOST_SAVED;
  private long counted;

  Pace(long now) {
    this.counted = now;
  }

  /**
   * Returns the pause before the next retry.
   *
   * @param repetitions how often the request was sent again already
   * @param random from 0 to 1
   */
  static Duration pause(int repetitions, double random) {
    double longest = Math.min(LONGEST_MILLIS, FIRST_MILLIS * Math.pow(2, repetitions));
    return Duration.ofNanos((long) (longest * (0.5 + random / 2) * 1_000_000));
  }

  synchronized void answered() {
    left = Math.min(MOST_SAVED, left + 1);
  }

  /** Takes one retry from the budget; returns false if none is left. */
  synchronized boolean mayRepeat(long now) {
    left = Math.min(MOST_SAVED, left + (now - counted) / 1e9 * PER_SECOND);
    counted = now;
    if (left < 1) {
      return false;
    }
    left--;
    return true;
  }
}
