package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.history.TimeSpan;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the earliest and latest time in each stretch of each log; a full stretch is queried
 * only once. It tells whether an event after some row may be earlier than another log's.
 * Single-threaded, mutable.
 */
final class StretchTimes {
  /** Rows of a log in a stretch, until the log has more than the most stretches. */
  static final int STRETCH = 512;

  /** The most stretches of a log, about 2 MB; beyond them stretches become twice as long. */
  private static final int MAX_STRETCHES = 16_384;

  /** The most stretches in one question. */
  private static final int ASK = 200;

  private static final class Log {
    /** The time spans of full stretches; null for one without events. */
    final List<@Nullable TimeSpan> full = new ArrayList<>();

    /** The earliest from each of them on, to the last of them. */
    List<@Nullable HybridTimestamp> earliest = List.of();

    int stretch = STRETCH;
    long tailTo;
    @Nullable TimeSpan tail;
  }

  private final Query query;
  private final int maxStretches;
  private final Map<ReplicaId, Log> logs = new TreeMap<>();

  StretchTimes(Query query) {
    this(query, MAX_STRETCHES);
  }

  StretchTimes(Query query, int maxStretches) {
    this.query = query;
    this.maxStretches = maxStretches;
  }

  /** The database query for time spans. */
  interface Query {
    /**
     * Returns the times of a log's events from one log number to another, by {@code (lsn - 1) /
     * stretch}; nothing for a stretch without events.
     */
    SortedMap<Long, TimeSpan> spans(ReplicaId origin, long from, long to, int stretch);
  }

  /**
   * See {@link LogSource#earliest}.
   *
   * @param held where the log ends
   */
  @Nullable HybridTimestamp earliest(ReplicaId origin, long after, long held) {
    Log log = log(origin, held);
    int stretch = (int) (after / log.stretch);
    HybridTimestamp full = stretch < log.earliest.size() ? log.earliest.get(stretch) : null;
    HybridTimestamp tail = log.tail == null ? null : log.tail.earliest();
    if (full == null || tail == null) {
      return full == null ? tail : full;
    }
    return full.compareTo(tail) <= 0 ? full : tail;
  }

  /**
   * Returns a log number up to which no event is later than {@code time}; less than a stretch too
   * low.
   */
  long noneLaterUpTo(ReplicaId origin, HybridTimestamp time, long held) {
    Log log = log(origin, held);
    for (int i = 0; i < log.full.size(); i++) {
      TimeSpan span = log.full.get(i);
      if (span != null && span.latest().compareTo(time) > 0) {
        return (long) i * log.stretch;
      }
    }
    return log.tail == null || log.tail.latest().compareTo(time) <= 0
        ? held
        : (long) log.full.size() * log.stretch;
  }

  private Log log(ReplicaId origin, long held) {
    Log log = logs.computeIfAbsent(origin, _ -> new Log());
    if (held != log.tailTo) {
      extend(origin, log, held);
    }
    return log;
  }

  private void extend(ReplicaId origin, Log log, long held) {
    while (held / log.stretch > maxStretches) {
      coarsen(log);
    }
    int count = (int) (held / log.stretch);
    boolean more = log.earliest.size() != count;
    while (log.full.size() < count) {
      int to = Math.min(count, log.full.size() + Math.max(1, ASK * STRETCH / log.stretch));
      long from = (long) log.full.size() * log.stretch;
      SortedMap<Long, TimeSpan> found =
          query.spans(origin, from + 1, (long) to * log.stretch, log.stretch);
      for (long stretch = log.full.size(); stretch < to; stretch++) {
        log.full.add(found.get(stretch));
      }
    }
    if (more) {
      fold(log);
    }
    SortedMap<Long, TimeSpan> tail =
        query.spans(origin, 1L + (long) count * log.stretch, held, log.stretch);
    log.tail = tail.isEmpty() ? null : tail.get(tail.firstKey());
    log.tailTo = held;
  }

  /** Joins the stretches in pairs; an odd one at the end is queried again. */
  private static void coarsen(Log log) {
    int pairs = log.full.size() / 2;
    for (int i = 0; i < pairs; i++) {
      log.full.set(i, joined(log.full.get(2 * i), log.full.get(2 * i + 1)));
    }
    log.full.subList(pairs, log.full.size()).clear();
    log.earliest = List.of();
    log.stretch *= 2;
  }

  private static @Nullable TimeSpan joined(@Nullable TimeSpan a, @Nullable TimeSpan b) {
    if (a == null || b == null) {
      return a == null ? b : a;
    }
    HybridTimestamp earliest =
        a.earliest().compareTo(b.earliest()) <= 0 ? a.earliest() : b.earliest();
    return new TimeSpan(earliest, a.latest().max(b.latest()));
  }

  private static void fold(Log log) {
    List<@Nullable HybridTimestamp> earliest = new ArrayList<>();
    log.full.forEach(span -> earliest.add(span == null ? null : span.earliest()));
    HybridTimestamp least = null;
    for (int i = earliest.size() - 1; i >= 0; i--) {
      HybridTimestamp here = earliest.get(i);
      if (here != null && (least == null || here.compareTo(least) < 0)) {
        least = here;
      }
      earliest.set(i, least);
    }
    log.earliest = earliest;
  }
}
