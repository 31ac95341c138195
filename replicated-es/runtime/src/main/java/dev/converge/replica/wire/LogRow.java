package dev.converge.replica.wire;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;

/**
 * One row of a replica's log, as it is sent, stored and read.
 *
 * @param origin the replica that wrote it
 * @param lsn its position in that log, contiguous from 1
 * @param after {origin → LSN} of other logs that the origin had when it committed this row. A node
 *     stores these rows before this one
 * @param entry its contents
 * @param position its position in this node's journal, in commit order; 0 until it is stored. It is
 *     not sent
 */
public record LogRow(
    ReplicaId origin, long lsn, VersionVector after, LogEntry entry, long position) {
  /**
   * Rejects a negative log number or position.
   *
   * @throws IllegalArgumentException if one is out of range
   */
  public LogRow {
    if (lsn < 0 || position < 0) {
      throw new IllegalArgumentException(
          "a row's log sequence number and position must not be negative: "
              + lsn
              + ", "
              + position);
    }
  }

  /** Returns the row at its place in this node's journal. */
  public LogRow at(long place) {
    return new LogRow(origin, lsn, after, entry, place);
  }
}
