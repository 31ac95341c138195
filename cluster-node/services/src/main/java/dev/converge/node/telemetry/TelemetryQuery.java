package dev.converge.node.telemetry;

import dev.converge.telemetry.Reading;

/**
 * A selection among the readings of a device.
 *
 * @param from the earliest timestamp, in milliseconds since 1970
 * @param to the first timestamp that is too late
 * @param type the type of readings; empty for all
 * @param limit the most readings
 */
public record TelemetryQuery(String device, long from, long to, String type, long limit) {
  boolean matches(Reading reading) {
    return overlaps(reading.timestamp(), reading.timestamp())
        && (type.isEmpty() || type.equals(reading.type()));
  }

  boolean overlaps(long earliest, long latest) {
    return latest >= from && earliest < to;
  }
}
