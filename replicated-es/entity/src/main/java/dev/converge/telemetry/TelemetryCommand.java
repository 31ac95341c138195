package dev.converge.telemetry;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.telemetry.Segment;
import java.util.UUID;

/** A command to a telemetry entity. */
public sealed interface TelemetryCommand {
  /** Appends the readings of a segment, skipping duplicates. */
  record Append(@InternalApi Segment segment) implements TelemetryCommand {}

  /** Removes an id from the set, cancelling the additions that the author has seen. */
  record Remove(UUID id) implements TelemetryCommand {}
}
