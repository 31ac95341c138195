package dev.converge.engine.internal.fold;

import dev.converge.engine.fold.FoldException;
import java.util.ArrayDeque;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The events in memory, in the total order, folded on top of the released ones. It tracks which
 * must be decided again, from which intermediate state, and up to where.
 */
final class Tail<S, E> {
  private final boolean commutes;
  private final ConflictIndex<S, E> conflicts;
  private final Resolutions<S, E> resolutions;
  private final Judge<S, E> judge;
  private final Timeline<S, E> timeline = new Timeline<>();
  private final IntermediateStates<S, E> checkpoints = new IntermediateStates<>();

  /** The state before the first entry. */
  private Base<S, E> base;

  /** The state after the first {@link #settled} entries; not valid while that is negative. */
  private Lineage<S, E> state;

  private int settled;

  /** The last position at which a checkpoint was due, or -1; valid while all is folded. */
  private int lastCheckpoint = -1;

  // What is still to do. Empty, unless the last fold failed.
  private final ArrayDeque<Entry<S, E>> unindexed = new ArrayDeque<>();
  private final TreeSet<Entry<S, E>> toJudge = new TreeSet<>();
  private @Nullable FoldException failure;

  private long refolds;
  private long earlyStops;

  Tail(
      Base<S, E> base,
      Collection<Entry<S, E>> kept,
      boolean commutes,
      ConflictIndex<S, E> conflicts,
      Resolutions<S, E> resolutions,
      Judge<S, E> judge) {
    this.base = base;
    this.state = base.start();
    this.unindexed.addAll(kept);
    this.commutes = commutes;
    this.conflicts = conflicts;
    this.resolutions = resolutions;
    this.judge = judge;
  }

  /** Takes in sorted entries; {@link #settle} folds them. */
  void insert(List<Entry<S, E>> fresh) {
    timeline.insert(fresh);
    unindexed.addAll(fresh);
    fresh.forEach(this::judgeLater);
  }

  /** Returns whether an entry can be folded on top by itself, with nothing else to do. */
  boolean canAppend(Entry<S, E> entry) {
    return failure == null
        && timeline.endsBefore(entry)
        && Commands.isComplete(entry.event, entry.event);
  }

  /**
   * Does what {@link #insert} and {@link #settle} do for such an entry, without their searches and
   * queues.
   */
  void append(Entry<S, E> entry) {
    timeline.append(entry);
    boolean isIndexed = commutes;
    try {
      if (!isIndexed) {
        judge.index(entry);
        isIndexed = true;
      }
      if (!judge.step(List.of(entry), state)) {
        state = before(entry);
      }
    } catch (FoldException e) {
      if (!isIndexed) {
        unindexed.add(entry);
      }
      judgeLater(entry);
      settled = -1;
      failure = e;
      return;
    }
    conflicts.settled();
    int at = settled++;
    if (IntermediateStates.isDue(lastCheckpoint, at, settled)) {
      if (!state.isOpaque()) {
        checkpoints.add(entry, state.keep());
      }
      lastCheckpoint = at;
      checkpoints.thin(timeline::position, settled);
    }
  }

  /**
   * Updates the contexts of entries that have seen events through their duplicates.
   *
   * @param from the first new entry: nothing differs before it
   */
  void see(DuplicateEvents repeated, Entry<S, E> from) {
    for (int i = timeline.position(from); i < timeline.size(); i++) {
      Entry<S, E> entry = timeline.get(i);
      if (entry.see(repeated.seenBy(entry.event))) {
        judgeLater(entry);
      }
    }
  }

  /** Has the recovered entries after a new firing judged again. */
  void checkAgainst(Entry<S, E> firing) {
    for (int i = timeline.position(firing); i < timeline.size(); i++) {
      if (MissedFirings.isChecked(timeline.get(i).event)) {
        judgeLater(timeline.get(i));
      }
    }
  }

  /** Marks an entry to be judged again. */
  void judgeLater(Entry<S, E> entry) {
    if (!entry.toJudge) {
      entry.toJudge = true;
      toJudge.add(entry);
    }
  }

  /** Folds what is new. If user code throws, {@link #requireFolded} tells. */
  void settle() {
    failure = null;
    try {
      if (commutes
          && settled >= 0
          && !toJudge.isEmpty()
          && toJudge.stream().allMatch(Entry::isFresh)) {
        addOnTop();
      } else {
        indexKeys();
        while (!toJudge.isEmpty()) {
          refold(toJudge.first());
        }
      }
      conflicts.settled();
      settled = timeline.size();
      checkpoints.thin(timeline::position, timeline.size());
      Entry<S, E> last = checkpoints.last();
      lastCheckpoint = last == null ? -1 : timeline.position(last);
    } catch (FoldException e) {
      failure = e;
    }
  }

