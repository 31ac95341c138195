package dev.converge.pekko.entity;

import dev.converge.engine.fold.UserCode;
import dev.converge.engine.replica.EntityReplica;
import dev.converge.pekko.entity.Stretch.Place;
import dev.converge.pekko.entity.Stretch.Wanted;
import dev.converge.pekko.memory.MemoryBudget;
import dev.converge.pekko.replication.ReplicaState.Frontier;
import dev.converge.pekko.snapshot.CheckpointStore;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Queries about events that have left memory. They fold a stretch of the history, or all of it if
 * the type stores no states or the journal has too little. Each fold is cached for a while after
 * use.
 *
 * <p>Thread-safe; blocks on the database.
 */
final class WholeEntities {
  /** The estimated heap of a small event in a fold. */
  private static final long EVENT_BYTES = 600;

  private final KeptFolds<Whole<?, ?>> whole;
  private final KeptFolds<Stretch<?, ?>> stretches;
  private final int spacing;
  private final Executor later;

  /**
   * An entity in memory from its first event on.
   *
   * @param memory the entity
   * @param position all rows up to there are in it
   */
  record Whole<S, E>(EntityMemory<S, E> memory, long position) {}

  /**
   * Creates the instance for a node.
   *
   * @param spacing at least so many events lie between two marks in a history
   * @param later stores them, when who looked has got an answer
   */
  WholeEntities(LongSupplier nanoTime, int spacing, Executor later, MemoryBudget budget) {
    this.spacing = spacing;
    this.later = later;
    long bytes = budget.bytes(MemoryBudget.Share.CACHES) / 16;
    this.whole = new KeptFolds<>(nanoTime, bytes, fold -> weight(fold.memory()));
    this.stretches = new KeptFolds<>(nanoTime, bytes, fold -> weight(fold.memory()));
  }

  WholeEntities(LongSupplier nanoTime, int spacing, Executor later) {
    this(nanoTime, spacing, later, MemoryBudget.ofHeap());
  }

  private static long weight(EntityMemory<?, ?> memory) {
    var fold = memory.replica().fold();
    return EntityHandle.BASE_BYTES + (fold.size() - fold.released()) * EVENT_BYTES;
  }

  /**
   * Asks something of old events.
   *
   * @param gone the end of what has left memory
   * @param question gives what does not change when more events come
   * @return null if that takes {@link #look}
   */
  @SuppressWarnings("unchecked") // an entity is always asked for with its own type
  <S, E, A> @Nullable A lookAtOld(
      String key,
      EntityKind<?, E, S> kind,
      EntityStorage<S, E> archive,
      CheckpointStore store,
      Wanted wanted,
      Place gone,
      Function<EntityReplica<S, E>, A> question) {
    if (kind.form() == null) {
      return null;
    }
    OldEvents<S, E> old = new OldEvents<>(key, kind, archive, store, spacing);
    Found<A> found =
        stretches.look(
            key,
            kept -> kept != null && kept.has(wanted, gone) ? kept : old.read(wanted, gone),
            stretch ->
                new Found<>(
                    question.apply(((Stretch<S, E>) stretch).memory().replica()),
                    old.isLong((Stretch<S, E>) stretch)));
    if (found == null) {
      return null;
    }
    if (found.isLong()) {
      later.execute(
          () ->
              stretches.look(
                  key,
                  kept -> kept,
                  stretch -> {
                    try {
                      old.mark((Stretch<S, E>) stretch);
                    } catch (Throwable e) {
                      throw UserCode.failure("marking the history of " + key, e);
                    }
                    return stretch;
                  }));
    }
    return found.answer();
  }

  private record Found<A>(A answer, boolean isLong) {}

  /**
   * Asks something of all of an entity, as far back as the journal and the checkpoints go.
   *
   * @param frontier the newest one, all rows of which are in the journal
   * @param question gives what does not change when more events come
   */
  @SuppressWarnings("unchecked") // as above
  <S, E, A> A look(
      String key,
      EntityStorage<S, E> archive,
      Supplier<Frontier> frontier,
      Function<EntityReplica<S, E>, A> question) {
    return Objects.requireNonNull(
        whole.look(
            key,
            before -> archive.everything((Whole<S, E>) before, frontier),
            now -> question.apply(((Whole<S, E>) now).memory().replica())));
  }

  /** Lets go those that nobody has looked at for a while. */
  void forgetIdle() {
    whole.forgetIdle();
    stretches.forgetIdle();
  }

  /** Clears the cache after the journal's contents were replaced. */
  void forgetAll() {
    whole.forgetAll();
    stretches.forgetAll();
  }

  /** Evicts an entity whose rows were repaired or removed. */
  void forget(String key) {
    whole.forget(key);
    stretches.forget(key);
  }
}
