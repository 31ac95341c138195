package dev.converge.pekko.entity;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.UserCode;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.entity.command.LiveEntity;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.value.GuardedModel;
import dev.converge.pekko.wire.CborRecords;
import dev.converge.pekko.wire.Keys;
import dev.converge.pekko.wire.LogEntry;
import dev.converge.pekko.wire.LogRow;
import dev.converge.pekko.wire.WireException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the entities whose conflicts await a human decision. Live entities report this themselves.
 * For types that escalate conflicts, entities outside memory are loaded, a few at a time, when new
 * rows arrive. The scan position is stored with the keys, including those that could not be loaded
 * yet, so a crash loses nothing. Other custom types have conflicts only if an event is set aside,
 * so their entities are loaded only after {@link ConcurrentWrites}, and not again after a crash.
 * Thread-safe.
 */
final class ConflictWatch {
  private static final Logger LOG = LoggerFactory.getLogger(ConflictWatch.class);
  private static final String STATE = "conflicts";

  /** The number of ticks after which the scan position is saved even if nothing was found. */
  private static final int SAVE_EACH = 60;

  private static final int RECENT_ENTITIES = 5_000;
  private static final int PAGE = 500;
  private static final long PAGE_BYTES = 1L << 20;

  private final EntityRuntime runtime;
  private final Set<String> conflicted = new ConcurrentSkipListSet<>();

  /** The number of undecided events that are set aside, for those of the entities that have any. */
  private final Map<String, Integer> setAside = new ConcurrentHashMap<>();

  private final Set<String> loggedTypes = ConcurrentHashMap.newKeySet();

  /** The types that cannot set events aside, or whose rows are scanned anyway, as far as known. */
  private final Set<String> unwatched = ConcurrentHashMap.newKeySet();

  /** The entities with concurrent writes, before their types are examined; guarded by this. */
  private final Set<String> suspects = new LinkedHashSet<>();

  /** Guarded by this. */
  private final ConcurrentWrites writes;

  /** Guarded by this. Entities that do not fit are found by a later scan of the logs. */
  private final ConflictCheckQueue toCheck = new ConflictCheckQueue();

  /** {origin → LSN} up to which rows are queued or need no check; guarded by this. */
  private VersionVector scanned = VersionVector.empty();

  /** True if any type escalates; otherwise logs are not scanned. */
  private final boolean watches;

  private VersionVector saved = VersionVector.empty();
  private List<String> savedNotLoaded = List.of();
  private boolean busy;
  private boolean changed;
  private long ticks;

  ConflictWatch(EntityRuntime runtime) {
    this.runtime = runtime;
    this.writes = new ConcurrentWrites(runtime.log().held(), RECENT_ENTITIES);
    this.watches = runtime.types().values().stream().anyMatch(EntityType::escalates);
    runtime
        .log()
        .state(STATE)
        .ifPresent(
            bytes -> {
              try {
                Conflicts stored = CborRecords.readPartial(bytes, Conflicts.class);
                scanned = CborRecords.vector(stored.scanned());
                saved = scanned;
                savedNotLoaded = stored.notLoaded();
                stored.keys().stream()
                    .filter(key -> !runtime.isErased(key))
                    .forEach(key -> conflicted.add(key));
                setAside.putAll(stored.setAside());
                setAside.keySet().retainAll(conflicted);
                stored.notLoaded().stream().filter(this::escalates).forEach(toCheck::add);
              } catch (WireException e) {
                LOG.warn(
                    "cannot read the progress of the conflict scan; scanning from the beginning: {}",
                    e.getMessage());
              }
            });
  }

  List<String> conflicted() {
    return List.copyOf(conflicted);
  }

  boolean isConflicted(String key) {
    return conflicted.contains(key);
  }

  /** Records whether a live entity has open conflicts. */
  void conflicts(String key, boolean open) {
    if (!open) {
      setAside.remove(key);
    }
    if (open ? conflicted.add(key) : conflicted.remove(key)) {
      synchronized (this) {
        changed = true;
      }
    }
  }

