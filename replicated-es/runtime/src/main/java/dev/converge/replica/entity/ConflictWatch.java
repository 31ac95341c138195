package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.RemovedTail;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.CborRecords;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentSkipListSet;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks the entities whose conflicts await a human decision. Live entities report this themselves.
 * The others are loaded, a few at a time, when the {@link ConflictScan} names them. The list is
 * stored together with the scan's progress. Thread-safe.
 */
final class ConflictWatch {
  private static final Logger LOG = Loggers.of(ConflictWatch.class);
  private static final String STATE = "conflicts";

  /** The number of ticks after which the scan position is saved even if nothing was found. */
  private static final int SAVE_EACH = 60;

  /** The same while entities are being checked, whose keys are saved too. */
  private static final int SAVE_EACH_WHILE_BUSY = 10;

  /** Limits the checks of one tick, so that a backlog leaves the database to requests. */
  private static final int ROUNDS = 5;

  private final EntityRuntime runtime;
  private final Set<String> conflicted = new ConcurrentSkipListSet<>();

  /** The number of undecided events that are set aside, for those of the entities that have any. */
  private final Map<String, Integer> setAside = new ConcurrentHashMap<>();

  private final Set<String> loggedTypes = ConcurrentHashMap.newKeySet();

  private final ConflictScan scan;

  // Guarded by this.
  private VersionVector saved;
  private boolean busy;
  private boolean changed;
  private long ticks;

