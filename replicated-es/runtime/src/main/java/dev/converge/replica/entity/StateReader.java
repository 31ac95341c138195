package dev.converge.replica.entity;

import dev.converge.engine.fold.FoldException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.types.WireException;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.IncompatibleDataException;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.Existence;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.entity.storage.EntityErrors;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.JournalFold;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Gives derived data, such as indexes, the present states of one partition's entities. It loads
 * only recently updated ones, so a scan of many entities does not evict the busy ones. Thread-safe.
 */
public final class StateReader {
  /** How long a live entity may take to respond before its journal is folded instead. */
  private static final Duration LIVE_LIMIT = Duration.ofSeconds(1);

  private final EntityRuntime runtime;
  private final RecentRepairs repairs;
  private final List<Observation> observations = new CopyOnWriteArrayList<>();

  /**
   * The state of an entity.
   *
   * @param state null if the entity is erased or does not exist
   * @param isComplete false if the deployed code skipped events or properties, so that other code
   *     may give another state
   * @param lastMillis the time of its newest event
   */
  public record Reading<S>(@Nullable S state, boolean isComplete, long lastMillis) {}

  /** A receiver of state changes. Its methods run on shared threads and must not block or throw. */
  public interface Observer {
    /**
     * Offers the state after a local write, which saves reading it.
     *
     * @param position the state includes the entity's rows up to this journal position
     * @param bytes the estimated heap of the state
     */
    void stored(String key, Reading<?> reading, long position, long bytes);

    /** Reports that an entity's state may have changed without a new row. */
    void repaired(String key);

    /** Reports that any state may have changed without a new row. */
    void replaced();
  }

  private record Observation(Set<String> types, Observer observer) {}

  StateReader(EntityRuntime runtime) {
    this.runtime = runtime;
    this.repairs = new RecentRepairs(runtime);
  }

  /**
   * Adds an observer, which receives the states of these types. It is notified of recent repairs
   * immediately, because the node may have crashed before they were handled. Blocks.
   */
  public void observe(Set<String> types, Observer observer) {
    observations.add(new Observation(Set.copyOf(types), observer));
    repairs.keys().forEach(observer::repaired);
  }

  /** Records that an entity is about to be repaired. Blocks. */
  public void repairing(String key) {
    repairs.add(key);
  }

  /**
   * Returns a state that includes every row committed before the call. Asks the entity if it is in
   * memory, and otherwise folds its journal. Blocks. A failure of the type's code is a {@link
   * FoldException} or a {@code UserCodeException}.
   *
   * @param isWanted false to end a long fold with a {@code CancellationException}
   * @throws EntityUnavailableException caused by a {@link JournalException} if the journal cannot
   *     be read now
   */
  public <S> Reading<S> read(EntityType<?, ?, S> type, String id, BooleanSupplier isWanted) {
    String key = type.key(id);
    try {
      Reading<S> reading = runtime.isErased(key) ? nothing() : present(type, key, isWanted);
      return runtime.isErased(key) ? nothing() : reading;
    } catch (JournalException
        | UnreadableException
        | IncompatibleDataException
        | JournalFold.TooLargeException e) {
      if (runtime.isErased(key)) {
        return nothing();
      }
      throw EntityErrors.unreadable(e);
    }
  }

  /**
   * Returns whether an entity with rows {@linkplain Existence exists}, without folding it. That
   * costs a query, so only the entities of linearizable types are examined. Blocks.
   */
  public boolean exists(EntityType<?, ?, ?> type, String key) {
    return !type.isLinearizable() || !hasOnlyAttempts(key);
  }

  private boolean hasOnlyAttempts(String key) {
    try {
      for (long after = 0; ; ) {
        List<LogRow> next = runtime.log().entityRows(key, after, 1, 1);
        if (next.isEmpty()) {
          return runtime.checkpoints().newest(key).isEmpty();
        }
        if (next.get(0).entry() instanceof LogEntry.Event event
            && Existence.follows(event.record().fields())) {
          return false;
        }
        after = next.get(0).position();
      }
    } catch (DamagedRowException | WireException e) {
      return false; // a list must show what needs a repair
    }
  }

  /**
   * Visits the state that each of an entity's rows has left at the replica that wrote it, which
   * this node may never have had. Usually costs one fold for each replica. Blocks, and throws if a
   * state cannot be folded.
   *
   * @param rows consecutive rows of the entity, in the journal's order
   * @param visitor must neither modify nor keep a state
   */
  public <S> void atOrigins(
      EntityType<?, ?, S> type, String key, List<LogRow> rows, Consumer<S> visitor) {
    new FinalStates(runtime).atOrigins(type, key, rows, visitor);
  }

  private static <S> Reading<S> nothing() {
    return new Reading<>(null, true, 0);
  }

