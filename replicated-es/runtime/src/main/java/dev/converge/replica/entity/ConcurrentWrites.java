package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.replica.wire.LogRow;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;

/**
 * Finds the events that may follow one that their author had not seen, without loading the entity.
 * Only such an arrival can set an event aside. It counts the events of recently written entities.
 * For the others, it suspects every writer that had not received all their rows. Not thread-safe.
 */
final class ConcurrentWrites {
  /**
   * What an entity has.
   *
   * @param rows covers the rows that its next writer must have received
   * @param events a lower bound of the number of its events
   */
  private record Known(VersionVector rows, long events) {}

  private final int capacity;

  /** Least recently written first. */
  private final Map<String, Known> recent = new LinkedHashMap<>();

  /** Covers the rows of all entities that are not in {@link #recent}. */
  private VersionVector forgotten;

  ConcurrentWrites(VersionVector stored, int capacity) {
    this.forgotten = stored;
    this.capacity = capacity;
  }

  /**
   * Records the next committed event of an entity, and returns whether it may be concurrent.
   *
   * @param seen the number of events in its context
   */
  boolean add(String key, LogRow row, long seen, Lineage lineage) {
    Known earlier = Objects.requireNonNullElse(recent.remove(key), new Known(forgotten, 0));
    VersionVector own = VersionVector.empty().with(row.origin(), row.lsn());
    VersionVector held = row.after().merge(own);
    boolean isSuspect =
        seen < earlier.events()
            || !(held.covers(earlier.rows()) || lineage.expand(held).covers(earlier.rows()));
    recent.put(
        key,
        new Known(
            isSuspect ? earlier.rows().merge(own) : own, Math.max(earlier.events(), seen) + 1));
    if (recent.size() > capacity) {
      Iterator<Known> oldest = recent.values().iterator();
      forgotten = forgotten.merge(oldest.next().rows());
      oldest.remove();
    }
    return isSuspect;
  }
}
