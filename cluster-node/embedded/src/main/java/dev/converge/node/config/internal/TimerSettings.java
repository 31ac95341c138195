package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import java.time.Duration;
import java.util.Map;

/**
 * The settings under {@code converge.timers}.
 *
 * @param maxRate the most timers that a node attempts per second
 * @param takeoverDelay how long a node waits for each node that comes before it
 */
public record TimerSettings(int maxRate, Duration takeoverDelay) {
  private static final String PATH = "converge.timers";

  /** As in the reference file, which an embedded node does not parse. */
  private static final Map<String, Object> DEFAULTS =
      Map.of(PATH + ".max-rate", 500, PATH + ".takeover-delay", "3s");

  /**
   * Returns the timer settings of a node.
   *
   * @throws IllegalArgumentException if a value is invalid
   */
  public static TimerSettings from(Config raw) {
    return Section.readWithDefaults(raw, "timers", DEFAULTS, TimerSettings::read);
  }

  public static TimerSettings read(Section section) {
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
