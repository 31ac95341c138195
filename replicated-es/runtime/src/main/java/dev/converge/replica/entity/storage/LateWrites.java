package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.fold.IndexedFold;
import dev.converge.engine.internal.fold.TailNeeded;
import dev.converge.replica.entity.memory.AuthorPast;
import dev.converge.replica.entity.memory.EntityMemory;
import dev.converge.replica.entity.memory.FoldLimits;
import dev.converge.replica.entity.memory.RefoldNeed;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the cost of a write with an old context independent of how much its author has missed. Such
 * an event comes last in the total order, so it needs only the author's state, and the first and
 * last missed event for each conflict key. The first long fold stores those events as a
 * <em>summary</em>, a tentative snapshot from which later folds start. Single-threaded; blocks on
 * the database.
 */
final class LateWrites<S, E> {
  private final EntityStorage<S, E> storage;
  private final List<StoredSnapshot> snapshots;
  private final List<HistoryMark> marks;
  private final EntityStorage.Load load;

  LateWrites(EntityStorage<S, E> storage, EntityStorage.Load load) {
    this.storage = storage;
    this.marks = storage.snapshotStore().marks(storage.key());
    this.snapshots = storage.snapshotStore().checkpoints(storage.key());
    this.load = load;
  }

  /** Returns a fold of all events that meets the needs. Any load can meet a stored late write. */
  JournalFold<S, E> fold() {
    List<RefoldNeed> needs = new ArrayList<>();
    List<AuthorPast<S, E>> pasts = new ArrayList<>();
    for (RefoldNeed need : load.needs()) {
      AuthorPast<S, E> past = need.author() == null ? null : foldAlone(need.author());
      if (past == null) {
        needs.add(need);
      } else {
        pasts.add(past);
        Dot next = past.context().vector().next(storage.log().self());
        needs.add(RefoldNeed.of(new TailNeeded(next, FoldLimits.END_OF_TIME, past.context())));
      }
    }
    FoldSearch<S, E> search = new FoldSearch<>(storage, snapshots, starts(), needs);
    JournalFold<S, E> fold = search.find(_ -> true, storage.attempt(load, null, Long.MAX_VALUE));
    pasts.forEach(fold.memory()::remember);
    summarize(fold, search.needs());
    return fold;
  }

  /**
   * Returns the tentative snapshots, and the marks at growing distances from the end. A summary
   * serves only contexts after its start, so starting early spares older authors another long fold.
   */
  private List<HistoryMark> starts() {
    List<HistoryMark> starts = new ArrayList<>();
    long distance = load.limits().spacing();
    for (int i = marks.size() - 1; i >= 0; i--) {
      HistoryMark mark = marks.get(i);
      long behind = marks.getLast().events() - mark.events();
      if (TentativeSnapshots.isTentative(mark)) {
        starts.add(mark);
      } else if (behind >= distance && !load.needs().isEmpty()) {
        starts.add(mark);
        distance = 4 * behind;
      }
    }
    return starts;
  }

  /** Folds only as far as an author has read; returns null if the entity's fold is to do that. */
  private @Nullable AuthorPast<S, E> foldAlone(AuthorPast.Author author) {
    long summary =
        marks.stream()
            .filter(TentativeSnapshots::isSummary)
            .mapToLong(HistoryMark::position)
            .max()
            .orElse(0);
    // The author's own requests lie anywhere among the missed events.
    long end = summary == 0 || !author.own().isEmpty() ? Long.MAX_VALUE : lastPosition(author);
    if (end >= summary) {
      return null;
    }
    List<HistoryMark> earlier = marks.stream().filter(mark -> mark.position() <= end).toList();
    JournalFold<S, E> fold =
        new FoldSearch<>(storage, snapshots, earlier, List.of(RefoldNeed.of(author)))
            .find(_ -> true, storage.attempt(load, null, end));
    AuthorPast<S, E> past = fold.finish().pastOf(author);
    // A stale command asks the entity's memory about the missed events.
    if (past == null || past.isStale()) {
      return null;
    }
    // Before a fold starts from nothing, all rows that the oldest snapshot covers are verified.
    boolean hasVerified = !snapshots.isEmpty() && fold.startsFromNothing() && fold.folded() > 0;
    if (hasVerified || fold.folded() > load.limits().fewEvents()) {
      fold.trim(fold.memory().replica().fold().size());
      fold.tentative().writeForAuthors(fold.memory(), fold.position(), hasVerified);
    }
    return past;
  }

  /**
   * Returns a position at or after every row that the author has seen or that is below the floor.
   */
  private long lastPosition(AuthorPast.Author author) {
    long last = 0;
    for (Map.Entry<ReplicaId, Long> log :
        author.seen().merge(author.floor()).entries().entrySet()) {
      try {
        List<LogRow> next = storage.log().log(log.getKey(), log.getValue() - 1, 1, 1);
        last = Math.max(last, next.isEmpty() ? Long.MAX_VALUE : next.get(0).position());
      } catch (DamagedRowException e) {
        return Long.MAX_VALUE; // the row may belong to another entity
      }
    }
    return last;
  }

  /** Stores a summary if one of the last events has missed more than fits in memory. */
  private void summarize(JournalFold<S, E> journal, Collection<RefoldNeed> needs) {
    EntityMemory<S, E> memory = journal.memory();
    IndexedFold<S, E> fold = memory.replica().fold();
    if (!memory.isTentative() || journal.folded() <= load.limits().fewEvents()) {
      return;
    }
    // A command leaves memory as a whole, so after a large one hardly any event may be left.
    int leaving = Math.max(0, fold.size() - load.limits().fewEvents() / 4);
    HybridTimestamp last =
        leaving == 0 ? fold.eviction().time() : fold.eventsInMemory().get(leaving - 1).time();
    List<CausalContext> contexts = new ArrayList<>();
    for (AuthorPast<S, E> past : journal.pasts()) {
      if (past.ownEvents() > 0 || past.isStale()) {
        return; // its commands need the events that are in memory
      }
      contexts.add(past.context());
    }
    for (RefoldNeed need : needs) {
      if (need.needed() != null && need.needed().time().compareTo(last) > 0) {
        contexts.add(need.needed().context());
      }
    }
    if (contexts.stream()
        .anyMatch(seen -> fold.released() - seen.size() > memory.trimmer().window())) {
      journal.trim(leaving);
      journal.tentative().writeSummary(memory, journal.position(), contexts);
    }
  }
}
