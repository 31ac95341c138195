package dev.converge.replica.replay;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;

/**
 * One event of an exported history.
 *
 * @param origin the replica whose log contains the event
 * @param lsn the log sequence number, starting at 1; 0 if unknown
 * @param event the event, with its payload still encoded
 */
public record HistoryRow(ReplicaId origin, long lsn, EventRecord event) {
  /**
   * Checks that the log sequence number is not negative.
   *
   * @throws IllegalArgumentException if it is negative
   */
  public HistoryRow {
    if (lsn < 0) {
      throw new IllegalArgumentException(
          "a log sequence number must be at least 1, or 0 if unknown, but was " + lsn);
    }
  }
}
