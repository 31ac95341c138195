package dev.converge.replica.entity;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.entity.command.LiveEntity;
import dev.converge.replica.entity.memory.EntityKind;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.storage.EntityStorage;
import dev.converge.replica.entity.storage.FastPath;
import dev.converge.replica.entity.storage.SettledState;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.replication.ReplicaState.Frontier;
import java.util.List;
import java.util.concurrent.Executor;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Serves reads of entities that are not in memory from the journal, without making them live.
 * Anything unusual is left to the entity's actor, which raises the alarms and writes the snapshots.
 * Thread-safe; nothing blocks the caller.
 */
public final class ColdReads {
  /**
   * An entity becomes live if it is read within about so many uses of others after its last use.
   */
  private static final int RECENT = 1_024;

  private static final FoldLimits LIMITS = FoldLimits.DEFAULT;

  private final EntityRuntime runtime;

  /** Hashes of recently used keys. It has no lock, because a lost update costs only a load. */
  private final int[] recent = new int[RECENT];

  ColdReads(EntityRuntime runtime) {
    this.runtime = runtime;
  }

  /** Runs a client's query. Frequent ones go to the actor, which answers from memory. */
  public <C, E, S, A> void read(EntityType<C, E, S> type, String key, EntityMsg.Query<A> query) {
    if (isInUse(key) || isRepeated(key)) {
      runtime.give(key, query);
      return;
    }
    read(
        type,
        key,
        query,
        cold -> {
          LiveEntity<C, E, S> loaded = cold.loadState();
          // An actor that has started meanwhile may lag behind the journal, and reads must not go
          // back.
          return loaded == null || isInUse(key) ? null : query.query().apply(loaded);
        });
  }

  /**
   * Answers a query by {@code direct} if the entity is not in memory.
   *
   * @param direct may block; returns null to leave the query to the actor
   */
  <C, E, S, A> void read(
      EntityType<C, E, S> type,
      String key,
      EntityMsg.Query<A> query,
      Function<Entity<C, E, S>, @Nullable A> direct) {
    if (isInUse(key) || needsActor(key)) {
      runtime.give(key, query);
      return;
    }
    Executor executor = runtime.log().mayHave(key) ? runtime.blocking() : runtime.executor();
    executor.execute(() -> {
      if (query.response().isDone()) {
        return;
      }
      A response = attempt(type, key, direct);
      if (response == null || needsActor(key)) {
        runtime.give(key, query);
      } else {
        // The caller's continuation must not occupy a thread that loads need.
        runtime.executor().execute(() -> query.response().complete(response));
      }
    });
  }

  private <C, E, S, A> @Nullable A attempt(
      EntityType<C, E, S> type, String key, Function<Entity<C, E, S>, @Nullable A> direct) {
    try {
      return direct.apply(new Entity<>(type, key));
    } catch (Throwable e) {
      // If it is an error, the actor meets it again and reports it.
      FastPath.COLD_READ.failed(key, e);
      return null;
    }
  }

  /** Work gets its slot before it stops being in flight, so this order misses none. */
  private boolean isInUse(String key) {
    return runtime.directory().inFlight.any(key) || runtime.directory().slot(key) != null;
  }

  private boolean needsActor(String key) {
    Registry.Directory directory = runtime.directory();
    return directory.isStopping
        || runtime.isErased(key)
        || runtime.isRefolding(key)
        || directory.failing.containsKey(key)
        || directory.damaged.containsKey(key)
        || directory.incompatible.containsKey(key);
  }

  private boolean isRepeated(String key) {
    boolean isRepeated = wasUsed(key);
    used(key);
    return isRepeated;
  }

  /** Records a read or an update of an entity that is not in memory. */
  void used(String key) {
    int hash = EvictionOrder.hash(key);
    recent[Math.floorMod(hash, RECENT)] = hash;
  }

  boolean wasUsed(String key) {
    int hash = EvictionOrder.hash(key);
    return recent[Math.floorMod(hash, RECENT)] == hash;
  }

  /** An entity for the time of one read. */
  final class Entity<C, E, S> {
    private final String key;
    private final ReplicatedEntity<C, E, S> code;
    private final EntityKind<C, E, S> kind;

    private Entity(EntityType<C, E, S> type, String key) {
      this.key = key;
      this.code = type.factory().apply(Keys.idOf(key));
      this.kind =
          EntityKind.checked(
              type,
              code,
              runtime.handlerChecks(type.name()),
              new EntityAlarms(key, runtime)::mayDiverge);
    }

    EntityStorage<S, E> storage() {
      return new EntityStorage<>(
          key, kind, runtime.log(), runtime.checkpoints(), runtime.optionalSteps());
    }

    /** Folds the entity; returns null if it is due for a snapshot, large, or otherwise unusual. */
    @Nullable LiveEntity<C, E, S> load() {
      return fold(runtime.frontier(), true);
    }

    /**
     * Works like {@link #load}, from the settled state. It also stores that, because only the node
     * that ran the commands has done so.
     */
    private @Nullable LiveEntity<C, E, S> loadState() {
      BiConsumer<HistoryMark, byte[]> save = runtime.oldEvents().markWriter(storage());
      Frontier frontier = runtime.frontier();
      LiveEntity<C, E, S> loaded = fold(frontier, false);
      if (loaded != null && kind.isBuiltIn()) {
        EntityMemory<S, E> memory = loaded.memory();
        if (memory.replica().fold().size() >= SettledState.SPACING) {
          loaded.advance(frontier, Long.MAX_VALUE, null);
        }
        if (memory.replica().fold().released() - memory.coveredAtLoad() >= SettledState.SPACING) {
          SettledState.write(storage(), memory, save);
        }
      }
      return loaded;
    }

    /** The frontier is read before the rows, so that all which it makes final are among them. */
    private @Nullable LiveEntity<C, E, S> fold(Frontier frontier, boolean needsEvents) {
      long maxRows = Math.min(LIMITS.fewEvents(), runtime.checkpointEvents()) - 1;
      EntityMemory<S, E> memory =
          storage()
              .loadIfShort(
                  new EntityStorage.Load(
                      List.of(), LIMITS, false, maxRows, Refolder.SMALL_BYTES, () -> true),
                  needsEvents);
      if (memory == null
          || memory.isTentative()
          || memory.lateEvents() > 0
          || !memory.isComplete()) {
        return null;
      }
      LiveEntity<C, E, S> loaded =
          new LiveEntity<>(kind, Keys.idOf(key), code, memory, runtime.clock(), runtime::isInSet);
      loaded.knows(frontier);
      memory.replica().fold().markFinal(frontier.finalTime());
      return loaded.hasConflicts() == runtime.isConflicted(key)
              && loaded.setAside().size() == runtime.setAsideOf(key)
          ? loaded
          : null;
    }
  }
}
