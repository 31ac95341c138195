package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.entity.internal.StoredStates;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.memory.DecodedSize;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import scala.concurrent.BlockContext;

/**
 * Access to one entity's stored snapshots and rows. Blocks on the database and propagates its
 * errors unchanged.
 */
public final class EntityStorage<S, E> {
  private static final Logger LOG = Loggers.of(EntityStorage.class);
  private static final int PAGE = 100;
  private static final long PAGE_BYTES = 512 << 10;

  private final String key;
  private final EntityKind<?, E, S> kind;
  private final ReplicaLog log;
  private final CheckpointStore snapshotStore;
  private final OptionalSteps steps;
  private final BooleanSupplier mayWrite;

  /**
   * How to load an entity.
   *
   * @param needs what the memory must provide
   * @param mayDefer whether it may start from a tentative snapshot that late events have outdated
   * @param maxRows the most rows to fold; more cause a {@link JournalFold.TooLongException}
   * @param maxBytes the largest event or final snapshot to decode; a larger one does too
   * @param isWanted false once the load is to be cancelled
   */
  public record Load(
      Collection<RefoldNeed> needs,
      FoldLimits limits,
      boolean mayDefer,
      long maxRows,
      int maxBytes,
      BooleanSupplier isWanted) {
    /** Returns a load of all events, however long it takes. */
    public static Load complete(Collection<RefoldNeed> needs, FoldLimits limits) {
      return new Load(needs, limits, false, Long.MAX_VALUE, Integer.MAX_VALUE, () -> true);
    }
  }

  /** Creates an instance whose folds store no snapshots. */
  public EntityStorage(
      String key,
      EntityKind<?, E, S> kind,
      ReplicaLog log,
      CheckpointStore snapshotStore,
      OptionalSteps steps) {
    this(key, kind, log, snapshotStore, steps, () -> false);
  }

  /**
   * Creates an instance for a live entity.
   *
   * @param mayWrite false while the entity's snapshots are being replaced
   */
  public EntityStorage(
      String key,
      EntityKind<?, E, S> kind,
      ReplicaLog log,
      CheckpointStore snapshotStore,
      OptionalSteps steps,
      BooleanSupplier mayWrite) {
    this.key = key;
    this.kind = kind;
    this.log = log;
    this.snapshotStore = snapshotStore;
    this.steps = steps;
    this.mayWrite = mayWrite;
  }

  /** Returns the storage of an entity that need not be in memory. */
  public static <C, E, S> EntityStorage<S, E> of(
      EntityType<C, E, S> type,
      String key,
      ReplicaLog log,
      CheckpointStore snapshotStore,
      OptionalSteps steps) {
    EntityKind<C, E, S> kind = EntityKind.of(type, type.factory().apply(Keys.idOf(key)));
    return new EntityStorage<>(key, kind, log, snapshotStore, steps);
  }

  /** Loads the entity with all its events. */
  public EntityMemory<S, E> load() {
    return load(Load.complete(List.of(), FoldLimits.DEFAULT)).finish();
  }

  /**
   * Folds the entity from the newest snapshot of the deployed code that meets the needs and serves
   * all rows after it, or else from the {@linkplain #earliest earliest start}.
   *
   * @throws IncompatibleDataException if the deployed code cannot rebuild it
   */
  public JournalFold<S, E> load(Load load) {
    return log.withRowsOf(key, () -> fold(load));
  }

  private JournalFold<S, E> fold(Load load) {
    StoredSnapshot stored = newest(load);
    EntitySnapshot<S, E> newest = stored == null ? nothing() : usable(stored);
    JournalFold<S, E> fold = null;
    if (newest != null && load.needs().isEmpty()) {
      // With few rows to fold, a tentative snapshot is not worth a query.
      int few = Math.min(load.limits().fewEvents(), OrderedRows.FIRST_PAGE - 1);
      fold = foldIfShort(stored, newest, load, few);
    }
    if (fold == null) {
      fold = new LateWrites<>(this, load).fold();
    }
    if (newest != null) {
      fold.memory().knowsFinal(newest.fold());
    }
    EntitySnapshot<S, E> settled =
        fold.folded() < SettledState.SPACING ? null : SettledState.read(this);
    if (settled != null) {
      fold.foundSettled(settled);
    }
    return fold;
  }

  /**
   * Works like {@link #load(Load)} from the newest final snapshot; null if that is not enough.
   *
   * @param needsEvents false if it may start from a later {@link SettledState}
   */
  public @Nullable EntityMemory<S, E> loadIfShort(Load load, boolean needsEvents) {
    return log.withRowsOf(key, () -> Optional.ofNullable(memoryIfShort(load, needsEvents)))
        .orElse(null);
  }

