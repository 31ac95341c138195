package dev.converge.replica.entity.memory;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The stored events of an entity that wait for a new fold of its journal, because they need what
 * has left memory, came faster than the entity takes them, or follow such an event.
 * Single-threaded; O(replicas) in memory.
 */
public final class DeferredEvents {
  private final ParkedEvents events = new ParkedEvents();
  private final List<RefoldNeed> wants = new ArrayList<>(0);

  /** The LSN of each origin's first event. */
  private final Map<ReplicaId, Long> firstLsns = new TreeMap<>();

  /**
   * Defers an event.
   *
   * @param wanted what it needs; null if it only {@linkplain #isBefore follows} a deferred one
   */
  void add(Schema.Read<?> read, @Nullable RefoldNeed wanted) {
    add(read.record().dot(), read.record().time(), read.row());
    if (wanted != null) {
      wants.add(wanted);
    }
  }

  /** Defers an event that is no earlier than a time and a row. */
  void add(Dot dot, HybridTimestamp time, LoggedEvent row) {
    events.add(dot, time, row.position());
    firstLsns.putIfAbsent(dot.replica(), row.lsn());
  }

  boolean isEmpty() {
    return events.isEmpty();
  }

  /** Returns whether an event depends on a deferred one. */
  boolean isBefore(EventRecord event) {
    return events.isBefore(event);
  }

  /** Returns whether an event of this origin is deferred, and so all its later ones. */
  boolean hasOf(ReplicaId origin) {
    return events.hasOf(origin);
  }

  /** Returns what the new fold must provide. */
  public List<RefoldNeed> wants() {
    return wants;
  }

  /** Returns whether a replica's new event may lack the deferred ones in its context. */
  public boolean allowsWrites(ReplicaId self, VersionVector ownFloor) {
    return !hasOf(self)
        && firstLsns.entrySet().stream()
            .allMatch(first -> first.getValue() > ownFloor.get(first.getKey()));
  }

  /** Caps a final time to just before the earliest deferred event. */
  HybridTimestamp heldBack(HybridTimestamp time) {
    return events.heldBack(time);
  }

  /** Returns the journal position of the first deferred event; the largest number if none. */
  public long firstPosition() {
    return events.firstPosition();
  }
}
