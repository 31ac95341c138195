package dev.converge.node.config;

import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The tiers in which a node keeps devices' readings. Immutable.
 *
 * @param hot after how long, at the latest, segments are copied from the journal to files
 * @param cold the folder of those files; empty for {@code telemetry} in the data folder
 * @param forget how long after their arrival readings are dropped; zero for never
 */
public record TelemetryConfig(Duration hot, Optional<Path> cold, Duration forget) {
  /** The values of {@code reference-converge.conf}. */
  public static final TelemetryConfig DEFAULT =
      new TelemetryConfig(Duration.ofDays(7), Optional.empty(), Duration.ZERO);

  private static final Duration LONGEST = Duration.ofDays(36_500);

  /** Rejects negative times. */
  public TelemetryConfig {
    if (hot.isNegative() || forget.isNegative()) {
      throw new IllegalArgumentException("hot and forget are not negative");
    }
  }

  static TelemetryConfig of(Section section) {
    TelemetryConfig config =
        new TelemetryConfig(
            section.duration("hot", Duration.ZERO, LONGEST, "must be a duration such as 7d"),
            section.has("cold") ? Optional.of(section.folder("cold")) : Optional.empty(),
            section.lifetime(
                "forget",
                Duration.ZERO,
                Duration.ofDays(1),
                LONGEST,
                "must be a duration such as 400d; 0s for never"));
    section.finish();
    return config;
  }
}
