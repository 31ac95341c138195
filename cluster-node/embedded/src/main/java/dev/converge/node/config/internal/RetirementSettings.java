package dev.converge.node.config.internal;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import java.time.Duration;
import java.util.Map;
import java.util.function.Function;

/** Reads {@code converge.replicas}. */
public final class RetirementSettings {
  private static final String SECTION = "converge.replicas";
  private static final String RETIRE = "retire-after";
  private static final String SUSPEND = "suspend-after";
  private static final String RELEASE = "release-after";
  private static final String LEAD = "max-clock-lead";
  private static final Duration DEFAULT_LEAD = Duration.ofMinutes(30);
  private static final String OFF = "off";

  /** Below this, a reconnection or a long garbage collection would retire a healthy node. */
  private static final Duration LEAST = Duration.ofSeconds(10);

  /** Two heartbeat intervals. A member that is only silent gets five seconds all the same. */
  private static final Duration LEAST_TO_SUSPEND = Duration.ofSeconds(2);

  private static final String NODE_SILENCE = "2s";

  /** Longer than the failover of a worker and of its database. */
  private static final String REGION_SILENCE = "1m";

  private RetirementSettings() {}

  /**
   * Returns the silence after which a member is retired; zero for never.
   *
   * @throws IllegalArgumentException if the value is invalid
   */
  public static Duration retireAfter(Config raw) {
    return silence(raw, RETIRE);
  }

  /** Works like {@link #retireAfter} for the silence after which a member is suspended. */
  public static Duration suspendAfter(Config raw) {
    return silence(raw, SUSPEND);
  }

  /** Works like {@link #retireAfter} for the silence after which a suspended member is released. */
  public static Duration releaseAfter(Config raw) {
    return silence(raw, RELEASE);
  }

  /** Works like {@link #retireAfter} for how far the clock may be ahead; zero for no limit. */
  public static Duration maxClockLead(Config raw) {
    return value(raw, LEAD, DEFAULT_LEAD, section -> read(section, LEAD));
  }

  /**
   * Adds the default of {@code suspend-after} to the settings of a node that can return from a
   * suspension by itself.
   */
  public static Config withSuspension(Config raw, boolean isWorker) {
    return raw.withFallback(
        ConfigFactory.parseMap(
            Map.of(SECTION + "." + SUSPEND, isWorker ? REGION_SILENCE : NODE_SILENCE)));
  }

  /**
   * Reads all values.
   *
   * @throws IllegalArgumentException if one is invalid
   */
  public static void check(Config raw) {
    retireAfter(raw);
    suspendAfter(raw);
    releaseAfter(raw);
    maxClockLead(raw);
  }

  private static Duration silence(Config raw, String key) {
    return value(raw, key, Duration.ZERO, section -> read(section, key));
  }

  private static <T> T value(Config raw, String key, T absent, Function<Section, T> read) {
    return raw.hasPath(SECTION + "." + key) ? Section.read(raw, "replicas", absent, read) : absent;
  }

  /** Checks the section. */
  public static void read(Section section) {
    Duration retire = read(section, RETIRE);
    Duration suspend = section.has(SUSPEND) ? read(section, SUSPEND) : Duration.ZERO;
    if (!retire.isZero() && retire.compareTo(suspend) < 0) {
      section.warning(
          RETIRE,
          "is below suspend-after, so a silent member is retired instead of being suspended; raise it");
    }
    read(section, RELEASE);
    read(section, LEAD);
    section.removed("require-membership", "a node with peers always waits until it is a member");
    section.finish();
  }

  private static Duration read(Section section, String key) {
    Duration least = key.equals(SUSPEND) ? LEAST_TO_SUSPEND : LEAST;
    String description = "must be off, or a duration from %ss to 365d".formatted(least.toSeconds());
    boolean isOff = section.text(key, _ -> true, description, OFF).equals(OFF);
    return isOff ? Duration.ZERO : section.duration(key, least, Duration.ofDays(365), description);
  }
}
