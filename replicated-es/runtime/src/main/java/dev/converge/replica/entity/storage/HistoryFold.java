package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.snapshot.SnapshotCodec;
import dev.converge.replica.wire.CborRecords;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;

/**
 * One fold of an entity's released events, in bounded memory. It finds some wanted events, and
 * stores the results of all that it passes, and snapshots as history marks.
 *
 * <p>A fold that starts at a snapshot gives the following events the same outcomes as a complete
 * fold. If an event had not seen enough of what the snapshot covers, an older snapshot is used.
 *
 * <p>Single-threaded; blocks on the database and propagates its errors unchanged.
 */
public final class HistoryFold<S, E> {
  /** The least number of events between two marks. */
  public static final int SPACING = 1_000;

  /**
   * A reader with at most so many events ahead of it folds again, which costs less than a commit.
   */
  static final int FEW_AHEAD = 3;

  /** Larger marks are farther apart, in proportion. */
  private static final int MARK_BYTES = 32_000;

  /** The most heap for events that stay only so that a mark retains their conflicting events. */
  private static final long MAX_STAYING_BYTES = 4 << 20;

  /** The events that stay for that purpose at the end of the fold. */
  private static final int LAST_STAYING = 16;

  /** Limits how long a reader waits for large events that it has not asked for. */
  private static final long MAX_AHEAD_BYTES = 16 << 20;

  /**
   * A position in a history.
   *
   * @param events the number of events before it
   * @param dots the dots of those events
   * @param finalTime the time up to which they are final
   */
  public record Position(long events, VersionVector dots, HybridTimestamp finalTime) {
    /** Returns the position after some events, without regard to finality. */
    public static Position of(VersionVector dots) {
      long[] events = {0};
      dots.forEach((_, sequence) -> events[0] += sequence);
      return new Position(events[0], dots, FoldLimits.END_OF_TIME);
    }
  }

  /**
   * What to fold.
   *
   * @param gone the end of what has left memory
   * @param spacing at least so many events lie between two marks
   */
  record Task<S, E>(
      EntityStorage<S, E> storage,
      ResultStore.View results,
      WantedEvents wanted,
      boolean needsStates,
      Position gone,
      FoldLimits limits,
      int spacing) {}

  private final Task<S, E> task;
  private final JournalFold<S, E> journal;
  private final EntityMemory<S, E> memory;
  private final IndexedFold<S, E> fold;
  private final ResultWriter<S, E> writer;
  private final Position begin;
  private final Position end;
  private final List<PastEvent<S, E>> found = new ArrayList<>();
  private long foundBytes;
  private long nextMark;

  /** Prepares a fold that ends at the first mark after the wanted events. */
  private HistoryFold(
      Task<S, E> task,
      EntitySnapshot<S, E> start,
      Collection<RefoldNeed> needs,
      List<Position> marks,
      boolean hasSnapshot) {
    Position first = Position.of(start.fold().vector());
    this.task = task;
    this.begin = first;
    this.end =
        marks.stream()
            .filter(
                mark -> mark.dots().covers(first.dots()) && task.wanted().areBefore(mark, first))
            .findFirst()
            .orElse(task.gone());
    FoldLimits limits =
        task.limits().withBatch(Math.min(task.limits().batch(), ResultWriter.BLOCK));
    this.journal = new JournalFold<>(task.storage(), start, end.dots(), needs, limits);
    this.memory = journal.memory();
    this.fold = memory.replica().fold();
    this.writer =
        new ResultWriter<>(
            task.storage(),
            memory,
            task.results(),
            task.needsStates(),
            hasSnapshot,
            end.events() - first.events());
    this.nextMark = first.events() + task.spacing();
  }

  /** Returns the wanted events that the journal still has, in the total order. */
  static <S, E> List<PastEvent<S, E>> run(Task<S, E> task) {
    EntityStorage<S, E> storage = task.storage();
    VersionVector gone = task.gone().dots();
    List<HistoryMark> marks = storage.snapshotStore().marks(storage.key());
    List<StoredSnapshot> snapshots = storage.snapshotStore().checkpoints(storage.key());
    List<Position> ends =
        marks.stream()
            .filter(mark -> !TentativeSnapshots.isTentative(mark))
            .map(mark -> Position.of(CborRecords.vector(mark.dots())))
            .filter(position -> gone.covers(position.dots()))
            .toList();
    boolean hasSnapshot = snapshots.stream().anyMatch(one -> one.bytes().length > 0);
    List<HistoryFold<S, E>> tried = new ArrayList<>(1);
    FoldSearch<S, E> search = new FoldSearch<>(storage, snapshots, marks, List.of());
    search.find(
        position -> gone.covers(position.dots()) && task.wanted().areAfter(position),
        new FoldSearch.Attempt<>() {
          @Override
          public JournalFold<S, E> create(
              EntitySnapshot<S, E> start, Collection<RefoldNeed> needs) {
            tried.clear();
            // If the next fold cannot start at a mark either, this one must not end there.
            List<Position> usable = search.hasMetUnreadable() ? List.of() : ends;
            tried.add(new HistoryFold<>(task, start, needs, usable, hasSnapshot));
            return tried.get(0).journal;
          }

          @Override
          public void run(JournalFold<S, E> fold, EntitySnapshot<S, E> start) {
            tried.get(0).findWanted();
          }
        });
    return tried.get(0).finish();
  }