  /** Applies new entries to the current state regardless of order, for a commutative handler. */
  private void addOnTop() {
    Entry<S, E> first = toJudge.first();
    boolean late = timeline.position(first) < settled;
    if (late) {
      checkpoints.dropFrom(first);
    }
    settled = -1;
    for (Entry<S, E> entry : toJudge) {
      judge.judge(entry, entry, state);
      judge.apply(entry, state);
    }
    toJudge.forEach(entry -> entry.toJudge = false);
    toJudge.clear();
    unindexed.clear();
    Entry<S, E> last = timeline.get(timeline.size() - 1);
    Entry<S, E> before = checkpoints.before(last);
    int at = timeline.size() - 1;
    if (last.checkpoint == null
        && IntermediateStates.isDue(before == null ? -1 : timeline.position(before), at, at + 1)
        && !state.isOpaque()) {
      checkpoints.add(last, state.keep());
    }
  }

  /** Asks what the new events touch. One for which that throws stays, to be tried again. */
  private void indexKeys() {
    for (Entry<S, E> entry = unindexed.peek(); entry != null; entry = unindexed.peek()) {
      if (commutes) {
        unindexed.clear();
        return;
      }
      if (entry.isFresh()) {
        judge.index(entry);
      } else {
        judge.indexSettled(entry);
      }
      unindexed.remove();
    }
  }

  /** Folds again from {@code first} until the end, or until nothing can differ any more. */
  private void refold(Entry<S, E> changed) {
    int start = startOfCommand(timeline.position(changed));
    Entry<S, E> first = timeline.get(start);
    Lineage<S, E> now;
    Entry<S, E> checkpoint = checkpoints.before(first);
    int last = checkpoint == null ? -1 : timeline.position(checkpoint);
    if (start == settled) {
      now = state;
    } else {
      refolds++;
      now = before(first);
    }
    settled = -1;
    // The state at the last entry that was set aside. Far from the end, checkpoints are too sparse.
    S resumed = null;
    int resumedAt = -1;
    for (int from = start, end; from < timeline.size(); from = end) {
      end = endOfCommand(from);
      List<Entry<S, E>> command = timeline.range(from, end);
      try {
        if (!judge.step(command, now)) {
          now =
              resumed == null || resumedAt <= last
                  ? before(command.get(0))
                  : applied(judge.user().startAt(resumed), resumedAt + 1, from);
          resumed = now.isOpaque() ? null : now.keep();
          resumedAt = end - 1;
        }
      } catch (FoldException e) {
        // The next attempt starts here. What is folded before this place stays.
        command.forEach(this::judgeLater);
        throw e;
      }
      for (Entry<S, E> one : command) {
        if (one.toJudge) {
          one.toJudge = false;
          toJudge.remove(one);
        }
      }
      int i = end - 1;
      Entry<S, E> entry = timeline.get(i);
      if (awaitsMore(entry)) {
        continue; // no fold may resume within a command
      }
      if (entry.checkpoint != null && now.isOpaque()) {
        checkpoints.dropFrom(entry);
      } else if (entry.checkpoint != null) {
        last = i;
        if (judge.user().areInterchangeable(entry.checkpoint, now.keep())) {
          if (!judge.readsConcurrency() && skipFrom(entry)) {
            return;
          }
        } else {
          entry.checkpoint = now.keep();
        }
      } else if (IntermediateStates.isDue(last, i, timeline.size())) {
        if (!now.isOpaque()) {
          checkpoints.add(entry, now.keep());
        }
        last = i;
      }
    }
    state = now;
  }

  private int startOfCommand(int position) {
    int start = position;
    while (!commutes
        && start > 0
        && Commands.continues(timeline.get(start - 1).event, timeline.get(start).event)) {
      start--;
    }
    return start;
  }

  private int endOfCommand(int position) {
    return commutes
        ? position + 1
        : Commands.end(i -> timeline.get(i).event, position, timeline.size());
  }

  /** Returns whether the outcome of an entry depends on later events of its command. */
  private boolean awaitsMore(Entry<S, E> entry) {
    return !commutes && entry.event.fields().eventsAfter() > 0;
  }

  /** Returns the greatest number of leading entries, up to {@code most}, that ends a command. */
  int wholeCommands(int most) {
    int count = most;
    while (count > 0 && awaitsMore(timeline.get(count - 1))) {
      count--;
    }
    return count;
  }

