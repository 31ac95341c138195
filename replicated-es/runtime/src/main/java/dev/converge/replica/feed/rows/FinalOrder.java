package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Merges the logs of all origins into the order of {@link FeedPlace}. A log is only nearly sorted
 * by time, because two entities may commit in a different order than their events got their times.
 * So a row is returned once no log can have an earlier unread row. An instance serves one page;
 * single-threaded.
 */
final class FinalOrder {
  /** A row in its place. */
  record Found(FeedPlace place, LogRow row, FeedCursor cursor) {}

  private static final class Log {
    final ReplicaId origin;
    final long end;
    final TreeSet<Long> notGiven = new TreeSet<>();
    long read;
    HybridTimestamp earliest = NEVER;

    Log(ReplicaId origin, long read, long end) {
      this.origin = origin;
      this.read = read;
      this.end = end;
    }

    long whole() {
      return notGiven.isEmpty() ? read : notGiven.first() - 1;
    }
  }

  /** The time bound of a log that has been read to its end. */
  private static final HybridTimestamp NEVER =
      new HybridTimestamp(HybridTimestamp.MAX_MILLIS, HybridTimestamp.MAX_COUNTER);

  private final LogSource source;
  private final FeedCursor from;
  private final HybridTimestamp finalTime;
  private final Map<ReplicaId, Log> logs = new TreeMap<>();
  private final TreeMap<FeedPlace, LogRow> read = new TreeMap<>();
  private final long maxBytes;

  /** The encoded size of the events that were read or given. */
  private long bytes;

  /** The first place that does not fit the page; null while all fit. */
  private @Nullable FeedPlace cutAt;

  private boolean hasGiven;

  /**
   * Prepares a page.
   *
   * @param held {origin → LSN}: read after {@code finalTime}, so that all that is final is in it
   * @param maxBytes the encoded size of a page's events, which only a single event may exceed
   */
  FinalOrder(
      LogSource source,
      VersionVector held,
      FeedCursor from,
      HybridTimestamp finalTime,
      long maxBytes) {
    this.maxBytes = maxBytes;
    this.source = source;
    this.from = from;
    this.finalTime = finalTime;
    held.forEach((origin, end) -> {
      Log log = new Log(origin, Math.min(end, from.whole().get(origin)), end);
      look(log);
      logs.put(origin, log);
    });
  }

  /** Returns the next events, at most so many. */
  List<Found> page(int limit) {
    List<Found> page = new ArrayList<>();
    while (page.size() < limit) {
      Log behind = furthestBehind();
      Map.Entry<FeedPlace, LogRow> next = read.firstEntry();
      if (behind != null
          && (cutAt == null || behind.earliest.compareTo(cutAt.time()) <= 0)
          && (next == null || behind.earliest.compareTo(next.getKey().time()) <= 0)) {
        read(behind);
      } else if (next == null) {
        break;
      } else {
        read.pollFirstEntry();
        hasGiven = true;
        page.add(given(next.getKey(), next.getValue()));
      }
    }
    return page;
  }

  /** Returns whether final events were left for the next page because of their size. */
  boolean isCut() {
    return cutAt != null;
  }

  /** Keeps a row, and forgets the latest ones that do not fit the page any more. */
  private void keep(FeedPlace place, LogRow row) {
    if (cutAt != null && place.compareTo(cutAt) >= 0) {
      return;
    }
    read.put(place, row);
    bytes += size(row);
    while (bytes > maxBytes && read.size() > (hasGiven ? 0 : 1)) {
      Map.Entry<FeedPlace, LogRow> last = read.pollLastEntry();
      bytes -= size(last.getValue());
      cutAt = last.getKey();
    }
  }

  private static int size(LogRow row) {
    return ((LogEntry.Event) row.entry()).encoded().length;
  }

  /** Returns the log that may have the earliest event that is final and was not read. */
  private @Nullable Log furthestBehind() {
    Log least = null;
    for (Log log : logs.values()) {
      HybridTimestamp earliest = log.earliest;
      if (earliest != null
          && earliest.compareTo(finalTime) <= 0
          && (least == null || least.earliest == null || earliest.compareTo(least.earliest) < 0)) {
        least = log;
      }
    }
    return least;
  }

  /** Finds a log's next time. A log without further events counts as read, holes included. */
  private void look(Log log) {
    HybridTimestamp earliest = log.read < log.end ? source.earliest(log.origin, log.read) : null;
    log.earliest = earliest == null ? NEVER : earliest;
    if (earliest == null) {
      log.read = log.end;
    }
  }

  private void read(Log log) {
    List<LogRow> rows = source.rows(log.origin, log.read);
    for (LogRow row : rows) {
      if (row.lsn() <= log.end && row.entry() instanceof LogEntry.Event event) {
        HybridTimestamp time = EventRecordCodec.timeOf(event.encoded());
        FeedPlace place = new FeedPlace(time, log.origin, row.lsn());
        if (time.compareTo(finalTime) > 0) {
          log.notGiven.add(row.lsn());
        } else if (from.isBefore(place)) {
          log.notGiven.add(row.lsn());
          keep(place, row);
        }
      }
    }
    log.read = rows.isEmpty() ? log.end : Math.min(log.end, rows.getLast().lsn());
    look(log);
  }

  private Found given(FeedPlace place, LogRow row) {
    Log of = logs.get(place.origin());
    if (of != null) {
      of.notGiven.remove(place.lsn());
    }
    return new Found(place, row, new FeedCursor(place, whole()));
  }

  /** Returns {origin → LSN} up to which all events have been given out. */
  VersionVector whole() {
    VersionVector whole = VersionVector.empty();
    for (Log log : logs.values()) {
      if (log.whole() > 0) {
        whole = whole.with(log.origin, log.whole());
      }
    }
    return whole;
  }
}