  private @Nullable EntityMemory<S, E> memoryIfShort(Load load, boolean needsEvents) {
    StoredSnapshot stored = newest(load);
    EntitySnapshot<S, E> start = stored == null ? nothing() : usable(stored);
    if (start == null) {
      return null;
    }
    EntitySnapshot<S, E> settled = needsEvents ? null : SettledState.read(this);
    JournalFold<S, E> fold = null;
    if (settled != null && settled.fold().size() > start.fold().size()) {
      long skipped = settled.fold().size() - start.fold().size();
      fold = foldIfShort(stored, settled, load, load.maxRows() - skipped);
    }
    if (fold == null) {
      fold = foldIfShort(stored, start, load, load.maxRows());
    }
    return fold == null ? null : fold.finish();
  }

  private @Nullable StoredSnapshot newest(Load load) {
    StoredSnapshot stored = snapshotStore.newest(key).orElse(null);
    if (stored != null && stored.bytes().length > load.maxBytes()) {
      throw new JournalFold.TooLongException(false);
    }
    return stored;
  }

  private @Nullable JournalFold<S, E> foldIfShort(
      @Nullable StoredSnapshot stored, EntitySnapshot<S, E> start, Load load, long maxRows) {
    JournalFold<S, E> fold = new JournalFold<>(this, start, null, List.of(), load.limits());
    if (!runIfShort(fold, load, maxRows) || !fold.wants().isEmpty()) {
      return null;
    }
    fold.memory().stateSize().loadedFrom(stored == null ? 0 : DecodedSize.of(stored.bytes()));
    return fold;
  }

  /** Folds the entity from a start before which there is no other. */
  public EntityMemory<S, E> load(EntitySnapshot<S, E> earliest, FoldLimits limits) {
    return new FoldSearch<>(this, List.of(), List.of(), List.of())
        .fromEarliest(earliest, attempt(Load.complete(List.of(), limits), null))
        .finish();
  }

  /**
   * Folds from one snapshot.
   *
   * @param upTo the dots of the last events to fold; null for all
   * @return null if the snapshot does not serve one of them
   */
  public @Nullable EntityMemory<S, E> load(
      EntitySnapshot<S, E> start, @Nullable VersionVector upTo, List<RefoldNeed> needs) {
    JournalFold<S, E> fold =
        new FoldSearch<>(this, List.of(), List.of(), needs)
            .from(start, attempt(Load.complete(needs, FoldLimits.DEFAULT), upTo), false);
    return fold == null ? null : fold.finish();
  }

  /**
   * Folds a prefix of the total order from the newest snapshot within it. If there is none and the
   * entity is compacted, the result has more events.
   *
   * @param all the entity's snapshots, newest first
   */
  public EntityMemory<S, E> loadUpTo(VersionVector upTo, List<StoredSnapshot> all) {
    return loadUpTo(upTo, all, _ -> {});
  }

  private EntityMemory<S, E> loadUpTo(
      VersionVector upTo, List<StoredSnapshot> all, Consumer<IndexedFold<S, E>> prepare) {
    return new FoldSearch<>(this, all, List.of(), List.of())
        .find(
            position -> upTo.covers(position.dots()),
            attempt(Load.complete(List.of(), FoldLimits.DEFAULT), upTo, Long.MAX_VALUE, prepare))
        .finish();
  }

  /** Folds exactly these events again, for an entity whose state cannot be copied. */
  IndexedFold<S, E> foldOf(VersionVector dots, Consumer<IndexedFold<S, E>> prepare) {
    // An entity's actor waits for this, so its dispatcher may start another thread meanwhile.
    EntityMemory<S, E> memory =
        BlockContext.current()
            .blockOn(() -> loadUpTo(dots, snapshotStore.checkpoints(key), prepare), null);
    if (!memory.replica().vector().equals(dots)) {
      throw new EntityUnavailableException(
          Keys.shown(key) + " cannot be rebuilt, because its journal has changed; try again", null);
    }
    return memory.replica().fold();
  }

  private FoldSearch.Attempt<S, E> attempt(Load load, @Nullable VersionVector upTo) {
    return attempt(load, upTo, Long.MAX_VALUE);
  }

  /** Returns a fold of the rows up to a journal position. */
  FoldSearch.Attempt<S, E> attempt(Load load, @Nullable VersionVector upTo, long lastPosition) {
    return attempt(load, upTo, lastPosition, _ -> {});
  }

