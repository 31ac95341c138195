package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedGoneException;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.history.TimeSpan;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Pages of the rows of all final events, from a node's journal. Thread-safe; one page at a time;
 * blocks on the database. The first page after a start reads the times of all rows.
 */
public final class FinalRows {
  private static final int PAGE_ROWS = StretchTimes.STRETCH;
  private static final long PAGE_BYTES = 4L << 20;

  /** Journal queries other than log reads. Blocks on the database. */
  public interface Holes {
    /**
     * Returns the times of events from one log number to another, by {@code (lsn - 1) / stretch}.
     */
    SortedMap<Long, TimeSpan> spans(ReplicaId origin, long from, long to, int stretch);

    /** Returns the LSN from which a log has no holes from compaction; 1 if it has none at all. */
    long firstFullLsn(ReplicaId origin);

    /** Counts a log's rows strictly between two log numbers. */
    long count(ReplicaId origin, long after, long before);
  }

  /**
   * A row in its place.
   *
   * @param cursor of whoever has read it
   */
  public record FinalRow(FeedPlace place, LogRow row, FeedCursor cursor) {}

  /**
   * The rows of a page.
   *
   * @param next where the next page begins
   * @param atEnd whether no further row is final
   * @param truncated whether the reader passes, or will pass, rows that compaction has removed
   * @param accepted see {@link AcceptedHoles}
   */
  public record Page(
      List<FinalRow> rows,
      FeedCursor next,
      boolean atEnd,
      boolean truncated,
      VersionVector accepted) {
    /** Returns a copy in which a function has replaced every cursor. */
    public Page withCursors(UnaryOperator<FeedCursor> change) {
      List<FinalRow> changed =
          rows.stream()
              .map(row -> new FinalRow(row.place(), row.row(), change.apply(row.cursor())))
              .toList();
      return new Page(changed, change.apply(next), atEnd, truncated, accepted);
    }

    /** Returns whether the reader accepts that this row's event is lost to compaction. */
    public boolean accepts(FinalRow row) {
      return row.place().lsn() <= accepted.get(row.place().origin());
    }
  }

  private final ReplicaLog log;
  private final Holes holes;
  private final StretchTimes times;

  public FinalRows(ReplicaLog log, Holes holes) {
    this.log = log;
    this.holes = holes;
    this.times = new StretchTimes(holes::spans);
  }

  /**
   * Returns the next events behind a cursor.
   *
   * @param finalTime up to where to read; what is held is asked for after it was known
   * @param floor {origin → LSN} up to which other nodes may have compacted any type
   * @throws FeedGoneException if events behind the cursor have left the journal, other than those
   *     that a cursor from the oldest event accepts
   */
  public synchronized Page page(
      FeedCursor from, HybridTimestamp finalTime, VersionVector floor, int limit) {
    VersionVector held = log.held();
    FinalOrder order = new FinalOrder(new Source(held), held, from, finalTime, PAGE_BYTES);
    List<FinalOrder.Found> found = order.page(limit);
    // After the rows, so that a compaction during the read is noticed.
    VersionVector lastHoles = lastHoles(held);
    VersionVector accepted = accepted(from, held, lastHoles, floor);
    if (from.equals(FeedCursor.START) && !lastHoles.entries().isEmpty()) {
      throw startCompacted();
    }
    checkWhole(from.whole().merge(accepted), lastHoles);

    List<FinalRow> rows = new ArrayList<>();
    for (FinalOrder.Found one : found) {
      rows.add(new FinalRow(one.place(), one.row(), AcceptedHoles.addedTo(one.cursor(), accepted)));
    }
    FeedPlace last = found.isEmpty() ? from.last() : found.getLast().place();
    VersionVector whole = order.whole().merge(AcceptedHoles.removedFrom(from.whole()));
    FeedCursor next =
        last == null ? from : AcceptedHoles.addedTo(new FeedCursor(last, whole), accepted);
    boolean truncated = !from.whole().covers(lastHoles.meet(accepted));
    return new Page(rows, next, found.size() < limit && !order.isCut(), truncated, accepted);
  }

