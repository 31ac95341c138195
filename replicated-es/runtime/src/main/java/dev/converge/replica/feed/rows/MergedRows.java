package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.feed.rows.EventIndex.Log;
import dev.converge.replica.feed.rows.FinalRows.FinalRow;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Pages of the final events of all partitions, in one order. Thread-safe; one page at a time;
 * blocks on the databases. The first page after a partition opens reads the times of all its rows.
 */
public final class MergedRows {
  /** The size of the rows of a page. */
  public static final long PAGE_BYTES = 4L << 20;

  /**
   * The state of all partitions at one moment.
   *
   * @param indexes one for each partition; none if the page is made from a {@link FeedSlice}
   * @param finalTime the lowest final time
   * @param isCurrent whether that time is recent, so that no later event can have been compacted
   * @param hasFloor whether a partition has a floor, up to which other nodes may have compacted
   */
  public record View(
      List<EventIndex> indexes, HybridTimestamp finalTime, boolean isCurrent, boolean hasFloor) {}

  /** An entry of a cursor for one read; see {@link #recounting}. */
  private static final ReplicaId RECOUNT = ReplicaId.of("...re");

  private static final long IF_HIGHER = 1;
  private static final long ALWAYS = 2;

  private final FeedScope scope;
  private final long pageBytes;

  /** Creates the reader of a feed with this scope. */
  public MergedRows(FeedScope scope) {
    this(scope, PAGE_BYTES);
  }

  MergedRows(FeedScope scope, long pageBytes) {
    this.scope = scope;
    this.pageBytes = pageBytes;
  }

  /** Returns whether a cursor comes from this class, and not from {@link FinalRows}. */
  public static boolean hasIssued(FeedCursor cursor) {
    return MergedCursor.hasCount(cursor);
  }

  /** Returns the cursor before all events, which accepts the loss of none. */
  public static FeedCursor strictStart(FeedScope scope) {
    FeedPlace start = MergedCursor.endOf(HybridTimestamp.ZERO.next());
    return new MergedCursor(start, HybridTimestamp.ZERO, 0).encode(scope);
  }

  /**
   * Returns a cursor whose read ignores the events that compaction has removed so far, for a reader
   * that checks by other means whether it needed them. The cursors of that page count these events
   * as read. Until they have passed them, a node that has compacted other events rejects them.
   *
   * @param isProvisional whether the cursor comes from such a page, so that a count that is too
   *     high is no sign of a restore
   */
  public static FeedCursor recounting(FeedCursor cursor, boolean isProvisional) {
    return new FeedCursor(
        cursor.last(), cursor.whole().with(RECOUNT, isProvisional ? ALWAYS : IF_HIGHER));
  }

  static boolean isRecounting(FeedCursor cursor) {
    return cursor.whole().get(RECOUNT) > 0;
  }

  /**
   * Returns the next events after a cursor.
   *
   * @throws FeedGoneException if events after the cursor have left a journal, other than those that
   *     a cursor from the oldest event accepts
   */
  public synchronized FinalRows.Page page(View view, FeedCursor from, int limit) {
    MergedCursor cursor = MergedCursor.of(from);
    if (isBehind(view.finalTime(), cursor.last())) {
      return waitingAt(from);
    }
    if (isRecounting(from)) {
      view.indexes().forEach(EventIndex::refresh);
    }
    List<Log> logs = logs(view);
    MergedOrder order = new MergedOrder(logs, cursor.last(), view.finalTime(), limit, pageBytes);
    // After the choice, so that a compaction during it is noticed.
    boolean truncated = cursor.isAccepting() && isCompacted(logs);
    cursor = checked(view, from, truncated, position -> countUpTo(logs, position));
    List<FeedPlace> places = order.places();
    return read(places, order::row, cursor, view.finalTime(), places.size() < limit, truncated);
  }

  /**
   * Works like {@link #page(View, FeedCursor, int)} with what other processes have read. Does not
   * block.
   *
   * @param rows see {@link FeedSlice#rows}; the page ends at the first event that is not in it
   */
  public FinalRows.Page page(
      View view,
      FeedCursor from,
      int limit,
      FeedSlice slice,
      Map<FeedPlace, Optional<LogRow>> rows) {
    MergedCursor cursor = MergedCursor.of(from);
    if (isBehind(view.finalTime(), cursor.last())) {
      return waitingAt(from);
    }
    boolean truncated = cursor.isAccepting() && slice.isCompacted();
    List<FeedPlace> places = slice.places().stream().takeWhile(rows::containsKey).toList();
    return read(
        places,
        place -> rows.getOrDefault(place, Optional.empty()).orElse(null),
        checked(view, from, truncated, _ -> slice.count()),
        view.finalTime(),
        places.size() == slice.places().size() && places.size() < limit,
        truncated);
  }

