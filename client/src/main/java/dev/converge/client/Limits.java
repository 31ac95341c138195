package dev.converge.client;

import java.time.Duration;

/**
 * The client's time limits.
 *
 * @param call with all its attempts
 * @param attempt the first one of a call; each further one has twice the time of the last
 * @param silence of a subscription's node
 */
record Limits(Duration call, Duration attempt, Duration silence) {
  static final Limits DEFAULT =
      new Limits(Duration.ofSeconds(30), Duration.ofSeconds(3), Duration.ofSeconds(25));

  /** Returns the time limit of an attempt after {@code lost} unanswered ones. */
  Duration attempt(int lost) {
    return attempt.multipliedBy(1L << Math.min(lost, 8));
  }

  Limits withCall(Duration limit) {
    return new Limits(limit, attempt, silence);
  }

  Limits withAttempt(Duration limit) {
    return new Limits(call, limit, silence);
  }

  Limits withSilence(Duration limit) {
    return new Limits(call, attempt, limit);
  }
}
