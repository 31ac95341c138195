package dev.converge.replica.journal.write;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.row.PositionedRow;
import dev.converge.replica.wire.EventHead;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/**
 * The ends of all logs of a node. One database row holds the end of the local log, and every write
 * transaction locks that row first, so positions and LSNs follow the commit order without gaps.
 *
 * <p>Immutable; decides without a database what a commit may do.
 *
 * @param self this replica
 * @param nextPosition the position of the next row in this node's journal, from 1
 * @param nextLsn the LSN of the next row in the local log, from 1
 * @param others {origin → LSN} stored of other logs; never contains {@code self}
 * @param watermark no local event at or before this time will be committed any more
 */
public record LogHead(
    ReplicaId self,
    long nextPosition,
    long nextLsn,
    VersionVector others,
    HybridTimestamp watermark) {

  /**
   * The result of one step: the new head and the rows to write.
   *
   * @param head the head afterwards
   * @param rows to be written, in order
   */
  public record Step(LogHead head, List<PositionedRow> rows) {}

  /** Returns the head of empty logs. */
  static LogHead start(ReplicaId self) {
    return new LogHead(self, 1, 1, VersionVector.empty(), HybridTimestamp.ZERO);
  }

  /** Returns the ends of all logs: {origin → LSN}. */
  public VersionVector held() {
    return others.with(self, nextLsn - 1);
  }

  /** Returns a copy in which another replica's log reaches {@code lsn}. */
  LogHead holding(ReplicaId origin, long lsn) {
    return new LogHead(self, nextPosition, nextLsn, others.with(origin, lsn), watermark);
  }

  /** Returns the watermark with the current local LSN. */
  public Promise asPromise() {
    return new Promise(nextLsn - 1, watermark);
  }

  /**
   * Appends rows of other logs, or lost ones of the own, each the next of its log; held ones are
   * skipped. Never fenced, however old. O(rows · origins).
   *
   * @throws IllegalArgumentException if a row does not fit
   */
  public Step store(List<LogRow> rows) {
    long position = nextPosition;
    VersionVector held = held();
    VersionVector fits = VersionVector.empty();
    ReplicaId origin = self;
    long last = nextLsn - 1;
    List<PositionedRow> positioned = new ArrayList<>(rows.size());
    for (LogRow row : rows) {
      if (!row.origin().equals(origin)) {
        held = held.with(origin, last);
        origin = row.origin();
        last = held.get(origin);
      }
      if (row.lsn() < 1) {
        throw misfit(row, "the rows of a log start at 1");
      }
      if (row.lsn() <= last) {
        continue;
      }
      if (row.lsn() != last + 1) {
        throw misfit(row, "the next row of that log is " + (last + 1));
      }
      if (!row.after().equals(fits)) {
        held = held.with(origin, last);
        if (!held.covers(row.after())) {
          throw misfit(row, "it depends on " + row.after() + ", but this node holds " + held);
        }
        fits = row.after();
      }
      last = row.lsn();
      positioned.add(positioned(row, position++));
    }
    held = held.with(origin, last);
    // Start from the old vector, so that the instance stays the same if no other log has grown.
    VersionVector rest = others;
    for (PositionedRow stored : positioned) {
      ReplicaId of = stored.origin();
      if (of != null && !of.equals(self)) {
        rest = rest.with(of, held.get(of));
      }
    }
    return new Step(new LogHead(self, position, held.get(self) + 1, rest, watermark), positioned);
  }

  private static PositionedRow positioned(LogRow row, long position) {
    if (!(row.entry() instanceof LogEntry.Event event)) {
      return PositionedRow.of(row.at(position), HybridTimestamp.ZERO);
    }
    EventHead head;
    try {
      EventRecord known = event.known();
      head =
          known == null
              ? EventHead.of(event.encoded())
              : new EventHead(known.dot(), known.time(), known.schemaVersion());
    } catch (IllegalArgumentException e) {
      throw misfit(row, e.getMessage());
    }
    if (!head.dot().replica().equals(row.origin())) {
      throw misfit(row, "its event belongs to " + head.dot().replica());
    }
    return PositionedRow.of(row.at(position), head.time());
  }

  private static IllegalArgumentException misfit(LogRow row, @Nullable String why) {
    return new IllegalArgumentException(
        "row " + row.lsn() + " of " + row.origin() + " cannot be stored now: " + why);
  }

  /** Appends one local row that is not an event. */
  public Step append(BiFunction<Promise, VersionVector, LogEntry> make, VersionVector after) {
    LogEntry entry = make.apply(asPromise(), held());
    if (entry instanceof LogEntry.Event) {
      throw new IllegalArgumentException(
          "an event must be written by its entity and cannot be appended directly");
    }
    LogRow row = new LogRow(self, nextLsn, after, entry, nextPosition);
    return new Step(
        new LogHead(self, nextPosition + 1, nextLsn + 1, others, watermark),
        List.of(PositionedRow.of(row, HybridTimestamp.ZERO)));
  }

  /** Returns the head once all of another replica's rows were taken in. */
  LogHead imported(VersionVector theirs, long next) {
    if (theirs.get(self) > 0) {
      throw new IllegalArgumentException(
          "cannot initialize " + self + " from a replica that already holds its rows: " + theirs);
    }
    return new LogHead(self, Math.max(nextPosition, next), nextLsn, theirs, watermark);
  }

  /** Returns the head with the watermark raised to {@code time}; a watermark never decreases. */
  public LogHead withWatermark(HybridTimestamp time) {
    return new LogHead(self, nextPosition, nextLsn, others, watermark.max(time));
  }
}
