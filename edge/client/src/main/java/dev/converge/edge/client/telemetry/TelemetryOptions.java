package dev.converge.edge.client.telemetry;

import static dev.converge.edge.client.internal.shell.ConfigReader.amount;

import dev.converge.edge.client.internal.shell.ConfigReader;
import dev.converge.entity.internal.telemetry.Segment;
import dev.converge.node.json.Fields;
import dev.converge.telemetry.ReadingSchemas;
import java.io.File;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The settings of a device's telemetry log.
 *
 * @param segmentAge the time after which a segment is sealed for upload even if it is not full
 * @param snapshotInterval the interval between snapshots, which bounds the replay work at startup
 * @param retention how long delivered segments are retained, measured from when they were sealed
 * @param maxBytes the disk quota for segments; delivered segments are deleted early to stay within
 *     it
 * @param schemas the schemas of the reading types
 * @param wallMillis the device's wall clock
 * @param steadyMillis a monotonic clock
 */
public record TelemetryOptions(
    Duration segmentAge,
    Duration snapshotInterval,
    Duration retention,
    long maxBytes,
    ReadingSchemas schemas,
    LongSupplier wallMillis,
    LongSupplier steadyMillis) {
  /**
   * The defaults: a segment age of 60 seconds, a snapshot every 5 minutes, 30 days of retention, a
   * quota of 256 MiB, and the platform's clocks.
   */
  public static final TelemetryOptions DEFAULT =
      new TelemetryOptions(
          Duration.ofSeconds(60),
          Duration.ofMinutes(5),
          Duration.ofDays(30),
          256L << 20,
          ReadingSchemas.NONE,
          System::currentTimeMillis,
          () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

  /** Validates the settings. */
  public TelemetryOptions {
    if (segmentAge.toMillis() < 1 || snapshotInterval.toMillis() < 1 || retention.toMillis() < 0) {
      throw new IllegalArgumentException(
          "segmentAge and snapshotInterval must be at least 1 ms,"
              + " and retention must not be negative");
    }
    if (maxBytes < Segment.MAX_BYTES) {
      throw new IllegalArgumentException("maxBytes must be at least " + Segment.MAX_BYTES);
    }
  }

  /**
   * Reads the {@code telemetry} section of a device's configuration file.
   *
   * @throws IllegalArgumentException if the file cannot be read or is invalid
   */
  public static TelemetryOptions read(File file) {
    return ConfigReader.read(file, all -> of(ConfigReader.part(all, "telemetry")));
  }

  private static TelemetryOptions of(Fields section) {
    long ageMillis = amount(section, "segmentAgeMs", DEFAULT.segmentAge.toMillis());
    long intervalMillis =
        amount(section, "snapshotIntervalMs", DEFAULT.snapshotInterval.toMillis());
    long days = amount(section, "retentionDays", DEFAULT.retention.toDays());
    long bytes = amount(section, "maxBytes", DEFAULT.maxBytes);
    section.end();
    return DEFAULT
        .segmentAge(Duration.ofMillis(ageMillis))
        .snapshotInterval(Duration.ofMillis(intervalMillis))
        .retention(Duration.ofDays(days), bytes);
  }

  /** Returns a copy with the time after which a segment is sealed even if it is not full. */
  public TelemetryOptions segmentAge(Duration age) {
    return with(next -> next.segmentAge = age);
  }

  /** Returns a copy with the given interval between snapshots. */
  public TelemetryOptions snapshotInterval(Duration interval) {
    return with(next -> next.snapshotInterval = interval);
  }

  /**
   * Returns a copy with the retention period of delivered segments and the disk quota for all
   * segments.
   */
  public TelemetryOptions retention(Duration age, long bytes) {
    return with(next -> {
      next.retention = age;
      next.maxBytes = bytes;
    });
  }

  /** Returns a copy with the given schemas of reading types. */
  public TelemetryOptions schemas(ReadingSchemas types) {
    return with(next -> next.schemas = types);
  }

  /**
   * Returns a copy with the given clocks. On a device that sleeps, the monotonic clock must keep
   * running during sleep. The default is the monotonic clock of the {@link
   * dev.converge.edge.client.Platform}.
   */
  public TelemetryOptions clocks(LongSupplier wall, LongSupplier steady) {
    return with(next -> {
      next.wallMillis = wall;
      next.steadyMillis = steady;
    });
  }

  private TelemetryOptions with(Consumer<Draft> change) {
    Draft next = new Draft();
    change.accept(next);
    return new TelemetryOptions(
        next.segmentAge,
        next.snapshotInterval,
        next.retention,
        next.maxBytes,
        next.schemas,
        next.wallMillis,
        next.steadyMillis);
  }

  /** A mutable copy of these options. */
  private final class Draft {
    Duration segmentAge = segmentAge();
    Duration snapshotInterval = snapshotInterval();
    Duration retention = retention();
    long maxBytes = maxBytes();
    ReadingSchemas schemas = schemas();
    LongSupplier wallMillis = wallMillis();
    LongSupplier steadyMillis = steadyMillis();
  }
}