  /** See {@link EntityHost#setAside}. */
  boolean setAside(String key, int events) {
    Integer before = events == 0 ? setAside.remove(key) : setAside.put(key, events);
    if (events != (before == null ? 0 : before)) {
      synchronized (this) {
        changed = true;
      }
    }
    return events > 0 && loggedTypes.add(Keys.typeOf(key));
  }

  int setAsideOf(String key) {
    return setAside.getOrDefault(key, 0);
  }

  Map<String, Integer> setAside() {
    return Map.copyOf(setAside);
  }

  synchronized void committed(List<LogRow> rows) {
    if (watches) {
      rows.forEach(this::scan);
    }
    for (LogRow row : rows) {
      if (row.entry() instanceof LogEntry.Event event
          && !unwatched.contains(Keys.typeOf(event.key()))
          && mayChangeConflicts(row, event)
          && suspects.size() < ConflictCheckQueue.CAPACITY) {
        suspects.add(event.key());
      }
    }
  }

  private boolean mayChangeConflicts(LogRow row, LogEntry.Event event) {
    try {
      long seen = event.record().context().size();
      return writes.add(event.key(), row, seen, runtime.log().lineage())
          || conflicted.contains(event.key());
    } catch (WireException e) {
      return false; // the entity reports the damage when it is loaded
    }
  }

  /** Queues the suspects that may have an event set aside. Calls the application's code. */
  private void queueSuspects() {
    List<String> keys;
    synchronized (this) {
      keys = List.copyOf(suspects);
      suspects.clear();
    }
    Map<String, Boolean> types = new HashMap<>();
    for (String key : keys) {
      if (types.computeIfAbsent(Keys.typeOf(key), type -> setsAside(key))) {
        synchronized (this) {
          if (toCheck.hasRoom()) {
            toCheck.add(key);
          }
        }
      } else {
        unwatched.add(Keys.typeOf(key));
      }
    }
  }

