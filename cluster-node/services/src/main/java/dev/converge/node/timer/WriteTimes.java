package dev.converge.node.timer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.clock.ClockVote;
import dev.converge.replica.membership.codec.VersionedReader;
import dev.converge.replica.membership.codec.VersionedWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;

/**
 * The latest true time at which each row of a journal can have been written. A timestamp is no such
 * bound, because a slow clock may have made it. It is accepted if the clocks of a majority show
 * that it is current when the row is stored. Any other row is <em>late</em>, whether through a slow
 * clock or a network partition, and counts from the next time that a majority confirms.
 *
 * <p>Pure; not thread-safe. Vectors are {origin → LSN}, and times are in milliseconds.
 */
final class WriteTimes {
  /** The age up to which a row is current, and so the most by which this bound can be early. */
  static final long CURRENT_MILLIS = 1_000;

  /** Exceeds the time for which the clock of a silent peer is extrapolated. */
  private static final long PROVISIONAL_MILLIS = 10_000;

  private static final int FORMAT = 1;
  private static final int MAX_SPANS = 128;
  private static final long NONE = Long.MAX_VALUE;

  /**
   * The rows after {@code from} up to {@code to}, some of which were late.
   *
   * @param millis all were stored by then
   * @param lateness none was written longer than this after its timestamp
   */
  private record Span(VersionVector from, VersionVector to, long millis, long lateness) {
    boolean includesAny(VersionVector rows) {
      for (Map.Entry<ReplicaId, Long> row : rows.entries().entrySet()) {
        if (row.getValue() > from.get(row.getKey()) && row.getValue() <= to.get(row.getKey())) {
          return true;
        }
      }
      return false;
    }
  }

  private final List<Span> spans = new ArrayList<>();

  /** The rows that are dated. */
  private VersionVector dated;

  private VersionVector stored;

  /** The earliest timestamp of the late rows that are not dated yet; {@link #NONE} without any. */
  private long oldest = NONE;

  /** The rows that were dated one to two periods of {@link #PROVISIONAL_MILLIS} ago, and since. */
  private VersionVector certain;

  private VersionVector provisional;
  private long periodStart;

  /** The time of the majority minus the monotonic time; {@link #NONE} if that is not watched. */
  private long offset = NONE;

  /** Accepts the timestamps of the rows that a journal has. */
  WriteTimes(VersionVector held) {
    this.dated = held;
    this.stored = held;
    this.certain = held;
    this.provisional = held;
  }

  /**
   * Takes a row that was just stored.
   *
   * @param millis its timestamp; the greatest long if it is no event
   */
  void stored(ReplicaId origin, long lsn, long millis, ClockVote vote) {
    if (lsn > stored.get(origin) + 1) {
      oldest = 0;
    } else if (millis < Math.max(vote.latest(), vote.own()) - CURRENT_MILLIS) {
      oldest = Math.min(oldest, millis);
    }
    stored = lsn > stored.get(origin) ? stored.with(origin, lsn) : stored;
    dated = oldest == NONE ? stored : dated;
  }

  /** Takes the rows that were stored unnoticed, by a copy or before a crash, as late. */
  void holds(VersionVector rows) {
    if (!stored.covers(rows)) {
      stored = stored.merge(rows);
      oldest = 0;
    }
  }

  /**
   * Takes the newest rows as late if the time of the majority leaps. The monotonic clock of a
   * suspended machine stands still, so on waking it takes old readings of its peers for current.
   */
  void watchForLeap(ClockVote vote, long monotonicMillis) {
    if (vote.latest() == Long.MAX_VALUE) {
      return;
    }
    long next = vote.latest() - monotonicMillis;
    if (offset != NONE && next - offset > CURRENT_MILLIS) {
      dated = certain();
      oldest = Math.min(oldest, offset + monotonicMillis - PROVISIONAL_MILLIS);
    } else if (offset == NONE || monotonicMillis - periodStart >= PROVISIONAL_MILLIS) {
      certain = provisional;
      provisional = dated;
      periodStart = monotonicMillis;
    }
    offset = next;
  }

  /** Dates the late rows, if the vote confirms this node's clock. */
  void settle(ClockVote vote) {
    if (oldest != NONE && vote.isConfirmed()) {
      spans.add(new Span(dated, stored, vote.latest(), Math.max(0, vote.latest() - oldest)));
      dated = stored;
      oldest = NONE;
      if (spans.size() > MAX_SPANS) {
        mergeClosest(vote.latest());
      }
    }
  }

  /** Joins the two spans whose distance is the smallest part of their age. */
  private void mergeClosest(long now) {
    int best = 0;
    double least = Double.MAX_VALUE;
    for (int i = 0; i + 1 < spans.size(); i++) {
      long first = spans.get(i).millis();
      double part = (spans.get(i + 1).millis() - first) / Math.max(1.0, (double) now - first);
      if (part < least) {
        least = part;
        best = i;
      }
    }
    Span a = spans.get(best);
    Span b = spans.remove(best + 1);
    spans.set(
        best,
        new Span(
            a.from().meet(b.from()),
            a.to().merge(b.to()),
            Math.max(a.millis(), b.millis()),
            Math.max(a.lateness(), b.lateness())));
  }

  /**
   * Returns a time by which an entity's rows were written; empty while some are not dated.
   *
   * @param rows its last row in each log
   * @param lastMillis its latest timestamp
   */
  OptionalLong writtenBy(VersionVector rows, long lastMillis) {
    if (!dated.covers(rows)) {
      return OptionalLong.empty();
    }
    long latest = lastMillis;
    for (Span span : spans) {
      if (span.millis() > latest && span.includesAny(rows)) {
        latest = Math.max(latest, Math.min(span.millis(), lastMillis + span.lateness()));
      }
    }
    return OptionalLong.of(latest);
  }

  /** Returns the rows whose dates no leap can withdraw. Only those are encoded as dated. */
  VersionVector certain() {
    return offset == NONE ? dated : dated.meet(certain);
  }

  byte[] encode() {
    return VersionedWriter.write(
        FORMAT,
        out ->
            out.vector(certain())
                .list(
                    spans,
                    (o, it) ->
                        o.vector(it.from())
                            .vector(it.to())
                            .number(it.millis())
                            .number(it.lateness())));
  }

  /**
   * Reads what this node or another member has encoded. The other rows of the journal are late.
   *
   * @throws dev.converge.entity.internal.types.WireException if the bytes are damaged
   */
  static WriteTimes decode(byte[] bytes, VersionVector held) {
    return VersionedReader.read(
        "the times of late writes",
        FORMAT,
        bytes,
        in -> {
          // A node that returns from a suspension uses the positions of its tail again.
          WriteTimes times = new WriteTimes(in.vector().meet(held));
          times.spans.addAll(
              in.list(one -> new Span(one.vector(), one.vector(), one.number(), one.number())));
          times.holds(held);
          return times;
        });
  }
}