  private static FinalRows.Page waitingAt(FeedCursor from) {
    return new FinalRows.Page(List.of(), from, true, false, VersionVector.empty());
  }

  /** Checks a cursor's count, or gives it one. */
  private static MergedCursor checked(
      View view, FeedCursor from, boolean truncated, ToLongFunction<FeedPlace> countUpTo) {
    MergedCursor cursor = MergedCursor.of(from);
    if (cursor.isCounted()) {
      cursor = check(view, countUpTo, cursor, from.whole().get(RECOUNT));
    } else if (from.equals(FeedCursor.START) && truncated) {
      throw FinalRows.startCompacted();
    } else if (from.equals(FeedCursor.START)
        || (from.last() == null && !truncated && !view.hasFloor())) {
      cursor = new MergedCursor(cursor.last(), HybridTimestamp.ZERO, 0);
    } else if (view.isCurrent() || !truncated) {
      long count = countUpTo.applyAsLong(MergedCursor.endOf(view.finalTime()));
      cursor = new MergedCursor(cursor.last(), view.finalTime(), count);
    }
    return cursor;
  }

  private FinalRows.Page read(
      List<FeedPlace> places,
      Function<FeedPlace, @Nullable LogRow> rowAt,
      MergedCursor from,
      HybridTimestamp finalTime,
      boolean isLast,
      boolean isCompacted) {
    List<FinalRow> rows = new ArrayList<>();
    MergedCursor cursor = from;
    VersionVector accepted = VersionVector.empty();
    boolean truncated = isCompacted;
    boolean atEnd = isLast;
    long bytes = 0;
    for (FeedPlace place : places) {
      LogRow row = rowAt.apply(place);
      if (row == null && !cursor.accepts(place)) {
        throw FinalRows.compacted();
      }
      bytes += row == null ? 0 : ((LogEntry.Event) row.entry()).encoded().length;
      if (bytes > pageBytes && !rows.isEmpty()) {
        atEnd = false;
        break;
      }
      if (cursor.accepts(place) && place.lsn() > accepted.get(place.origin())) {
        accepted = accepted.with(place.origin(), place.lsn());
      }
      cursor = cursor.after(place);
      if (row == null) {
        truncated = true;
      } else {
        rows.add(new FinalRow(place, row, cursor.encode(scope)));
      }
    }
    MergedCursor next = atEnd ? cursor.caughtUp(finalTime) : cursor;
    return new FinalRows.Page(rows, next.encode(scope), atEnd, truncated, accepted);
  }

  /** Returns the cursor after all final events. */
  public synchronized FeedCursor end(View view) {
    FeedPlace end = MergedCursor.endOf(view.finalTime());
    if (isBehind(view.finalTime(), end)) {
      return FeedCursor.START;
    }
    List<Log> logs = logs(view);
    long count = view.isCurrent() || !isCompacted(logs) ? countUpTo(logs, end) : -1;
    return new MergedCursor(end, HybridTimestamp.ZERO, count).encode(scope);
  }

  /** Works like {@link #end(View)} with what other processes have read. Does not block. */
  public FeedCursor end(View view, FeedSlice slice) {
    long count = view.isCurrent() || !slice.isCompacted() ? slice.count() : -1;
    return new MergedCursor(MergedCursor.endOf(view.finalTime()), HybridTimestamp.ZERO, count)
        .encode(scope);
  }

  /**
   * Returns whether this node may lack events before a position. A partition without a final time
   * may still be importing its journal, which must not be indexed yet.
   */
  static boolean isBehind(HybridTimestamp finalTime, FeedPlace position) {
    return finalTime.equals(HybridTimestamp.ZERO) || finalTime.compareTo(position.time()) < 0;
  }

  private static MergedCursor check(
      View view, ToLongFunction<FeedPlace> countUpTo, MergedCursor cursor, long recount) {
    if (isBehind(view.finalTime(), cursor.anchor())) {
      return cursor; // all that is final here is accepted
    }
    long count = countUpTo.applyAsLong(cursor.anchor());
    if (recount == ALWAYS || (recount == IF_HIGHER && count > cursor.count())) {
      return new MergedCursor(cursor.last(), cursor.accepted(), count);
    }
    if (count > cursor.count()) {
      throw FinalRows.compacted();
    }
    if (count < cursor.count()) {
      throw new FeedGoneException(
          "this cursor follows events that the cluster does not have, as after a restore from a"
              + " backup; rebuild the read model from 'states'");
    }
    return cursor;
  }

  private static List<Log> logs(View view) {
    List<Log> logs = new ArrayList<>();
    view.indexes().forEach(index -> logs.addAll(index.logs()));
    return logs;
  }

  static boolean isCompacted(List<Log> logs) {
    return logs.stream().anyMatch(Log::isCompacted);
  }

  static long countUpTo(List<Log> logs, FeedPlace position) {
    return logs.stream().mapToLong(log -> log.countUpTo(position)).sum();
  }
}