  /**
   * Returns how far a cursor may pass holes. On a compacted journal a reader from the oldest event
   * accepts them in all that exists now, because compaction continues while it catches up.
   * Otherwise it accepts those that another node may already have.
   */
  private static VersionVector accepted(
      FeedCursor from, VersionVector held, VersionVector lastHoles, VersionVector floor) {
    if (from.last() != null) {
      return AcceptedHoles.of(from, held);
    }
    if (!from.equals(FeedCursor.OLDEST)) {
      return VersionVector.empty();
    }
    return lastHoles.entries().isEmpty() ? floor.meet(held) : held;
  }

  /** Returns {origin → LSN} of the last row that compaction has removed from each log. */
  private VersionVector lastHoles(VersionVector held) {
    VersionVector last = VersionVector.empty();
    for (Map.Entry<ReplicaId, Long> end : held.entries().entrySet()) {
      long lsn = Math.min(end.getValue(), holes.firstFullLsn(end.getKey()) - 1);
      last = lsn > 0 ? last.with(end.getKey(), lsn) : last;
    }
    return last;
  }

  /** Returns the cursor after all final events. */
  public synchronized FeedCursor end(HybridTimestamp finalTime) {
    VersionVector whole = VersionVector.empty();
    FeedPlace last = null;
    for (Map.Entry<ReplicaId, Long> held : log.held().entries().entrySet()) {
      ReplicaId origin = held.getKey();
      long read = firstLater(origin, finalTime, held.getValue()) - 1;
      whole = read > 0 ? whole.with(origin, read) : whole;
      last = new FeedPlace(finalTime, origin, Long.MAX_VALUE);
    }
    return last == null ? FeedCursor.START : new FeedCursor(last, whole);
  }

  private long firstLater(ReplicaId origin, HybridTimestamp time, long held) {
    long read = times.noneLaterUpTo(origin, time, held);
    while (read < held) {
      List<LogRow> rows = log.log(origin, read, PAGE_ROWS, PAGE_BYTES);
      if (rows.isEmpty()) {
        break;
      }
      for (LogRow row : rows) {
        if (row.lsn() > held) {
          return held + 1;
        }
        if (row.entry() instanceof LogEntry.Event event
            && EventRecordCodec.timeOf(event.encoded()).compareTo(time) > 0) {
          return row.lsn();
        }
        read = row.lsn();
      }
    }
    return held + 1;
  }

  private void checkWhole(VersionVector passed, VersionVector lastHoles) {
    for (Map.Entry<ReplicaId, Long> hole : lastHoles.entries().entrySet()) {
      long after = passed.get(hole.getKey());
      long last = hole.getValue();
      if (last > after && holes.count(hole.getKey(), after, last + 1) < last - after) {
        throw compacted();
      }
    }
  }

  static FeedGoneException startCompacted() {
    return new FeedGoneException(
        "compaction has removed events from the start of the feed (converge.entities.retention);"
            + " read from 'states' for each entity's state and the later events, or from 'oldest'"
            + " for only the events that remain");
  }

  static FeedGoneException compacted() {
    return new FeedGoneException(
        "compaction has removed events after this cursor (converge.entities.retention); rebuild"
            + " the read model from 'states'");
  }

  private final class Source implements LogSource {
    private final VersionVector held;

    Source(VersionVector held) {
      this.held = held;
    }

    @Override
    public List<LogRow> rows(ReplicaId origin, long after) {
      return log.log(origin, after, PAGE_ROWS, PAGE_BYTES);
    }

    @Override
    public @Nullable HybridTimestamp earliest(ReplicaId origin, long after) {
      return times.earliest(origin, after, held.get(origin));
    }
  }
}
