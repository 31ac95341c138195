package dev.converge.engine.internal.frontier;

import dev.converge.crdt.clock.HybridTimestamp;

/**
 * A replica's watermark: the guarantee that all its events after a log position are later than a
 * given time. It is stored durably before it is published.
 *
 * @param lsn a position in the replica's log; 0 before its first event
 * @param time a time that every event after {@code lsn} exceeds
 */
public record Promise(long lsn, HybridTimestamp time) {
  /**
   * Checks the position.
   *
   * @throws IllegalArgumentException if it is negative
   */
  public Promise {
    if (lsn < 0) {
      throw new IllegalArgumentException(
          "a log sequence number must not be negative, but was " + lsn);
    }
  }

  /**
   * Returns whether this one was given after {@code other}, of the same replica.
   *
   * @throws IllegalArgumentException if no replica can have given both
   */
  boolean isNewerThan(Promise other) {
    int byTime = time.compareTo(other.time);
    if ((byTime < 0 && lsn > other.lsn) || (byTime > 0 && lsn < other.lsn)) {
      throw new IllegalArgumentException(
          "a replica published contradictory watermarks: " + other + " and " + this);
    }
    return byTime > 0;
  }
}
