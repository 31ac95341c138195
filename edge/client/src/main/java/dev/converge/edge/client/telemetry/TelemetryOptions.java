package dev.converge.edge.client.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.json.BadInputException;
import dev.converge.node.json.Fields;
import dev.converge.node.json.Json;
import dev.converge.telemetry.ReadingSchemas;
import dev.converge.telemetry.Segment;
import java.io.File;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.file.Files;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.LongSupplier;

/**
 * The settings of a device's telemetry log.
 *
 * @param segmentAge how long a reading waits for its segment to fill
 * @param snapshotInterval the time between snapshots, which bounds the work of a start
 * @param retention how long segments stay, once delivered, counted from their sealing
 * @param maxBytes the room for segments; delivered ones leave early to stay within it
 * @param schemas the types of readings
 * @param wallMillis the device's clock
 * @param steadyMillis a clock that nobody sets
 */
public record TelemetryOptions(
    Duration segmentAge,
    Duration snapshotInterval,
    Duration retention,
    long maxBytes,
    ReadingSchemas schemas,
    LongSupplier wallMillis,
    LongSupplier steadyMillis) {
  /** 60 seconds, 5 minutes, 30 days, 256 MiB, and the clocks of the platform. */
  public static final TelemetryOptions DEFAULT =
      new TelemetryOptions(
          Duration.ofSeconds(60),
          Duration.ofMinutes(5),
          Duration.ofDays(30),
          256L << 20,
          ReadingSchemas.NONE,
          System::currentTimeMillis,
          () -> TimeUnit.NANOSECONDS.toMillis(System.nanoTime()));

  /** Checks the ranges. */
  public TelemetryOptions {
    if (segmentAge.toMillis() < 1 || snapshotInterval.toMillis() < 1 || retention.toMillis() < 0) {
      throw new IllegalArgumentException(
          "segmentAge and snapshotInterval are at least 1 ms, and retention is not negative");
    }
    if (maxBytes < Segment.MAX_BYTES) {
      throw new IllegalArgumentException("maxBytes is at least " + Segment.MAX_BYTES);
    }
  }

  /**
   * Reads the section {@code telemetry} of a device's configuration file.
   *
   * @throws IllegalArgumentException if the file cannot be read or has a mistake, saying which
   */
  public static TelemetryOptions read(File file) {
    try {
      JsonNode section = Json.read(Files.readAllBytes(file.toPath())).get("telemetry");
      Fields fields = Fields.of("'telemetry'", section == null ? Json.object() : section);
      TelemetryOptions options =
          DEFAULT
              .segmentAge(
                  Duration.ofMillis(number(fields, "segmentAgeMs", DEFAULT.segmentAge.toMillis())))
              .snapshotInterval(
                  Duration.ofMillis(
                      number(fields, "snapshotIntervalMs", DEFAULT.snapshotInterval.toMillis())))
              .retention(
                  Duration.ofDays(number(fields, "retentionDays", DEFAULT.retention.toDays())),
                  number(fields, "maxBytes", DEFAULT.maxBytes));
      fields.end();
      return options;
    } catch (IOException | BadInputException | IllegalArgumentException | ArithmeticException e) {
      throw new IllegalArgumentException("cannot read " + file + ": " + e.getMessage(), e);
    }
  }

  private static long number(Fields fields, String name, long ifAbsent) {
    return fields.has(name)
        ? fields.notNegative(name).min(BigInteger.valueOf(Long.MAX_VALUE)).longValue()
        : ifAbsent;
  }

  /** Sets how long a reading waits for its segment to fill. */
  public TelemetryOptions segmentAge(Duration age) {
    return with(next -> next.segmentAge = age);
  }

  /** Sets the time between snapshots. */
  public TelemetryOptions snapshotInterval(Duration interval) {
    return with(next -> next.snapshotInterval = interval);
  }

  /** Sets how long delivered segments stay, and the room for all segments. */
  public TelemetryOptions retention(Duration age, long bytes) {
    return with(
        next -> {
          next.retention = age;
          next.maxBytes = bytes;
        });
  }

  /** Sets the types of readings. */
  public TelemetryOptions schemas(ReadingSchemas types) {
    return with(next -> next.schemas = types);
  }

  /**
   * Sets the clocks. A device that sleeps needs a steady clock that runs meanwhile; the default is
   * that of its {@link dev.converge.edge.client.Platform}.
   */
  public TelemetryOptions clocks(LongSupplier wall, LongSupplier steady) {
    return with(
        next -> {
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