  private FoldSearch.Attempt<S, E> attempt(
      Load load,
      @Nullable VersionVector upTo,
      long lastPosition,
      Consumer<IndexedFold<S, E>> prepare) {
    return new FoldSearch.Attempt<>() {
      @Override
      public JournalFold<S, E> create(EntitySnapshot<S, E> start, Collection<RefoldNeed> needs) {
        JournalFold<S, E> fold =
            new JournalFold<>(EntityStorage.this, start, upTo, needs, load.limits());
        fold.ignoreAfter(lastPosition);
        prepare.accept(fold.memory().replica().fold());
        return fold;
      }

      @Override
      public void run(JournalFold<S, E> fold, EntitySnapshot<S, E> start) {
        if (load.mayDefer() && start.omissions() != null) {
          fold.allowDeferral();
        }
        if (!runIfShort(fold, load, load.maxRows())) {
          throw new JournalFold.TooLongException(true);
        }
      }
    };
  }

  /** Runs a fold unless it has more than {@code maxRows} rows; returns whether it did. */
  private static boolean runIfShort(JournalFold<?, ?> fold, Load load, long maxRows) {
    fold.limitEvents(load.maxBytes());
    boolean isShort = fold.scan(maxRows, load.isWanted());
    if (isShort) {
      fold.run(load.isWanted());
    }
    return isShort;
  }

  /**
   * Returns the earliest start of a fold that misses no event: the empty state if the journal has
   * the whole history, and otherwise the oldest snapshot that can be read or converted.
   *
   * @throws IncompatibleDataException if there is none
   */
  public EntitySnapshot<S, E> earliest() {
    return earliest(snapshotStore.checkpoints(key));
  }

  EntitySnapshot<S, E> earliest(List<StoredSnapshot> all) {
    return FoldStart.isComplete(all, rows(), snapshotStore::compactedLogs)
        ? nothing()
        : FoldStart.oldest(key, kind, all);
  }

  /** Returns the snapshot before any event. */
  public EntitySnapshot<S, E> nothing() {
    return EntityMemory.nothing(kind.model());
  }

  /**
   * Returns a snapshot; null if it cannot be read, or the deployed code would not have written it.
   */
  public @Nullable EntitySnapshot<S, E> usable(StoredSnapshot stored) {
    SnapshotCodec<S, E> codec = kind.snapshotCodec();
    if (codec == null || stored.equals(OptionalSnapshots.UNREAD)) {
      return null;
    }
    return steps.get(FastPath.SNAPSHOT_READ, key, () -> decodeIfCurrent(codec, stored));
  }

  private @Nullable EntitySnapshot<S, E> decodeIfCurrent(
      SnapshotCodec<S, E> codec, StoredSnapshot stored) {
    try {
      return codec.decode(stored.bytes());
    } catch (WireException e) {
      if (!isOfOtherCode(SnapshotHeader.read(stored.bytes()))) {
        throw e;
      }
      LOG.debug(
          "skipping a snapshot of {} at position {}: {}", key, stored.position(), e.getMessage());
      return null;
    }
  }

  /**
   * The default codec verifies what it writes, so it refuses only the states of changed classes.
   */
  private boolean isOfOtherCode(SnapshotHeader refused) {
    return refused.stateVersion() != Objects.requireNonNull(kind.states()).current().version()
        || refused.schemaVersion() != kind.schema().schemaVersion()
        || !StoredStates.stateFingerprint(kind.type()).isEmpty();
  }

  /** Returns whether a tentative snapshot of this memory may be stored now. */
  boolean mayStore(EntityMemory<S, E> memory) {
    return memory.mayStoreSnapshot() && !memory.isOpaque() && mayWrite.getAsBoolean();
  }

  /** Returns all rows in the journal's order; reads them page by page as they are iterated. */
  public Iterable<LoggedEvent> rows() {
    return rows(log, key, 0);
  }

  /** Works like {@link #rows()} for the rows after a position. */
  public static Iterable<LoggedEvent> rows(ReplicaLog log, String key, long after) {
    // A page may be short because of a damaged row after it, which the next one reports.
    return () ->
        new Iterator<>() {
          private final ArrayDeque<LoggedEvent> page = new ArrayDeque<>();
          private long position = after;

          @Override
          public boolean hasNext() {
            for (long before = -1; page.isEmpty() && position > before; ) {
              before = position;
              for (LogRow row : log.entityRows(key, position, PAGE, PAGE_BYTES)) {
                position = row.position();
                if (row.entry() instanceof LogEntry.Event event) {
                  page.add(LoggedEvent.of(row, event));
                }
              }
            }
            return !page.isEmpty();
          }

          @Override
          public LoggedEvent next() {
            if (!hasNext()) {
              throw new NoSuchElementException();
            }
            return page.remove();
          }
        };
  }

  public String key() {
    return key;
  }

  public EntityKind<?, E, S> kind() {
    return kind;
  }

  ReplicaLog log() {
    return log;
  }

  public OptionalSteps steps() {
    return steps;
  }

  CheckpointStore snapshotStore() {
    return snapshotStore;
  }
}