  private void findWanted() {
    journal.scan(Long.MAX_VALUE, () -> true);
    WantedEvents wanted = task.wanted();
    for (boolean more = true; more; ) {
      more =
          foundBytes <= wanted.maxBytes()
              && !wanted.areBefore(Position.of(memory.replica().vector()), begin)
              && step();
    }
  }

  private List<PastEvent<S, E>> finish() {
    List<PastEvent<S, E>> result = List.copyOf(found);
    // A request for compacted events can never be served from stored results.
    if (result.isEmpty() || !task.wanted().areAfter(begin)) {
      return result;
    }
    try {
      foldAhead();
    } catch (Throwable e) {
      FastPath.FOLD_AHEAD.failed(task.storage().key(), e);
    }
    long ahead = folded() - 1 - result.getLast().index();
    if (ahead > FEW_AHEAD || folded() - begin.events() >= task.limits().fewEvents()) {
      writer.flush();
    }
    return result;
  }

  /** Goes far enough to pay for the start and the scan, which the next fold would repeat. */
  private void foldAhead() {
    long cost = Math.max(folded() - begin.events(), (end.events() - folded()) / 8);
    long least = Math.min(2L * task.spacing(), MAX_AHEAD_BYTES / memory.trimmer().eventBytes());
    long until = folded() + Math.max(least, cost);
    for (boolean more = true; more; ) {
      more = folded() < until && step();
    }
    if (end == task.gone()
        && journal.wants().isEmpty()
        && folded() - begin.events() >= task.limits().fewEvents() + LAST_STAYING) {
      journal.trim(fold.size() - LAST_STAYING);
      journal.tentative().writeForReaders(memory, journal.position(), task.results());
    }
  }

  private long folded() {
    return fold.released() + fold.size();
  }

  /** Folds the next events; returns false if there are none, or their outcomes are not exact. */
  private boolean step() {
    long first = folded();
    VersionVector version = memory.replica().vector();
    if (!journal.step() || !journal.wants().isEmpty()) {
      return false;
    }
    // No further than it has folded, or the next events would count as having come too late.
    HybridTimestamp latest = memory.replica().latestTime();
    HybridTimestamp finalTime = memory.heldBack(end.finalTime());
    fold.markFinal(latest.compareTo(finalTime) < 0 ? latest : finalTime);
    List<Folded<E>> events = fold.history(Math.toIntExact(first), Integer.MAX_VALUE).events();
    writer.add(events);
    for (int i = 0; i < events.size(); i++) {
      Dot dot = events.get(i).dot();
      version = version.with(dot.replica(), dot.sequence());
      if (foundBytes <= task.wanted().maxBytes() && task.wanted().contains(first + i, dot, begin)) {
        S state = task.needsStates() ? fold.stateAfter(dot).orElseThrow() : null;
        found.add(
            new PastEvent<>(
                events.get(i),
                state,
                version,
                memory.positions().lsnsOf(version),
                memory.stateSize().bytes()));
        foundBytes += memory.trimmer().payloadBytes() / fold.size();
      }
    }
    long staying =
        Math.min(task.limits().batch(), 1 + MAX_STAYING_BYTES / memory.trimmer().eventBytes());
    if (fold.size() >= 2 * staying) {
      journal.trim((int) (fold.size() - staying));
      markIfDue();
    }
    return true;
  }

  private void markIfDue() {
    SnapshotCodec<S, E> snapshotCodec = task.storage().kind().snapshotCodec();
    if (snapshotCodec == null
        || fold.released() < nextMark
        || fold.eviction().time().compareTo(end.finalTime()) > 0
        || !memory.parked().isEmpty()
        || memory.isOpaque()
        || !memory.mayStoreSnapshot()) {
      return;
    }
    // An attempt costs as much as the state is large, so each failure doubles the distance.
    nextMark = 2 * fold.released();
    task.storage()
        .steps()
        .run(FastPath.MARK_WRITE, task.storage().key(), () -> mark(snapshotCodec));
  }

  private void mark(SnapshotCodec<S, E> codec) {
    EntitySnapshot<S, E> snapshot = memory.thinSnapshot(journal.position());
    byte[] bytes = UserCode.call("the state codec", () -> codec.encode(snapshot));
    nextMark = fold.released() + spacing(bytes, task.spacing());
    task.results().saveMark(markOf(snapshot), bytes);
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
