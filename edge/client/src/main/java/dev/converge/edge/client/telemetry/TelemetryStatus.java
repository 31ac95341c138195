package dev.converge.edge.client.telemetry;

import org.jspecify.annotations.Nullable;

/**
 * The upload progress of a device's telemetry.
 *
 * @param lastSequence the sequence number of the latest entry, or 0 if there is none
 * @param deliveredSequence the sequence number up to which nothing remains to be uploaded
 * @param bytes the disk space used by segments
 * @param damagedFiles the number of corrupt files that were renamed to {@code *.damaged}
 * @param unknownFields the number of fields appended since startup that are not in their schema
 * @param problem the reason why the upload is blocked, or null
 */
public record TelemetryStatus(
    long lastSequence,
    long deliveredSequence,
    long bytes,
    int damagedFiles,
    long unknownFields,
    @Nullable String problem) {
  /** Returns the number of entries that have not been delivered yet. */
  public long pending() {
    return lastSequence - deliveredSequence;
  }
}
