package dev.converge.telemetry;

import com.fasterxml.jackson.databind.JsonNode;
import java.util.UUID;

/** An event of a telemetry entity. */
public sealed interface TelemetryEvent {
  /** The arrival of a segment. */
  record Appended(Segment segment) implements TelemetryEvent {}

  /** The removal of the additions of an id that {@code tags} names. */
  record Removed(UUID id, JsonNode tags) implements TelemetryEvent {}
}
