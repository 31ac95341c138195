package dev.converge.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.entity.internal.telemetry.Segment;
import java.util.UUID;

/** An event of a telemetry entity. */
public sealed interface TelemetryEvent {
  /** A segment was appended. */
  record Appended(@InternalApi Segment segment) implements TelemetryEvent {}

  /** The additions of an id that are listed in {@code tags} were removed. */
  record Removed(UUID id, JsonNode tags) implements TelemetryEvent {}
}
