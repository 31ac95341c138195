package dev.converge.node.config.internal;

import java.time.Duration;
import java.util.Optional;

/**
 * The settings under {@code converge.replicas}. A duration of zero means off.
 *
 * @param retireAfter the silence after which a member is retired
 * @param suspension the silence after which a member is suspended; empty if it is not set
 * @param releaseAfter the silence after which a suspended member is released
 * @param maxClockLead how far the clock may be ahead
 */
public record RetirementSettings(
    Duration retireAfter,
    Optional<Duration> suspension,
    Duration releaseAfter,
    Duration maxClockLead) {
  private static final String RETIRE = "retire-after";
  private static final String SUSPEND = "suspend-after";
  private static final String RELEASE = "release-after";
  private static final String LEAD = "max-clock-lead";

  private static final String OFF = "off";

  /** Below this, a reconnection or a long garbage collection would retire a healthy node. */
  private static final Duration LEAST = Duration.ofSeconds(10);

  /** Two heartbeat intervals. A member that is only silent gets five seconds all the same. */
  private static final Duration LEAST_TO_SUSPEND = Duration.ofSeconds(2);

  private static final Duration NODE_SILENCE = Duration.ofSeconds(2);

  /** Longer than the failover of a worker and of its database. */
  private static final Duration REGION_SILENCE = Duration.ofMinutes(1);

  /** Returns the silence after which a member is suspended. */
  public Duration suspendAfter() {
    return suspension.orElse(Duration.ZERO);
  }

  /**
   * Adds the default of {@code suspend-after}, for a node that can return from a suspension by
   * itself.
   */
  public RetirementSettings withSuspension(boolean isWorker) {
    Duration silence = suspension.orElse(isWorker ? REGION_SILENCE : NODE_SILENCE);
    return new RetirementSettings(retireAfter, Optional.of(silence), releaseAfter, maxClockLead);
  }

  static RetirementSettings read(Section section) {
    RetirementSettings settings =
        new RetirementSettings(
            read(section, RETIRE),
            section.has(SUSPEND) ? Optional.of(read(section, SUSPEND)) : Optional.empty(),
            read(section, RELEASE),
            read(section, LEAD));
    if (!settings.retireAfter.isZero()
        && settings.retireAfter.compareTo(settings.suspendAfter()) < 0) {
      section.warning(
          RETIRE,
          "is below suspend-after, so a silent member is retired instead of being suspended; raise it");
    }
    return settings;
  }

  private static Duration read(Section section, String key) {
    Duration least = key.equals(SUSPEND) ? LEAST_TO_SUSPEND : LEAST;
    String description = "must be off, or a duration from %ss to 365d".formatted(least.toSeconds());
    boolean isOff = section.text(key, _ -> true, description, OFF).equals(OFF);
    return isOff ? Duration.ZERO : section.duration(key, least, Duration.ofDays(365), description);
  }
}
