package dev.converge.replica.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Finds the entities whose conflicts may have changed, among the types that escalate conflicts or
 * can set events aside. It examines rows as they are committed, and reads those that it has missed
 * from the logs. If these are too many or compacted, as after a join or a restore, it lists all
 * entities instead. Its {@link Progress} is stored, so a crash loses nothing. Thread-safe, but only
 * one thread at a time may {@link #catchUp}.
 */
final class ConflictScan {
  private static final int RECENT_ENTITIES = 5_000;
  private static final int PAGE = 500;
  private static final long PAGE_BYTES = 1L << 20;
  private static final int PAGES_AT_ONCE = 20;

  /** A longer gap is likely to name each entity many times. */
  private static final long MAX_GAP = 100_000;

  /**
   * What remains to be checked.
   *
   * @param scanned the rows beyond these positions
   * @param pending these entities
   * @param sweeps for each of these types, the entities after a key
   * @param types all entities of a custom type that does not escalate, unless it is named here
   */
  record Progress(
      VersionVector scanned,
      List<String> pending,
      Map<String, String> sweeps,
      List<String> types) {}

  private final EntityRuntime runtime;
  private final Predicate<String> isListed;
  private final Set<String> escalating = new HashSet<>();

  /** The custom types that do not escalate. */
  private final List<String> others = new ArrayList<>();

  // Guarded by this.

  /** The custom types, except for those that turned out to commute. */
  private final Set<String> settingAside = new HashSet<>();

  private ConcurrentWrites writes;
  private final ScanPosition position;
  private final ConflictCheckQueue queue = new ConflictCheckQueue();
  private final Map<String, String> sweeps = new TreeMap<>();

  /** The queued entities that are overdue: they were found late, or their check has failed. */
  private final Set<String> overdue = new HashSet<>();

  /** The rows at the last pass. Newer ones may still be on their way to {@link #committed}. */
  private VersionVector due;

  ConflictScan(EntityRuntime runtime, Progress stored, Predicate<String> isListed) {
    this.runtime = runtime;
    this.isListed = isListed;
    this.due = runtime.log().held();
    this.writes = new ConcurrentWrites(due, RECENT_ENTITIES);
    this.position = new ScanPosition(stored.scanned().meet(due));
    for (EntityType<?, ?, ?> type : runtime.types().values()) {
      boolean isCustom = !type.options().isBuiltIn();
      if (isCustom) {
        settingAside.add(type.name());
      }
      if (type.escalates()) {
        escalating.add(type.name());
      } else if (isCustom) {
        others.add(type.name());
        if (!stored.types().contains(type.name()) && !stored.scanned().isEmpty()) {
          sweeps.put(type.name(), "");
        }
      }
    }
    stored.sweeps().forEach(sweeps::putIfAbsent);
    sweeps.keySet().removeIf(type -> !isWatched(type));
    stored.pending().forEach(this::addOverdue);
  }

  /** Records that a type cannot set events aside, which only its entities can tell. */
  synchronized void neverSetsAside(String type) {
    if (settingAside.remove(type) && !isWatched(type)) {
      sweeps.remove(type);
    }
  }

  synchronized boolean isWatched(String type) {
    return escalating.contains(type) || settingAside.contains(type);
  }

  /** Returns whether any type can have conflicts. */
  synchronized boolean isNeeded() {
    return !escalating.isEmpty() || !settingAside.isEmpty();
  }

  /** Examines new rows; runs on the commit thread. */
  synchronized void committed(List<LogRow> rows) {
    for (LogRow row : rows) {
      if (row.entry() instanceof LogEntry.Event event && needsCheck(row, event)) {
        if (!queue.hasRoom()) {
          continue; // it is read from the log later
        }
        queue.add(event.key());
      }
      position.seen(row.origin(), row.lsn());
    }
  }

  private boolean needsCheck(LogRow row, LogEntry.Event event) {
    String type = Keys.typeOf(event.key());
    boolean escalates = escalating.contains(type);
    // A live entity reports its conflicts by itself.
    if (escalates ? runtime.directory().slot(event.key()) != null : !settingAside.contains(type)) {
      return false;
    }
    try {
      long seen = event.record().context().size();
      boolean mayBeConcurrent =
          escalates
              ? seen != runtime.log().rowsBefore(event.key(), row.position())
              : writes.add(event.key(), row, seen, runtime.log().lineage());
      return mayBeConcurrent
          || event.record().fields().originalTime() != null
          || isListed.test(event.key());
    } catch (WireException e) {
      return true; // the entity reports the damage when it is loaded
    }
  }

  /** Queues an entity that left memory, possibly with rows that it was expected to examine. */
  synchronized void unseen(String key) {
    if (escalating.contains(Keys.typeOf(key))) {
      queue.add(key);
    }
  }

  private synchronized void addOverdue(String key) {
    if (isWatched(Keys.typeOf(key))) {
      queue.add(key);
      overdue.add(key);
    }
  }

  /** Leaves most of the queue to new rows, whose alarms must not wait behind a backlog. */
  private synchronized boolean wantsMore() {
    return queue.hasRoom() && queue.waiting() < PAGE;
  }

  /** Queues some of the entities that were missed. Blocks on the database. */
  void catchUp() {
    VersionVector end;
    synchronized (this) {
      end = due;
      due = runtime.log().held();
    }
    for (Map.Entry<ReplicaId, Long> log : end.entries().entrySet()) {
      boolean hasMore = true;
      for (int page = 0; hasMore && page < PAGES_AT_ONCE; page++) {
        hasMore = wantsMore() && readGap(log.getKey(), log.getValue());
      }
    }
    for (Map.Entry<String, String> sweep : sweeps().entrySet()) {
      if (wantsMore()) {
        sweep(sweep.getKey(), sweep.getValue());
      }
    }
  }

  /** Reads a page of the rows that were missed; returns false if there are none. */
  private boolean readGap(ReplicaId origin, long end) {
    long after;
    long last;
    synchronized (this) {
      after = position.upTo().get(origin);
      last = position.gapEnd(origin, end);
      if (after >= last) {
        return false;
      }
      // New rows may be concurrent with those that it has missed.
      writes = new ConcurrentWrites(runtime.log().held(), RECENT_ENTITIES);
    }
    try {
      int count = (int) Math.min(PAGE, last - after);
      List<LogRow> page =
          last - after > MAX_GAP ? List.of() : runtime.log().log(origin, after, count, PAGE_BYTES);
      if (page.isEmpty() || page.getLast().lsn() != after + page.size()) {
        sweepAll();
        return false;
      }
      for (LogRow row : page) {
        if (row.entry() instanceof LogEntry.Event event) {
          addOverdue(event.key());
        }
      }
      passed(origin, after + page.size());
    } catch (DamagedRowException e) {
      sweepAll();
    }
    return true;
  }

  private synchronized void passed(ReplicaId origin, long lsn) {
    position.passed(VersionVector.empty().with(origin, lsn));
  }

  /** Replaces the scan of all stored rows by a check of all entities. */
  private synchronized void sweepAll() {
    escalating.forEach(type -> sweeps.put(type, ""));
    settingAside.forEach(type -> sweeps.put(type, ""));
    position.passed(due);
  }

  private void sweep(String type, String after) {
    List<String> keys = runtime.parts().rows().keys(Keys.key(type, ""), after, PAGE);
    synchronized (this) {
      keys.forEach(this::addOverdue);
      if (keys.isEmpty() || !isWatched(type)) {
        sweeps.remove(type);
      } else {
        sweeps.put(type, keys.getLast());
      }
    }
  }

  private synchronized Map<String, String> sweeps() {
    return new TreeMap<>(sweeps);
  }

  /** See {@link ConflictCheckQueue#next}. */
  synchronized List<String> next(long tick) {
    return queue.next(tick);
  }

  /** See {@link ConflictCheckQueue#ended}. */
  synchronized void ended(String key, boolean isChecked, long tick) {
    queue.ended(key, isChecked, tick);
    if (isChecked) {
      overdue.remove(key);
    } else {
      overdue.add(key);
    }
  }

  /** Returns whether there is nothing to find or to check. */
  synchronized boolean isIdle() {
    return !isNeeded()
        || (queue.isEmpty() && sweeps.isEmpty() && position.upTo().covers(runtime.log().held()));
  }

  synchronized boolean hasTriedAll() {
    return queue.hasTriedAll();
  }

  /** Returns whether an event may be set aside without being listed, beyond the usual delay. */
  synchronized boolean isBehind() {
    if (settingAside.isEmpty()) {
      return false;
    }
    VersionVector scanned = position.upTo();
    return !overdue.isEmpty()
        || !sweeps.isEmpty()
        || !scanned.covers(due)
        || !scanned.entries().keySet().containsAll(runtime.log().held().entries().keySet());
  }

  synchronized Progress progress() {
    return new Progress(position.upTo(), queue.pending(), sweeps(), List.copyOf(others));
  }
}