  private boolean setsAside(String key) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    if (type == null || type.escalates()) {
      return false;
    }
    try {
      ReplicatedEntity<?, ?, ?> entity = type.factory().apply(Keys.idOf(key));
      return !entity.commutes() && !GuardedModel.isBuiltIn(entity.getClass());
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      return true; // the load reports it
    }
  }

  /** Queues a check of an entity that left memory, possibly with unprocessed rows. */
  synchronized void unseen(String key) {
    if (escalates(key)) {
      toCheck.add(key);
    }
  }

  private void scan(LogRow row) {
    if (row.lsn() != scanned.get(row.origin()) + 1) {
      return; // a later scan resumes from the last position
    }
    if (row.entry() instanceof LogEntry.Event event
        && escalates(event.key())
        && runtime.directory().slot(event.key()) == null) {
      if (!toCheck.hasRoom()) {
        return;
      }
      toCheck.add(event.key());
    }
    scanned = scanned.with(row.origin(), row.lsn());
  }

  private boolean escalates(String key) {
    EntityType<?, ?, ?> type = runtime.types().get(Keys.typeOf(key));
    return type != null && type.escalates();
  }

  /** Wakes queued entities, continues the scan and saves its position; called every second. */
  void tick() {
    synchronized (this) {
      if (busy) {
        return;
      }
      ticks++;
      changed |= watches && ticks % SAVE_EACH == 0 && !saved.equals(scanned);
      if (!changed
          && suspects.isEmpty()
          && toCheck.isEmpty()
          && (!watches || scanned.covers(runtime.log().held()))) {
        return;
      }
      busy = true;
    }
    CompletableFuture.runAsync(this::work, runtime.blocking())
        .whenComplete(
            (done, error) -> {
              if (error != null) {
                LOG.info("the conflict scan failed and will be retried: {}", error.getMessage());
              }
              synchronized (this) {
                busy = false;
              }
            });
  }

  private void work() {
    queueSuspects();
    if (watches) {
      resumeScan();
    }
    VersionVector upTo;
    List<String> keys;
    synchronized (this) {
      upTo = scanned;
      keys = toCheck.next(ticks);
    }
    for (String key : keys) {
      CompletableFuture<Boolean> checked = new CompletableFuture<>();
      // The entity reports its conflicts itself once it has settled.
      runtime.give(key, new EntityMsg.Query<>(LiveEntity::hasConflicts, checked));
      checked.whenComplete((open, error) -> checked(key, error));
    }
    List<String> notLoaded;
    synchronized (this) {
      if (!toCheck.hasTriedAll() || !changed) {
        return;
      }
      changed = false;
      notLoaded = toCheck.failed();
    }
    save(upTo, notLoaded);
  }

  /**
   * Saves what was found since the last save, when the node stops. The scan position stays, because
   * queued entities have not been checked.
   */
  void saveList() {
    VersionVector upTo;
    List<String> notLoaded;
    synchronized (this) {
      if (!changed || setAside.isEmpty()) {
        return;
      }
      upTo = saved;
      notLoaded = savedNotLoaded;
    }
    save(upTo, notLoaded);
  }

  private void save(VersionVector upTo, List<String> notLoaded) {
    List<String> names = List.copyOf(conflicted);
    runtime
        .log()
        .putState(
            STATE,
            CborRecords.write(
                new Conflicts(CborRecords.vector(upTo), names, notLoaded, setAside())))
        .whenComplete(
            (done, error) -> {
              synchronized (this) {
                changed |= error != null;
                saved = error == null ? upTo : saved;
                savedNotLoaded = error == null ? notLoaded : savedNotLoaded;
              }
            });
  }

  private synchronized void checked(String key, @Nullable Throwable error) {
    boolean isOver = error == null || runtime.isErased(key);
    if (!isOver) {
      LOG.debug("the conflict scan of {} failed and will be retried", key, error);
    }
    toCheck.ended(key, isOver, ticks);
    changed = true;
  }

  /** Scans rows that arrived while the watch was stopped or its queue was full. */
  private void resumeScan() {
    for (Map.Entry<ReplicaId, Long> end : runtime.log().held().entries().entrySet()) {
      long after;
      synchronized (this) {
        after = scanned.get(end.getKey());
        if (after >= end.getValue() || !toCheck.hasRoom()) {
          continue;
        }
      }
      try {
        List<LogRow> page = runtime.log().log(end.getKey(), after, PAGE, PAGE_BYTES);
        synchronized (this) {
          for (LogRow row : page) {
            if (row.lsn() > scanned.get(row.origin()) && toCheck.hasRoom()) {
              // Compaction has removed the rows before it.
              scanned = scanned.with(row.origin(), row.lsn() - 1);
              scan(row);
            }
          }
          if (page.isEmpty()) {
            scanned = scanned.with(end.getKey(), end.getValue());
          }
        }
      } catch (JournalException e) {
        LOG.info(
            "the conflict scan of the log of {} failed and will be retried: {}",
            end.getKey(),
            e.getMessage());
      }
    }
  }

  /**
   * The stored progress.
   *
   * @param scanned the positions up to which the logs were scanned
   * @param keys the entities with conflicts
   * @param notLoaded the entities that could not be checked yet; release 1 omits them
   * @param setAside the numbers of events that are set aside; releases before 0.6.0 omit them
   */
  record Conflicts(
      String scanned, List<String> keys, List<String> notLoaded, Map<String, Integer> setAside) {
    Conflicts(
        String scanned,
        List<String> keys,
        @Nullable List<String> notLoaded,
        @Nullable Map<String, Integer> setAside) {
      this.setAside = setAside == null ? Map.of() : setAside;
      this.scanned = scanned;
      this.keys = keys;
      this.notLoaded = notLoaded == null ? List.of() : notLoaded;
    }
  }
}
