package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.journal.history.TimeSpan;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** The journal of one partition on one node, in memory. */
final class MemoryJournal implements EventIndex.Logs, FinalRows.Holes {
  private static final HybridTimestamp MARK = HybridTimestamp.ZERO;

  /** The times of the rows that remain, by origin and LSN. */
  private final Map<ReplicaId, NavigableMap<Long, HybridTimestamp>> times = new HashMap<>();

  private final Map<ReplicaId, Long> fullFrom = new HashMap<>();
  private final List<LogRow> marks = new ArrayList<>();
  private VersionVector held = VersionVector.empty();

  int rowsRead;

  FeedPlace addEvent(ReplicaId origin, long millis) {
    HybridTimestamp time = new HybridTimestamp(millis, 0);
    return new FeedPlace(time, origin, append(origin, time));
  }

  void addMark(ReplicaId origin) {
    marks.add(row(origin, append(origin, MARK), MARK).at(marks.size() + 1L));
  }

  private long append(ReplicaId origin, HybridTimestamp time) {
    long lsn = held.get(origin) + 1;
    timesOf(origin).put(lsn, time);
    held = held.with(origin, lsn);
    return lsn;
  }

  /** Removes an event, if it belongs to this partition. */
  void compact(FeedPlace event) {
    if (timesOf(event.origin()).remove(event.lsn()) != null) {
      fullFrom.merge(event.origin(), event.lsn() + 1, Math::max);
    }
  }

  private NavigableMap<Long, HybridTimestamp> timesOf(ReplicaId origin) {
    return times.computeIfAbsent(origin, log -> new TreeMap<>());
  }

  private static LogRow row(ReplicaId origin, long lsn, HybridTimestamp time) {
    EventRecord record =
        new EventRecord(
            new Dot(origin, lsn), time, CausalContext.empty(), 1, null, new byte[32], new byte[1]);
    LogEntry entry =
        time.equals(MARK)
            ? new LogEntry.Floor(VersionVector.empty())
            : new LogEntry.Event("t|e", EventRecordCodec.encode(record));
    return new LogRow(origin, lsn, VersionVector.empty(), entry, 0);
  }

  @Override
  public VersionVector held() {
    return held;
  }

  @Override
  public List<LogRow> log(ReplicaId origin, long after, int maxRows, long maxBytes) {
    List<LogRow> rows = new ArrayList<>();
    for (Map.Entry<Long, HybridTimestamp> one : timesOf(origin).tailMap(after, false).entrySet()) {
      if (rows.size() == maxRows || rows.size() * 64L > maxBytes) {
        break;
      }
      rows.add(row(origin, one.getKey(), one.getValue()));
    }
    rowsRead += rows.size();
    return rows;
  }

  @Override
  public List<LogRow> marks(long afterPosition, int maxRows) {
    return marks.stream().skip(afterPosition).limit(maxRows).toList();
  }

  @Override
  public SortedMap<Long, TimeSpan> spans(ReplicaId origin, long from, long to, int stretch) {
    SortedMap<Long, TimeSpan> spans = new TreeMap<>();
    timesOf(origin)
        .subMap(from, to + 1)
        .forEach((lsn, time) -> {
          if (!time.equals(MARK)) {
            spans.merge((lsn - 1) / stretch, new TimeSpan(time, time), MemoryJournal::join);
          }
        });
    return spans;
  }

  private static TimeSpan join(TimeSpan a, TimeSpan b) {
    boolean isFirst = a.earliest().compareTo(b.earliest()) <= 0;
    return new TimeSpan(isFirst ? a.earliest() : b.earliest(), a.latest().max(b.latest()));
  }

  @Override
  public long firstFullLsn(ReplicaId origin) {
    return fullFrom.getOrDefault(origin, 1L);
  }

  @Override
  public long count(ReplicaId origin, long after, long before) {
    return timesOf(origin).subMap(after, false, before, false).size();
  }
}
