package dev.converge.node.config;

import dev.converge.node.config.internal.Section;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Optional;

/**
 * The storage tiers for device telemetry. Immutable.
 *
 * @param hot the maximum age at which segments are copied from the journal to cold files
 * @param cold the directory for cold files; empty for {@code telemetry} in the data directory
 * @param forget how long readings are retained after they arrive; zero to keep them forever
 */
public record TelemetryConfig(Duration hot, Optional<Path> cold, Duration forget) {
  /** The defaults of {@code reference-converge.conf}. */
  public static final TelemetryConfig DEFAULT =
      new TelemetryConfig(Duration.ofDays(7), Optional.empty(), Duration.ZERO);

  private static final Duration LONGEST = Duration.ofDays(36_500);

  /** Rejects negative durations. */
  public TelemetryConfig {
    if (hot.isNegative() || forget.isNegative()) {
      throw new IllegalArgumentException("hot and forget must not be negative");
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