  @SuppressWarnings("unchecked") // the live entity of a key has that key's type
  private <S> Reading<S> present(EntityType<?, ?, S> type, String key, BooleanSupplier isWanted) {
    Optional<Reading<?>> live = ask(key, this::awaitDispatch).join();
    if (live.isPresent()) {
      return (Reading<S>) live.get();
    }
    try {
      return fold(type, key, isWanted);
    } catch (UnreadableException e) {
      // Compaction may have removed rows between the reads of the snapshot and of the journal.
      return fold(type, key, isWanted);
    }
  }

  /**
   * Works like {@link #read} for those of some entities that are in memory or were just updated,
   * and respond. It asks them all at once, since each round trip to an actor is slow on a busy
   * node. Blocks.
   */
  public Map<String, Reading<?>> readLive(Collection<String> keys) {
    Map<String, CompletableFuture<Optional<Reading<?>>>> asked = new HashMap<>();
    if (!keys.isEmpty() && awaitDispatch()) {
      keys.forEach(key -> asked.put(key, isWorthLoading(key) ? load(key) : ask(key, () -> true)));
    }
    Map<String, Reading<?>> readings = new HashMap<>();
    asked.forEach((key, response) -> response.join().ifPresent(it -> readings.put(key, it)));
    return readings;
  }

  private boolean isWorthLoading(String key) {
    return runtime.directory().slot(key) == null && runtime.coldReads().wasUsed(key);
  }

  private CompletableFuture<Optional<Reading<?>>> load(String key) {
    EntityMsg.Query<Optional<Reading<?>>> query = newQuery();
    runtime.give(key, query);
    return responseTo(query);
  }

  /** A row is in the journal a moment before it is in the entity's inbox. */
  private boolean awaitDispatch() {
    return runtime
        .dispatchProgress()
        .await(runtime.log().held(), LIVE_LIMIT)
        .handle((_, error) -> error == null)
        .join();
  }

  private CompletableFuture<Optional<Reading<?>>> ask(String key, BooleanSupplier hasRows) {
    EntityHandle handle = runtime.directory().slot(key);
    if (handle == null || handle.cacheEntry.isLeaving() || handle.isOutdated.get()) {
      return CompletableFuture.completedFuture(Optional.empty());
    }
    EntityMsg.Query<Optional<Reading<?>>> query = newQuery();
    return hasRows.getAsBoolean() && handle.give(query)
        ? responseTo(query)
        : CompletableFuture.completedFuture(Optional.empty());
  }

  private static EntityMsg.Query<Optional<Reading<?>>> newQuery() {
    return new EntityMsg.Query<>(live -> ifExact(live.memory()), new CompletableFuture<>());
  }

  private static CompletableFuture<Optional<Reading<?>>> responseTo(
      EntityMsg.Query<Optional<Reading<?>>> query) {
    // The fold reports a failure if it persists.
    return query
        .response()
        .orTimeout(LIVE_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .exceptionally(_ -> Optional.empty());
  }

  private <C, E, S> Reading<S> fold(
      EntityType<C, E, S> type, String key, BooleanSupplier isWanted) {
    EntityStorage.Load load =
        new EntityStorage.Load(
            List.of(), FoldLimits.DEFAULT, false, Long.MAX_VALUE, Integer.MAX_VALUE, isWanted);
    try {
      return reading(runtime.storage(type, key).load(load).finish());
    } catch (JournalException
        | UnreadableException
        | JournalFold.TooLargeException
        | EntityUnavailableException
        | FoldException
        | CancellationException e) {
      throw e;
    } catch (Throwable e) {
      throw UserCode.failure("the entity's factory, emptyState, a codec or an upcaster", e);
    }
  }

  static Optional<Reading<?>> ifExact(EntityMemory<?, ?> memory) {
    if (memory.hasDeferred()) {
      return Optional.empty();
    }
    Reading<?> reading = reading(memory);
    return memory.missed() == null ? Optional.of(reading) : Optional.empty();
  }

  private static <S> Reading<S> reading(EntityMemory<S, ?> memory) {
    S state = memory.replica().state();
    return new Reading<>(
        memory.exists() ? state : null,
        memory.isComplete(),
        memory.replica().latestTime().millis());
  }

  /** Offers the state of a live entity whose events are all stored; called by its actor. */
  void stored(String type, String key, EntityMemory<?, ?> memory) {
    for (Observation observation : observations) {
      if (observation.types().contains(type)) {
        offer(observation.observer(), key, memory);
      }
    }
  }

  private static void offer(Observer observer, String key, EntityMemory<?, ?> memory) {
    Optional<Reading<?>> reading;
    try {
      reading = ifExact(memory);
    } catch (FoldException e) {
      return; // the observer meets the failure when it reads the state
    }
    if (reading.isPresent()) {
      long bytes = memory.stateSize().bytes();
      observer.stored(key, reading.get(), memory.lastPosition(), bytes);
    }
  }

  void repaired(String key) {
    observations.forEach(observation -> observation.observer().repaired(key));
  }

  void replaced() {
    runtime.directory().slots.values().forEach(handle -> handle.isOutdated.set(true));
    observations.forEach(observation -> observation.observer().replaced());
  }
}
