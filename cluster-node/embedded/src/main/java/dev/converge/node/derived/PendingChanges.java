package dev.converge.node.derived;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.replica.entity.StateReader.Reading;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The entities of indexed types that have changed since the last update, so that an index which
 * keeps up reads neither logs nor states from the journal. Beyond its memory limit it first keeps
 * no more states, and then forgets the entities, which the logs still name. Thread-safe; nothing
 * blocks.
 */
public final class PendingChanges {
  private static final int CHANGE_BYTES = 200;

  private final Set<String> types;
  private final long maxBytes;

  private Map<String, Change> changes = new HashMap<>();

  /** The changes of the running update, whose states may still arrive. */
  private Map<String, Change> taken = Map.of();

  private Set<String> repaired = new HashSet<>();
  private boolean isReplaced;
  private long invalidations;
  private long bytes;
  private VersionVector from = VersionVector.empty();
  private VersionVector to = VersionVector.empty();

  /** An entity with new rows. */
  public static final class Change {
    private long firstPosition;
    private long position;
    private long stateBytes;
    private volatile @Nullable Reading<?> reading;

    /** Returns the journal position of the first of those rows. */
    public long firstPosition() {
      return firstPosition;
    }

    /** Returns a state that includes those rows; null if it must be read. */
    public @Nullable Reading<?> reading() {
      return reading;
    }

    /** Supplies a state that was read during the update. */
    public void offer(Reading<?> read) {
      reading = read;
    }
  }

  /**
   * The work of one update.
   *
   * @param from the log positions after which {@code changes} is complete
   * @param to the log positions up to which it is complete
   * @param changes the entities with rows in between, by key
   * @param repaired the keys of entities that changed without a row
   * @param isReplaced whether all entities may have changed without a row
   * @param invalidations see {@link PendingChanges#invalidations()}
   */
  record Batch(
      VersionVector from,
      VersionVector to,
      Map<String, Change> changes,
      Set<String> repaired,
      boolean isReplaced,
      long invalidations) {}

  PendingChanges(Set<String> types, long maxBytes) {
    this.types = Set.copyOf(types);
    this.maxBytes = maxBytes;
  }

  /** Skips rows that were stored without being reported. */
  synchronized void skipTo(VersionVector held) {
    from = from.merge(held);
    to = to.merge(held);
  }

  synchronized void committed(List<LogRow> rows) {
    for (LogRow row : rows) {
      long last = to.get(row.origin());
      if (row.lsn() > last + 1) {
        from = from.with(row.origin(), row.lsn() - 1);
      }
      if (row.lsn() > last) {
        to = to.with(row.origin(), row.lsn());
      }
      if (row.entry() instanceof LogEntry.Event event && types.contains(Keys.typeOf(event.key()))) {
        changed(event.key(), row.position());
      }
    }
    if (changes.size() > maxBytes / CHANGE_BYTES) {
      changes = new HashMap<>();
      bytes = 0;
      from = to;
    }
  }

  private void changed(String key, long position) {
    Change change = changes.get(key);
    if (change == null) {
      change = new Change();
      change.firstPosition = position;
      changes.put(key, change);
      bytes += CHANGE_BYTES;
    }
    change.position = position;
    change.reading = null;
    bytes -= change.stateBytes;
    change.stateBytes = 0;
  }

  /** Keeps a state if it includes the entity's last reported row, and there is room. */
  synchronized void stored(String key, Reading<?> reading, long position, long stateBytes) {
    boolean hasRoom = bytes + stateBytes <= maxBytes;
    Change change = changes.getOrDefault(key, taken.get(key));
    if (change != null && hasRoom && change.reading == null && position >= change.position) {
      change.reading = reading;
      change.stateBytes = stateBytes;
      bytes += stateBytes;
    }
  }

  synchronized void repaired(String key) {
    if (types.contains(Keys.typeOf(key))) {
      repaired.add(key);
      invalidations++;
    }
  }

  synchronized void replaced(VersionVector held) {
    skipTo(held);
    isReplaced = true;
    invalidations++;
  }

  /** Returns how often states have changed without a row. */
  synchronized long invalidations() {
    return invalidations;
  }

  /** Returns whether an update should start now, before states no longer fit. */
  synchronized boolean isNearlyFull() {
    return bytes > maxBytes / 4 * 3;
  }

  /** Starts an update; call {@link #release} at its end. */
  synchronized Batch take() {
    Batch batch = new Batch(from, to, changes, repaired, isReplaced, invalidations);
    taken = changes;
    changes = new HashMap<>();
    repaired = new HashSet<>();
    isReplaced = false;
    bytes = 0;
    from = to;
    return batch;
  }

  synchronized void release() {
    taken = Map.of();
  }
}
