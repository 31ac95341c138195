package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.storage.HistoryFold.Position;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.wire.LogRow;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events that have left memory, with their outcomes and states, for one journal. The
 * first reader folds them and stores the results; later ones join those with the rows. Thread-safe;
 * reads block on the database and propagate its errors unchanged.
 */
public final class OldEvents {
  private final ResultStore store;
  private final ReaderStates states;
  private final FoldLimits limits;
  private final int spacing;

  /** The last look-up of each entity that is being read. */
  private final Map<String, CompletableFuture<Boolean>> turns = new ConcurrentHashMap<>();

  /**
   * Creates the reader.
   *
   * @param isRepairing tells by an entity's key whether its snapshots are being replaced
   * @param spacing at least so many events lie between two history marks
   */
  public OldEvents(
      CheckpointStore snapshots,
      Predicate<String> isRepairing,
      ReaderStates states,
      FoldLimits limits,
      int spacing) {
    this.store = new ResultStore(snapshots, isRepairing);
    this.states = states;
    this.limits = limits.withBatch(Math.min(limits.batch(), spacing));
    this.spacing = spacing;
  }

  /**
   * Returns those of the events that the journal still has, in the total order.
   *
   * @param atHand any of their rows that the caller has just read
   * @param gone the end of what has left memory
   */
  public <S, E> List<PastEvent<S, E>> find(
      EntityStorage<S, E> storage,
      Set<Dot> dots,
      List<LogRow> atHand,
      boolean needsStates,
      Position gone) {
    return inTurn(
        storage.key(),
        () -> {
          ResultStore.View results = store.open(storage, gone.dots());
          ReaderStates.Of<S> previous = previous(storage, results, needsStates);
          List<PastEvent<S, E>> found =
              new ResultReader<>(storage, results, gone.finalTime())
                  .having(atHand)
                  .events(dots, previous);
          if (found.size() < dots.size()) {
            Set<Dot> left = new HashSet<>(dots);
            found.forEach(one -> left.remove(one.outcome().dot()));
            found.addAll(fold(storage, results, new WantedEvents.ByDot(left), needsStates, gone));
            found.sort(Comparator.comparingLong(PastEvent::index));
            if (previous != null && !found.isEmpty()) {
              previous.put(found.getLast(), null);
            }
          }
          return found;
        });
  }

  /**
   * Returns a page of the history up to {@code gone}. It begins later if events were compacted, and
   * may end once it has {@code maxBytes}.
   */
  public <S, E> List<PastEvent<S, E>> page(
      EntityStorage<S, E> storage, int from, int limit, long maxBytes, Position gone) {
    return inTurn(
        storage.key(),
        () -> {
          ResultStore.View results = store.open(storage, gone.dots());
          ResultReader<S, E> reader = new ResultReader<>(storage, results, gone.finalTime());
          long end = Math.min((long) from + limit, gone.events());
          List<PastEvent<S, E>> found = reader.page(from, end, maxBytes);
          long next = (long) from + found.size();
          if (next < end && reader.bytesRead() <= maxBytes) {
            WantedEvents wanted =
                new WantedEvents.Page(next, limit - found.size(), maxBytes - reader.bytesRead());
            List<PastEvent<S, E>> rest = fold(storage, results, wanted, false, gone);
            if (found.isEmpty() || (!rest.isEmpty() && rest.get(0).index() == next)) {
              found.addAll(rest);
            }
          }
          return found;
        });
  }

  /** Returns a writer of marks that does nothing after a repair; call it before reading rows. */
  public BiConsumer<HistoryMark, byte[]> markWriter(EntityStorage<?, ?> storage) {
    return store.open(storage, null)::saveMark;
  }

  /** Begins a look-up in an entity that is not in memory. */
  public <S, E> Unloaded<S, E> unloaded(
      EntityStorage<S, E> storage, Set<Dot> dots, boolean needsStates) {
    return new Unloaded<>(storage, dots, needsStates);
  }

  /** A look-up of final events that loads the entity only if their results are not stored. */
  public final class Unloaded<S, E> {
    private final EntityStorage<S, E> storage;
    private final Set<Dot> dots;
    private final boolean needsStates;
    private final ResultStore.View results;

    private Unloaded(EntityStorage<S, E> storage, Set<Dot> dots, boolean needsStates) {
      this.storage = storage;
      this.dots = dots;
      this.needsStates = needsStates;
      this.results = store.open(storage, null);
    }

    /** Returns those of the events whose results are stored. */
    public List<PastEvent<S, E>> stored(List<LogRow> atHand) {
      return new ResultReader<>(storage, results, HybridTimestamp.ZERO)
          .having(atHand)
          .events(dots, previous(storage, results, needsStates));
    }

    /** Stores the final results of an exact load, if the reader is likely to need more of them. */
    public void loaded(EntityMemory<S, E> memory) {
      IndexedFold<S, E> fold = memory.replica().fold();
      List<Folded<E>> events =
          fold.history(0, Integer.MAX_VALUE).events().stream().takeWhile(Folded::isFinal).toList();
      long ahead =
          events.stream()
              .map(Folded::dot)
              .dropWhile(dot -> !dots.contains(dot))
              .filter(dot -> !dots.contains(dot))
              .count();
      if (ahead > HistoryFold.FEW_AHEAD) {
        ResultWriter<S, E> writer =
            new ResultWriter<>(
                storage, memory, results, needsStates, fold.released() > 0, events.size());
        writer.add(events);
        writer.flush();
      }
    }
  }

  private <S> ReaderStates.@Nullable Of<S> previous(
      EntityStorage<S, ?> storage, ResultStore.View results, boolean needsStates) {
    return needsStates ? states.of(results.generation, storage.key()) : null;
  }

  private <S, E> List<PastEvent<S, E>> fold(
      EntityStorage<S, E> storage,
      ResultStore.View results,
      WantedEvents wanted,
      boolean needsStates,
      Position gone) {
    return HistoryFold.run(
        new HistoryFold.Task<>(storage, results, wanted, needsStates, gone, limits, spacing));
  }

  /** Concurrent readers of an entity take turns, so that only the first one folds. */
  private <A> A inTurn(String key, Supplier<A> read) {
    CompletableFuture<Boolean> own = new CompletableFuture<>();
    CompletableFuture<Boolean> earlier = turns.put(key, own);
    try {
      if (earlier != null) {
        earlier.join();
      }
      return read.get();
    } finally {
      turns.remove(key, own);
      own.complete(true);
    }
  }

  /** Reports that a repair or an import, which deletes stored results itself, changes the data. */
  public void dataChanged() {
    store.renew();
  }

  /** Deletes the results of an entity whose final events have changed. Does not block. */
  public void invalidate(String key) {
    store.delete(key);
  }
}
