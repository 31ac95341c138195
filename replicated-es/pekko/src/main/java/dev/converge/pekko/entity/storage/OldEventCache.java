package dev.converge.pekko.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.replica.EntityReplica;
import dev.converge.pekko.entity.memory.EntityMemory;
import dev.converge.pekko.entity.memory.FoldLimits;
import dev.converge.pekko.entity.storage.HistoryFold.Position;
import dev.converge.pekko.entity.storage.HistoryFold.Wanted;
import dev.converge.pekko.memory.MemoryBudget;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.function.LongSupplier;

/**
 * Answers queries about events that have left memory, and keeps each fold for a while, so that a
 * reader of consecutive pages folds every event once. Thread-safe; blocks on the database.
 */
public final class OldEventCache {
  private final FoldCache<HistoryFold<?, ?>> folds;
  private final AppliedEventCache applied;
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
            budget.bytes(MemoryBudget.Cache.OLD_EVENTS) / 4 * 3,
            history -> EntityMemory.BASE_BYTES + history.fold().bytes()),
        new AppliedEventCache(nanoTime, budget.bytes(MemoryBudget.Cache.OLD_EVENTS) / 4),
        limits,
        spacing,
        "");
  }

  private OldEventCache(
      FoldCache<HistoryFold<?, ?>> folds,
      AppliedEventCache applied,
      FoldLimits limits,
      int spacing,
      String prefix) {
    this.folds = folds;
    this.applied = applied;
    this.limits = limits;
    this.spacing = spacing;
    this.prefix = prefix;
  }

  /** Returns a cache for one journal, which competes with the other views for the same memory. */
  public OldEventCache viewFor(String owner) {
    return new OldEventCache(folds, applied, limits, spacing, owner + "/");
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

  /**
   * Returns the outcomes of those of the events that the journal still has.
   *
   * <p>A backlog of the feed or of a hook can alternate among more entities than there is room for
   * folds. A new fold therefore also leaves the much smaller {@link AppliedEvents}.
   */
  public <S, E> Map<Dot, Folded<E>> outcomes(
      EntityStorage<S, E> storage, Set<Dot> dots, Position gone) {
    String key = prefix + storage.key();
    long version = applied.version();
    boolean hasFold = folds.contains(key);
    AppliedEvents next = applied.get(key);
    if (next != null && dots.contains(next.last())) {
      applied.remove(key);
    }
    Map<Dot, Folded<E>> fromRows = next == null || hasFold ? null : next.read(storage, dots);
    if (fromRows != null) {
      return fromRows;
    }
    return lookAtMemory(
        storage,
        Wanted.events(dots),
        gone,
        memory -> {
          Map<Dot, Folded<E>> found = new HashMap<>();
          dots.forEach(dot -> memory.replica().eventByDot(dot).ifPresent(it -> found.put(dot, it)));
          if (!hasFold) {
            applied.put(key, AppliedEvents.after(dots, memory), version);
          }
          return found;
        });
  }

  /** Evicts the folds that nobody has looked at for a while. */
  public void forgetIdle() {
    folds.forgetIdle();
    applied.expire();
  }

  /** Clears the cache after the journal's contents were replaced. */
  public void forgetAll() {
    folds.forgetAll(prefix);
    applied.invalidateAll(prefix);
  }

  /** Evicts an entity whose rows were repaired or removed. */
  public void forget(String key) {
    folds.forget(prefix + key);
    applied.invalidate(prefix + key);
  }
}
