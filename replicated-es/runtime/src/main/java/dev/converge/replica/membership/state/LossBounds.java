package dev.converge.replica.membership.state;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import java.util.HashMap;
import java.util.Map;

/**
 * An upper bound, for each log, on the rows that a power loss can have removed here. A fenced log
 * had no more rows stored, and so none confirmed, than when its fence was flushed. A row that
 * depends on one that was never stored here was not stored either. Without this bound, a replica
 * would wait for rows that it may not store, while the log cannot be reopened without that replica.
 * Mutable, single-threaded.
 */
final class LossBounds {
  /** {origin → LSN} after which no row can have been stored here. */
  private final Map<ReplicaId, Long> ends = new HashMap<>();

  /**
   * Records that a log is closed at {@code end}.
   *
   * @param end the last row of it that can have been here
   */
  void closed(ReplicaId origin, long end) {
    ends.merge(origin, end, Math::min);
  }

  /** Forgets the end of a log that continues. */
  void reopened(ReplicaId origin) {
    ends.remove(origin);
  }

  /**
   * Records that a row cannot be stored until its dependencies arrive.
   *
   * @return whether this proves that neither the row nor later rows of its log were stored here
   */
  boolean waits(ReplicaId origin, long lsn, VersionVector after) {
    for (Map.Entry<ReplicaId, Long> end : ends.entrySet()) {
      if (after.get(end.getKey()) > end.getValue() && isNew(origin, lsn)) {
        ends.put(origin, lsn - 1);
        return true;
      }
    }
    return false;
  }

  private boolean isNew(ReplicaId origin, long lsn) {
    Long end = ends.get(origin);
    return end == null || lsn <= end;
  }

  /** Returns the part of {@code rows} that can have been stored here. O(origins). */
  VersionVector among(VersionVector rows) {
    if (ends.isEmpty()) {
      return rows;
    }
    VersionVector[] among = {VersionVector.empty()};
    rows.forEach((origin, lsn) -> {
      long end = Math.min(lsn, ends.getOrDefault(origin, Long.MAX_VALUE));
      if (end > 0) {
        among[0] = among[0].with(origin, end);
      }
    });
    return among[0];
  }
}
