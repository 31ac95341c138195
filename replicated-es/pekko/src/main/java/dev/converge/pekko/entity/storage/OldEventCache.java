package dev.converge.pekko.entity.storage;

import dev.converge.engine.replica.EntityReplica;
import dev.converge.pekko.entity.memory.EntityMemory;
import dev.converge.pekko.entity.memory.FoldLimits;
import dev.converge.pekko.entity.storage.HistoryFold.Position;
import dev.converge.pekko.entity.storage.HistoryFold.Wanted;
import dev.converge.pekko.memory.MemoryBudget;
import java.util.Objects;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Answers queries about events that have left memory, and keeps each fold for a while, so that a
 * reader of consecutive pages folds every event once. Thread-safe; blocks on the database.
 */
public final class OldEventCache {
  private final FoldCache<HistoryFold<?, ?>> folds;
  private final FoldLimits limits;
  private final int spacing;

  /** Separates the folds of this view from those of other journals. */
  private final String prefix;

  /**
   * Creates the instance for a node.
   *
   * @param spacing at least so many events lie between two marks in a history
   */
  public OldEventCache(LongSupplier nanoTime, FoldLimits limits, int spacing, MemoryBudget budget) {
    this(
        new FoldCache<HistoryFold<?, ?>>(
            nanoTime,
            budget.bytes(MemoryBudget.Cache.OLD_EVENTS),
            history -> EntityMemory.BASE_BYTES + history.fold().bytes()),
        limits,
        spacing,
        "");
  }

  private OldEventCache(
      FoldCache<HistoryFold<?, ?>> folds, FoldLimits limits, int spacing, String prefix) {
    this.folds = folds;
    this.limits = limits;
    this.spacing = spacing;
    this.prefix = prefix;
  }

  /** Returns a cache for one journal, which competes with the other views for the same memory. */
  public OldEventCache viewFor(String owner) {
    return new OldEventCache(folds, limits, spacing, owner + "/");
  }

  /**
   * Runs a query on old events.
   *
   * @param gone the end of what has left memory
   * @param query runs on a replica that has the wanted events, and possibly more
   */
  public <S, E, A> A look(
      EntityStorage<S, E> storage,
      Wanted wanted,
      Position gone,
      Function<EntityReplica<S, E>, A> query) {
    return lookAtMemory(storage, wanted, gone, memory -> query.apply(memory.replica()));
  }

  /** Works like {@link #look}, for a query that also needs the events' positions. */
  @SuppressWarnings("unchecked") // an entity is always asked for with its own type
  public <S, E, A> A lookAtMemory(
      EntityStorage<S, E> storage,
      Wanted wanted,
      Position gone,
      Function<EntityMemory<S, E>, A> query) {
    OldEvents<S, E> old = new OldEvents<>(storage, limits, spacing);
    return Objects.requireNonNull(
        folds.look(
            prefix + storage.key(),
            history -> history.progressTowards(wanted),
            kept -> old.read((HistoryFold<S, E>) kept, wanted, gone),
            history -> query.apply(((HistoryFold<S, E>) history).memory())));
  }

  /** Evicts the folds that nobody has looked at for a while. */
  public void forgetIdle() {
    folds.forgetIdle();
  }

  /** Clears the cache after the journal's contents were replaced. */
  public void forgetAll() {
    folds.forgetAll(prefix);
  }

  /** Evicts an entity whose rows were repaired or removed. */
  public void forget(String key) {
    folds.forget(prefix + key);
  }
}
