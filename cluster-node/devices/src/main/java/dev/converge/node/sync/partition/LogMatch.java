package dev.converge.node.sync.partition;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.Optional;
import java.util.function.LongFunction;

/**
 * The result of checking that a local log is the one from which a {@code TimedPositions} was taken.
 *
 * @param lastEvent the position up to which no event is later than its time
 * @param isReused whether a later event occupies one of its positions
 */
public record LogMatch(long lastEvent, boolean isReused) {
  /** A row of a log, with the time of its event in milliseconds since 1970. */
  public record Row(long lsn, long time) {
    public static final long NO_EVENT = -1;

    boolean isEvent() {
      return time != NO_EVENT;
    }
  }

  /** Works like {@link #of} on the journal. Blocks. A row that cannot be read proves nothing. */
  static LogMatch in(ReplicaLog log, ReplicaId origin, long lsn, long time) {
    try {
      return of(
          lsn,
          time,
          from -> log.log(origin, from - 1, 1, 1).stream().findFirst().map(LogMatch::row));
    } catch (JournalException | WireException e) {
      return new LogMatch(lsn, false);
    }
  }

  private static Row row(LogRow row) {
    return new Row(
        row.lsn(),
        row.entry() instanceof LogEntry.Event event
            ? EventRecordCodec.timeOf(event.encoded()).millis()
            : Row.NO_EVENT);
  }

  /**
   * Compares a log with a stamp's entry: one look-up if they agree, else a binary search.
   *
   * @param lsn a position that the log has reached
   * @param firstFrom finds the first row at or after a position that is still stored
   */
  public static LogMatch of(long lsn, long time, LongFunction<Optional<Row>> firstFrom) {
    Row last = firstFrom.apply(lsn).filter(row -> row.lsn() == lsn).orElse(null);
    if (last == null || (last.isEvent() && last.time() <= time)) {
      return new LogMatch(lsn, false); // if it was compacted, only a digest can tell
    }
    boolean isLater = last.isEvent();
    long low = 0;
    long high = lsn - 1;
    while (low < high) {
      long middle = (low + high + 1) / 2;
      Optional<Row> next = firstFrom.apply(middle).filter(row -> row.lsn() < lsn);
      while (next.isPresent() && !next.get().isEvent()) {
        next = firstFrom.apply(next.get().lsn() + 1).filter(row -> row.lsn() < lsn);
      }
      if (next.isPresent() && next.get().time() <= time) {
        low = next.get().lsn();
      } else {
        isLater |= next.isPresent();
        high = middle - 1;
      }
    }
    return new LogMatch(low, isLater);
  }
}
