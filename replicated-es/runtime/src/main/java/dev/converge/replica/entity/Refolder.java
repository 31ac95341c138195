package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.entity.memory.AuthorRetention;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.entity.storage.EntityErrors;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.JournalFold;
import dev.converge.replica.threads.Failures;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Folds an entity's journal for its actor, to load it or to give it what its memory lacks. A short
 * fold blocks the entity. A long one runs in the background, and blocks it only to catch up at the
 * end. Confined to the actor.
 *
 * <pre>
 * idle → blocking → idle
 * idle → blocking → background → blocking → idle
 * </pre>
 */
final class Refolder<S, E> {
  /** The most rows that an entity's callers wait for. */
  private static final long SHORT_ROWS = 5_000;

  /**
   * A load that meets a larger event or snapshot continues in the background. Decoding one can take
   * a hundred times its size, so only a few are decoded at a time, and small loads do not wait.
   */
  static final int SMALL_BYTES = 64 << 10;

  private enum Phase {
    IDLE,
    BLOCKING,
    BACKGROUND
  }

  private final EntityStorage<S, E> storage;
  private final EntityHost host;
  private final EntityHandle handle;
  private final AuthorRetention retention = new AuthorRetention();

  /** What {@link #command} has asked for so far; a snapshot must meet all of it. */
  private final Set<RefoldNeed> commandNeeds = new LinkedHashSet<>();

  private EntityMsg.@Nullable Work command;
  private Phase phase = Phase.IDLE;
  private List<RefoldNeed> needs = List.of();
  private boolean isLoad;
  private long startedAt;

  /**
   * Grows with each late event, so that ordinary replication lag does not cause fold after fold.
   */
  private long leastTailBytes;

  /** A long fold that waits for the entity to pause. */
  private @Nullable JournalFold<S, E> caughtUp;

  /** Keeps the entity in memory during a long fold, which would otherwise be started again. */
  private @Nullable CompletableFuture<Void> pin;

  private volatile boolean isWanted = true;

  Refolder(EntityStorage<S, E> storage, EntityHost host, EntityHandle handle) {
    this.storage = storage;
    this.host = host;
    this.handle = handle;
  }

  /** Returns how many bytes of events the entity may keep in memory. */
  long tailBytes() {
    return Math.max(leastTailBytes, host.tailBytes());
  }

  boolean isIdle() {
    return phase == Phase.IDLE;
  }

  /** Returns whether the entity must not change until the fold ends. */
  boolean isBlocking() {
    return phase == Phase.BLOCKING;
  }

  /**
   * Returns whether the memory must keep its events for a batch. Unlike a single command, a batch
   * is not the first work after the fold that it asked for, and would ask again indefinitely.
   */
  boolean keepsEventsForBatch() {
    return command instanceof EntityMsg.Hold && isIdle() && !command.response().isDone();
  }

  /** Returns the LSNs after which events stay in memory for late commands, or null. */
  @Nullable VersionVector retainedAfter() {
    return retention.limit(host.nanoTime());
  }

  /** Records what a command needs of the next folds, until it is answered. */
  void wantedBy(EntityMsg.Work work, RefoldNeed wanted) {
    if (work != command) {
      commandNeeds.clear();
    }
    command = work;
    commandNeeds.add(wanted);
  }

  /**
   * Starts a fold, which ends with {@link EntityMsg.Loaded} or {@link EntityMsg.ReadFailed}.
   *
   * @param ofRows what stored events need
   * @param isLoad whether the entity has no memory, so that one with deferred events will do
   */
  void start(Collection<RefoldNeed> ofRows, boolean isLoad) {
    if (command != null && command.response().isDone()) {
      command = null;
      commandNeeds.clear();
    }
    needs = new ArrayList<>(ofRows);
    needs.addAll(commandNeeds);
    this.isLoad = isLoad;
    startedAt = host.nanoTime();
    if (!ofRows.isEmpty()) {
      leastTailBytes = Math.min(EntityRuntime.MAX_TAIL_BYTES, 4 * tailBytes());
    }
    phase = Phase.BLOCKING;
    handle.isFolding.set(true);
    EntityStorage.Load load = load(SHORT_ROWS, isLoad ? SMALL_BYTES : Integer.MAX_VALUE);
    run(
        host.log().mayHave(handle.key) ? host.blocking() : Runnable::run,
        () -> {
          if (host.log().isErased(handle.key)) {
            throw EntityErrors.erased(host.log(), handle.key);
          }
          try {
            return new EntityMsg.Loaded(storage.load(load));
          } catch (JournalFold.TooLongException e) {
            return new EntityMsg.FoldIsLong(e.hasManyRows);
          }
        });
  }

  private EntityStorage.Load load(long maxRows, int maxBytes) {
    return new EntityStorage.Load(
        needs,
        FoldLimits.of(tailBytes()),
        isLoad && needs.isEmpty(),
        maxRows,
        maxBytes,
        () -> isWanted);
  }

  /** Starts the fold again in the background. */
  void isLong(boolean hasManyRows) {
    phase = Phase.BACKGROUND;
    if (pin == null) {
      pin = new CompletableFuture<>();
      handle.pending.add(pin);
    }
    EntityStorage.Load load = load(hasManyRows ? Long.MAX_VALUE : SHORT_ROWS, Integer.MAX_VALUE);
    Executor ofMany = isLoad ? host.longLoads() : host.longFolds();
    run(
        hasManyRows ? ofMany : host.largeLoads(),
        () -> {
          JournalFold<S, E> fold;
          try {
            fold = storage.load(load);
          } catch (JournalFold.TooLongException e) {
            return new EntityMsg.FoldIsLong(true);
          }
          long rows;
          do {
            rows = fold.catchUp(load.isWanted());
          } while (rows > SHORT_ROWS); // also past deferred events: the rest blocks the entity
          return new EntityMsg.CaughtUp(fold);
        });
  }

  void caughtUp(JournalFold<S, E> fold) {
    caughtUp = fold;
  }

  /** Blocks the entity for the last rows of a long fold, if one waits; nothing is being stored. */
  void finishIfCaughtUp() {
    JournalFold<S, E> fold = caughtUp;
    if (fold != null) {
      caughtUp = null;
      phase = Phase.BLOCKING;
      // Later rows come through the inbox. A fold that waited for them might never end.
      fold.endAt(handle.inbox.rows.clear());
      run(
          host.blocking(),
          () -> {
            fold.catchUp(() -> isWanted);
            return new EntityMsg.Loaded(fold);
          });
    }
  }

  /** Records the end of a fold. */
  @SuppressWarnings("CollectionUndefinedEquality") // futures are compared by identity
  void ended() {
    VersionVector seen = command instanceof EntityMsg.Write write ? write.request().seen() : null;
    if (seen != null) {
      retention.folded(seen, startedAt, host.nanoTime());
    }
    phase = Phase.IDLE;
    handle.isFolding.set(false);
    if (pin != null) {
      handle.pending.remove(pin);
      pin = null;
    }
  }

  /** Ends a fold in progress, as the entity has stopped. */
  void cancel() {
    isWanted = false;
    ended();
  }

  private void run(Executor executor, Supplier<EntityMsg> fold) {
    CompletableFuture.supplyAsync(fold, executor)
        .exceptionally(error -> new EntityMsg.ReadFailed(Failures.cause(error)))
        .thenAccept(handle::tell);
  }
}
