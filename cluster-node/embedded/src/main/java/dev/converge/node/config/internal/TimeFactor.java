package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import java.time.Duration;

/**
 * How many times shorter a test makes a node's times. {@code converge-test.time-factor} divides all
 * of them. {@code converge-test.interval-factor} takes its place for the intervals of polling and
 * gossip, which are safe to shorten on a busy machine, because being late only delays their work.
 * Both are outside {@code converge}, since they are not settings for operators.
 *
 * @param timeouts divides a region's leases, failure detection and downing, and the wait of an
 *     empty node for its peers
 * @param intervals divides a region's intervals of polling and gossip
 */
public record TimeFactor(int timeouts, int intervals) {
  /** Real time. */
  public static final TimeFactor NONE = new TimeFactor(1, 1);

  /**
   * Checks the ranges.
   *
   * @throws IllegalArgumentException if a factor is not positive
   */
  public TimeFactor {
    if (timeouts < 1 || intervals < 1) {
      throw new IllegalArgumentException("the factors in converge-test must be at least 1");
    }
  }

  /** Reads the factors from a node's entire configuration. */
  public static TimeFactor from(Config raw) {
    int all = read(raw, "converge-test.time-factor", 1);
    return new TimeFactor(all, read(raw, "converge-test.interval-factor", all));
  }

  private static int read(Config raw, String path, int otherwise) {
    return raw.hasPath(path) ? raw.getInt(path) : otherwise;
  }

  /** Shortens a time after which something counts as lost or failed. */
  public Duration timeout(Duration standard) {
    return standard.dividedBy(timeouts);
  }

  /** Shortens the pause between two rounds of periodic work. */
  public Duration interval(Duration standard) {
    return standard.dividedBy(intervals);
  }
}