  ConflictWatch(EntityRuntime runtime) {
    this.runtime = runtime;
    ConflictScan.Progress progress =
        new ConflictScan.Progress(VersionVector.empty(), List.of(), Map.of(), List.of());
    try {
      byte[] bytes = runtime.log().state(STATE).orElse(null);
      if (bytes != null) {
        Conflicts stored = CborRecords.readPartial(bytes, Conflicts.class);
        VersionVector scanned = CborRecords.vector(stored.scanned());
        List<String> pending = new ArrayList<>(stored.notLoaded());
        if (!runtime.log().held().covers(scanned)) {
          // The removed events may have opened or resolved conflicts.
          RemovedTail.in(runtime.log()).stream()
              .filter(tail -> !tail.cut(scanned).equals(scanned))
              .forEach(tail -> pending.addAll(tail.keys()));
        }
        progress = new ConflictScan.Progress(scanned, pending, stored.sweeps(), stored.types());
        stored.keys().stream().filter(key -> !runtime.isErased(key)).forEach(conflicted::add);
        setAside.putAll(stored.setAside());
        setAside.keySet().retainAll(conflicted);
      }
    } catch (WireException e) {
      LOG.warn(
          "cannot read the progress of the conflict scan; scanning from the beginning: {}",
          e.getMessage());
    }
    this.saved = progress.scanned();
    this.scan = new ConflictScan(runtime, progress, conflicted::contains);
    // Now, so that the few rows since the last save do not make each start report a backlog.
    catchUp();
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

  /** Returns the warning of a node whose list of conflicts may lack events that are set aside. */
  Optional<String> warning() {
    return scan.isBehind()
        ? Optional.of(
            "this node has not checked all entities for events that are set aside, so its list of"
                + " conflicts may be incomplete; if this lasts, look for entities that cannot be"
                + " loaded")
        : Optional.empty();
  }

  void committed(List<LogRow> rows) {
    if (scan.isNeeded()) {
      scan.committed(rows);
    }
  }

  /** See {@link ConflictScan#unseen}. */
  void unseen(String key) {
    scan.unseen(key);
  }

  /** Continues the scan, checks queued entities and saves the result; called every second. */
  void tick() {
    synchronized (this) {
      if (busy) {
        return;
      }
      changed |= ++ticks % SAVE_EACH == 0 && hasUnsaved();
      if (!changed && scan.isIdle()) {
        return;
      }
      busy = true;
    }
    CompletableFuture.runAsync(this::work, runtime.blocking())
        .whenComplete((_, error) -> {
          if (error != null) {
            LOG.info("the conflict scan failed and will be retried: {}", error.getMessage());
          }
          synchronized (this) {
            busy = false;
          }
        });
  }

  private void catchUp() {
    try {
      if (scan.isNeeded()) {
        scan.catchUp();
      }
    } catch (JournalException e) {
      LOG.info("the conflict scan failed and will be retried: {}", e.getMessage());
    }
  }

  private void work() {
    catchUp();
    boolean hasTriedAll = scan.hasTriedAll();
    boolean isDue;
    synchronized (this) {
      isDue = changed && (hasTriedAll || ticks % SAVE_EACH_WHILE_BUSY == 0);
    }
    if (isDue) {
      save();
    }
    check(ROUNDS);
  }

  private synchronized long ticks() {
    return ticks;
  }

  private void check(int rounds) {
    List<String> keys = scan.next(ticks());
    CompletableFuture<Void> all =
        CompletableFuture.allOf(keys.stream().map(this::check).toArray(CompletableFuture[]::new));
    if (rounds > 1 && keys.size() == ConflictCheckQueue.AT_ONCE) {
      all.thenRunAsync(() -> check(rounds - 1), runtime.executor());
    }
  }

  /** An entity with anything to report becomes live, and reports it before it responds. */
  private CompletableFuture<Boolean> check(String key) {
    CompletableFuture<Boolean> isComplete = new CompletableFuture<>();
    EntityMsg.Query<Boolean> query = new EntityMsg.Query<>(this::hasFoldedAll, isComplete);
    EntityType<?, ?, ?> type = Objects.requireNonNull(runtime.types().get(Keys.typeOf(key)));
    if (scan.isWatched(type.name())) {
      runtime.coldReads().read(type, key, query, this::withoutActor);
    } else {
      isComplete.complete(true);
    }
    return isComplete.whenComplete((result, error) -> {
      boolean isOver = (error == null && result) || runtime.isErased(key);
      if (!isOver) {
        LOG.debug("the conflict scan of {} failed and will be retried", key, error);
      }
      scan.ended(key, isOver, ticks());
      synchronized (this) {
        changed = true;
      }
    });
  }

  private @Nullable Boolean withoutActor(ColdReads.Entity<?, ?, ?> cold) {
    LiveEntity<?, ?, ?> loaded = cold.load();
    return loaded == null ? null : hasFoldedAll(loaded);
  }

  private boolean hasFoldedAll(LiveEntity<?, ?, ?> live) {
    if (!live.maySetAside()) {
      scan.neverSetsAside(live.kind().type().name());
    }
    var unused = live.hasConflicts(); // throws if the fold has failed
    return !live.memory().hasDeferred() && live.memory().parked().isEmpty();
  }

  private synchronized boolean hasUnsaved() {
    return changed || (scan.isNeeded() && !saved.equals(scan.progress().scanned()));
  }

  /** Saves what was found since the last save, when the node stops. */
  void saveList() {
    if (hasUnsaved()) {
      save();
    }
  }

  private void save() {
    synchronized (this) {
      changed = false;
    }
    // Before the list, which then has the results of all checks that are no longer pending.
    ConflictScan.Progress progress = scan.progress();
    Conflicts stored =
        new Conflicts(
            CborRecords.vector(progress.scanned()),
            List.copyOf(conflicted),
            progress.pending(),
            setAside(),
            progress.types(),
            progress.sweeps());
    runtime
        .log()
        .putState(STATE, CborRecords.write(stored))
        .whenComplete((_, error) -> {
          synchronized (this) {
            changed |= error != null;
            saved = error == null ? progress.scanned() : saved;
          }
        });
  }

  /**
   * The stored progress.
   *
   * @param scanned the positions up to which the logs were scanned
   * @param keys the entities with conflicts
   * @param notLoaded the entities that could not be checked yet; release 1 omits them
   * @param setAside the numbers of events that are set aside; releases before 0.6.0 omit them
   * @param types the types that were scanned only for such events; releases before 0.7.0 omit them
   * @param sweeps for each type whose entities are all being checked, the last key so far
   */
  record Conflicts(
      String scanned,
      List<String> keys,
      List<String> notLoaded,
      Map<String, Integer> setAside,
      List<String> types,
      Map<String, String> sweeps) {
    Conflicts(
        String scanned,
        List<String> keys,
        @Nullable List<String> notLoaded,
        @Nullable Map<String, Integer> setAside,
        @Nullable List<String> types,
        @Nullable Map<String, String> sweeps) {
      this.types = types == null ? List.of() : types;
      this.sweeps = sweeps == null ? Map.of() : sweeps;
      this.setAside = setAside == null ? Map.of() : setAside;
      this.scanned = scanned;
      this.keys = keys;
      this.notLoaded = notLoaded == null ? List.of() : notLoaded;
    }
  }
}
