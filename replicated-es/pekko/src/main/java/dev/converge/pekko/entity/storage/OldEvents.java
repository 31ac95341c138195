package dev.converge.pekko.entity.storage;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.engine.fold.IndexedFold;
import dev.converge.engine.fold.UserCode;
import dev.converge.engine.replica.EntityReplica;
import dev.converge.pekko.entity.memory.FoldLimits;
import dev.converge.pekko.entity.memory.RefoldNeed;
import dev.converge.pekko.entity.memory.Trimmer;
import dev.converge.pekko.entity.storage.HistoryFold.Position;
import dev.converge.pekko.entity.storage.HistoryFold.Wanted;
import dev.converge.pekko.journal.history.HistoryMark;
import dev.converge.pekko.snapshot.EntitySnapshot;
import dev.converge.pekko.snapshot.SnapshotCodec;
import dev.converge.pekko.wire.CborRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * Reads the events of an entity that have left memory, with their outcomes, in bounded memory.
 *
 * <p>A fold that starts at a snapshot gives the following events the same outcomes as a complete
 * fold. If an event had not seen enough of what the snapshot covers, an older snapshot is used. A
 * fold stores snapshots of final events as history marks, so that the next fold is short.
 *
 * <p>Blocks on the database and propagates its errors unchanged.
 */
public final class OldEvents<S, E> {
  /** The least number of events between two marks. */
  public static final int SPACING = 1_000;

  /** Larger marks are farther apart, in proportion. */
  private static final int MARK_BYTES = 32_000;

  /**
   * The most heap for events that are not wanted, and stay only as conflicting events for a mark.
   */
  private static final long MAX_STAYING_BYTES = 4 << 20;

  private final EntityStorage<S, E> storage;
  private final FoldLimits limits;
  private final int least;

  /**
   * Creates a reader.
   *
   * @param spacing at least so many events lie between two marks
   */
  OldEvents(EntityStorage<S, E> storage, FoldLimits limits, int spacing) {
    this.storage = storage;
    this.limits = limits.withBatch(Math.min(limits.batch(), spacing));
    this.least = spacing;
  }

  /**
   * Returns a fold that has all wanted events in memory that the journal still has.
   *
   * @param kept an earlier result, to continue with if possible
   * @param gone the end of what has left memory
   */
  HistoryFold<S, E> read(@Nullable HistoryFold<S, E> kept, Wanted wanted, Position gone) {
    HistoryFold<S, E> found = kept != null && kept.reaches(wanted, gone) ? kept : null;
    if (found != null) {
      advance(found, wanted);
    }
    if (found == null || !found.fold().wants().isEmpty() || !found.isCurrent(gone)) {
      found = search(wanted, gone);
    }
    EntityReplica<S, E> replica = found.memory().replica();
    HybridTimestamp finalTime =
        found
            .end()
            .finalTime()
            .max(found.end().dots().equals(gone.dots()) ? gone.finalTime() : HybridTimestamp.ZERO);
    // No further than it has folded, or the next events would count as having come too late.
    HybridTimestamp latest = replica.latestTime();
    replica.fold().markFinal(latest.compareTo(finalTime) < 0 ? latest : finalTime);
    return found;
  }

  private HistoryFold<S, E> search(Wanted wanted, Position gone) {
    String key = storage.key();
    List<HistoryMark> marks = storage.snapshotStore().marks(key);
    List<Position> ends =
        marks.stream()
            .filter(mark -> !TentativeSnapshots.isTentative(mark))
            .map(mark -> Position.of(CborRecords.vector(mark.dots())))
            .filter(position -> gone.dots().covers(position.dots()))
            .toList();
    List<HistoryFold<S, E>> tried = new ArrayList<>(1);
    new FoldSearch<>(storage, storage.snapshotStore().checkpoints(key), marks, List.of())
        .find(
            position -> gone.dots().covers(position.dots()) && wanted.isAfter(position),
            new FoldSearch.Attempt<>() {
              @Override
              public JournalFold<S, E> create(
                  EntitySnapshot<S, E> start, Collection<RefoldNeed> needs) {
                Position begin = Position.of(start.fold().vector());
                Position end =
                    ends.stream()
                        .filter(
                            position ->
                                position.dots().covers(begin.dots())
                                    && wanted.isBefore(position, begin))
                        .findFirst()
                        .orElse(gone);
                JournalFold<S, E> fold =
                    new JournalFold<>(storage, start, end.dots(), needs, limits);
                tried.clear();
                tried.add(
                    new HistoryFold<>(fold, begin, end, new AtomicLong(begin.events() + least)));
                return fold;
              }

              @Override
              public void run(JournalFold<S, E> fold, EntitySnapshot<S, E> start) {
                fold.scan(Long.MAX_VALUE, () -> true);
                advance(tried.get(0), wanted);
              }
            });
    return tried.get(0);
  }

  /** Folds on until the wanted events are in memory, and evicts those before them. */
  private void advance(HistoryFold<S, E> history, Wanted wanted) {
    EntityReplica<S, E> replica = history.memory().replica();
    IndexedFold<S, E> fold = replica.fold();
    Trimmer<S, E> trimmer = history.memory().trimmer();
    boolean isFull = false;
    while (!isFull
        && !wanted.isBefore(Position.of(replica.vector()), history.begin())
        && history.fold().step()) {
      int unwanted = 0;
      // The last batch stays, so that a mark retains the conflicting events of the events that
      // follow it.
      long staying = Math.min(limits.batch(), 1 + MAX_STAYING_BYTES / trimmer.eventBytes());
      while (unwanted < fold.size() - staying
          && !wanted.startsAt(fold.released() + unwanted, fold.eviction().dotAt(unwanted))) {
        unwanted++;
      }
      history.fold().trim(unwanted);
      markIfDue(history);
      isFull = wanted.isFull(fold.released() + fold.size(), trimmer.payloadBytes());
    }
  }

  private void markIfDue(HistoryFold<S, E> history) {
    SnapshotCodec<S, E> snapshotCodec = storage.kind().snapshotCodec();
    JournalFold<S, E> fold = history.fold();
    IndexedFold<S, E> events = fold.memory().replica().fold();
    if (snapshotCodec == null
        || events.released() < history.nextMark().get()
        || events.eviction().time().compareTo(history.end().finalTime()) > 0
        || fold.memory().hasDeferred()
        || !fold.memory().parked().isEmpty()
        || !fold.memory().mayStoreSnapshot()) {
      return;
    }
    EntitySnapshot<S, E> snapshot = fold.memory().thinSnapshot(fold.position());
    byte[] bytes = UserCode.call("the state codec", () -> snapshotCodec.encode(snapshot));
    history.nextMark().set(events.released() + spacing(bytes, least));
    // Not awaited: a mark is only a cache.
    storage.snapshotStore().saveMark(storage.key(), markOf(snapshot), bytes);
  }

  /** Returns the history mark of a snapshot. */
  public static HistoryMark markOf(EntitySnapshot<?, ?> snapshot) {
    return new HistoryMark(
        snapshot.fold().size(), snapshot.position(), CborRecords.vector(snapshot.fold().vector()));
  }

  /** Returns the number of events to leave between this mark and its neighbours. */
  public static int spacing(byte[] mark, int least) {
    return (int) Math.max(least, (long) least * mark.length / MARK_BYTES);
  }
}
