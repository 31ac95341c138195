package dev.converge.telemetry;

import java.util.UUID;

/** A command to a telemetry entity. */
public sealed interface TelemetryCommand {
  /** Adds those readings of a segment that are new. */
  record Append(Segment segment) implements TelemetryCommand {}

  /** Takes an id out of the set, as far as the author has seen it added. */
  record Remove(UUID id) implements TelemetryCommand {}
}
