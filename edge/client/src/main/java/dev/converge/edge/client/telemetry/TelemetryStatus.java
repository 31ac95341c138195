package dev.converge.edge.client.telemetry;

import org.jspecify.annotations.Nullable;

/**
 * The progress of a device's telemetry.
 *
 * @param lastSequence the number of the newest entry; 0 for none
 * @param deliveredSequence the number up to which nothing is left to send
 * @param bytes the room that segments take
 * @param damagedFiles how many files have been set aside as {@code *.damaged}
 * @param unknownFields how many fields were appended since the start that their schemas lack
 * @param problem why segments are held up; or null
 */
public record TelemetryStatus(
    long lastSequence,
    long deliveredSequence,
    long bytes,
    int damagedFiles,
    long unknownFields,
    @Nullable String problem) {
  /** Returns the number of entries that are still to be delivered. */
  public long pending() {
    return lastSequence - deliveredSequence;
  }
}