  /** Works like {@link #wholeCommands}, but includes a divided command if its end is here. */
  int throughCommand(int count) {
    return count <= 0 ? 0 : wholeCommands(endOfCommand(count - 1));
  }

  /**
   * Returns whether the next entry that can differ is far away, given an unchanged state after
   * {@code entry}.
   */
  private boolean skipFrom(Entry<S, E> entry) {
    Entry<S, E> next = earlier(toJudge.higher(entry), resolutions.nextDecision(entry));
    if (next != null && checkpoints.before(next) == entry) {
      return false;
    }
    next = earlier(next, conflicts.nextChanged(entry));
    if (next == null) {
      earlyStops++;
      return true;
    }
    if (checkpoints.before(next) == entry) {
      return false;
    }
    earlyStops++;
    judgeLater(next);
    return true;
  }

  private static <S, E> @Nullable Entry<S, E> earlier(
      @Nullable Entry<S, E> a, @Nullable Entry<S, E> b) {
    return a == null || (b != null && b.compareTo(a) < 0) ? b : a;
  }

  /**
   * Takes the first entries away: all but their effect.
   *
   * @param count of them, from 1, all folded
   * @param after the base after them
   */
  List<Entry<S, E>> removeFirst(int count, Base<S, E> after) {
    base = after;
    Entry<S, E> last = timeline.get(count - 1);
    checkpoints.dropUpTo(last);
    settled -= count;
    lastCheckpoint = Math.max(-1, lastCheckpoint - count);
    return timeline.removeFirst(count);
  }

  /** Returns the state after an entry in memory, which later events will not modify. */
  S stateAfter(Entry<S, E> entry) {
    return after(timeline.position(entry) + 1).finish();
  }

  /** Returns the state after the first entries if it can serve as a base; else null. */
  @Nullable S reusableAfter(int count) {
    if (isOpaque()) {
      return null; // finding out would cost a rebuild for each release
    }
    Lineage<S, E> now = count == timeline.size() ? state : after(count);
    return now.isOpaque() ? null : now.keep();
  }

  /** Returns a new lineage after the first entries. */
  Lineage<S, E> after(int count) {
    requireFolded();
    if (count == timeline.size() && !state.isOpaque()) {
      return judge.user().startAt(state.keep());
    }
    Entry<S, E> checkpoint = null;
    if (count > 0) {
      Entry<S, E> last = timeline.get(count - 1);
      checkpoint = last.checkpoint == null ? checkpoints.before(last) : last;
    }
    return from(checkpoint, count);
  }

  /** Returns a new lineage before an entry, all before it being folded. */
  private Lineage<S, E> before(Entry<S, E> entry) {
    return from(checkpoints.before(entry), timeline.position(entry));
  }

  private Lineage<S, E> from(@Nullable Entry<S, E> checkpoint, int end) {
    return checkpoint == null
        ? applied(base.start(), 0, end)
        : applied(
            judge.user().startAt(Objects.requireNonNull(checkpoint.checkpoint)),
            timeline.position(checkpoint) + 1,
            end);
  }

  private Lineage<S, E> applied(Lineage<S, E> lineage, int start, int end) {
    for (int i = start; i < end; i++) {
      judge.apply(timeline.get(i), lineage);
    }
    return lineage;
  }

  /** Returns whether the state after all entries is known and opaque. */
  boolean isOpaque() {
    return failure == null && state.isOpaque();
  }

  /** Hands over the lineage after all entries; the tail must not be used again. */
  Lineage<S, E> finish() {
    requireFolded();
    return state;
  }

  /** Returns the number of leading entries that are folded: all, unless the last fold failed. */
  int folded() {
    if (failure == null) {
      return timeline.size();
    }
    return toJudge.isEmpty() ? 0 : startOfCommand(timeline.position(toJudge.first()));
  }

  @Nullable FoldException failure() {
    return failure;
  }

  void requireFolded() {
    if (failure != null) {
      throw failure;
    }
  }

  /** Returns the state before the first entry. */
  Base<S, E> base() {
    return base;
  }

  /** Returns the state after all entries. */
  S state() {
    requireFolded();
    return state.keep();
  }

  int size() {
    return timeline.size();
  }

  Entry<S, E> get(int position) {
    return timeline.get(position);
  }

  FoldCounters counters() {
    return new FoldCounters(
        judge.applied(), judge.judged(), refolds, earlyStops, checkpoints.size());
  }

  int position(Entry<S, E> entry) {
    return timeline.position(entry);
  }
}
