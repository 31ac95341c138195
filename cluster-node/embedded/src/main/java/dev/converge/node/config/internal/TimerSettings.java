package dev.converge.node.config.internal;

import java.time.Duration;

/**
 * The settings under {@code converge.timers}.
 *
 * @param maxRate the most timers that a node attempts per second
 * @param takeoverDelay how long a node waits for each node that comes before it
 */
public record TimerSettings(int maxRate, Duration takeoverDelay) {
  static TimerSettings read(Section section) {
    int rate = section.number("max-rate", 1, 10_000, "must be an integer from 1 to 10000");
    Duration delay =
        section.duration(
            "takeover-delay",
            Duration.ofMillis(100),
            Duration.ofMinutes(5),
            "must be a duration from 100ms to 5m");
    section.finish();
    return new TimerSettings(rate, delay);
  }
}
