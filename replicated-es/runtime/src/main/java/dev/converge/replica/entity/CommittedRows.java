package dev.converge.replica.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The committed rows that a live entity has not taken yet. If it falls behind, the rows of other
 * replicas are dropped: they are in the journal, which it then folds in the background.
 * Thread-safe.
 */
final class CommittedRows {
  /** The most rows that may wait. */
  static final int CAPACITY = 20_000;

  private List<LoggedEvent> rows = List.of();
  private Map<ReplicaId, LoggedEvent> firstDropped = Map.of();
  private long lastDropped;
  private long lastAdded;
  private volatile int count;
  private volatile boolean ownLost;

  /**
   * What has arrived since the last call.
   *
   * @param firstDropped the first dropped row of each replica
   * @param lastDropped the position of the last dropped row
   */
  record Taken(List<LoggedEvent> rows, Collection<LoggedEvent> firstDropped, long lastDropped) {
    static final Taken NOTHING = new Taken(List.of(), List.of(), 0);
  }

  synchronized void add(LoggedEvent row, ReplicaId self) {
    lastAdded = Math.max(lastAdded, row.position());
    if (ownLost) {
      return;
    }
    if (rows.size() >= CAPACITY) {
      dropOthers(self);
    }
    rows = rows.isEmpty() ? new ArrayList<>(2) : rows;
    rows.add(row);
    count = rows.size();
  }

  private void dropOthers(ReplicaId self) {
    List<LoggedEvent> own = new ArrayList<>();
    firstDropped = new HashMap<>(firstDropped);
    for (LoggedEvent row : rows) {
      ReplicaId origin = row.origin();
      if (origin == null || origin.equals(self)) {
        own.add(row);
      } else {
        firstDropped.putIfAbsent(origin, row);
        lastDropped = row.position();
      }
    }
    ownLost = own.size() > CAPACITY / 2;
    rows = ownLost ? List.of() : own;
  }

  /** Takes everything; nothing if {@linkplain #areOwnLost own rows are lost}. */
  Taken take() {
    if (count == 0) {
      return Taken.NOTHING;
    }
    synchronized (this) {
      if (ownLost) {
        return Taken.NOTHING;
      }
      Taken taken = new Taken(rows, firstDropped.values(), lastDropped);
      clear();
      return taken;
    }
  }

  /** Forgets everything so far; the caller then reads the journal up to the returned position. */
  synchronized long clear() {
    rows = List.of();
    firstDropped = Map.of();
    lastDropped = 0;
    count = 0;
    ownLost = false;
    return lastAdded;
  }

  /** Returns whether own rows were dropped too, so that the entity must be loaded again. */
  boolean areOwnLost() {
    return ownLost;
  }

  /** Returns the number of waiting rows, which is not 0 after rows were dropped. */
  int count() {
    return count;
  }
}
