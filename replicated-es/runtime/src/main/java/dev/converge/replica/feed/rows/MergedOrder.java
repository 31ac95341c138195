package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.feed.rows.EventIndex.Log;
import dev.converge.replica.wire.LogRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The next events of many logs, in the order of {@link FeedPlace}. They are chosen by their
 * timestamps alone, so that the number of rows read depends on the page and not on the number of
 * logs. One page's work; single-threaded.
 */
final class MergedOrder {
  private static final int MAX_ROWS_PER_READ = StretchTimes.STRETCH;

  /** The unscanned part of a log, and a lower bound on its times. */
  private record Rest(Log log, long after, HybridTimestamp earliest) {}

  /** With the log of each, since all partitions have a share of the logs from before a split. */
  private final TreeMap<FeedPlace, Log> chosen = new TreeMap<>();

  private final Map<Log, Integer> chosenPerLog = new HashMap<>();

  /** The rows of the latest read of each log, by LSN. */
  private final Map<Log, Map<Long, LogRow>> fetched = new HashMap<>();

  private final long bytesPerRead;

  /**
   * Chooses the first {@code limit} events after {@code from} that are final.
   *
   * @param maxBytes the size of the rows that all logs together may read ahead
   */
  MergedOrder(List<Log> all, FeedPlace from, HybridTimestamp finalTime, int limit, long maxBytes) {
    Queue<Rest> rests = new PriorityQueue<>(Comparator.comparing(Rest::earliest));
    for (Log log : all) {
      offer(rests, log, log.seek(from));
    }
    HybridTimestamp latest = finalTime;
    Rest rest = rests.poll();
    while (rest != null && rest.earliest().compareTo(latest) <= 0) {
      Log log = rest.log();
      offer(rests, log, log.scan(rest.after(), from, latest.packed(), it -> chosen.put(it, log)));
      while (chosen.size() > limit) {
        chosen.pollLastEntry();
      }
      latest = chosen.size() == limit ? chosen.lastKey().time() : finalTime;
      rest = rests.poll();
    }
    chosen.values().forEach(log -> chosenPerLog.merge(log, 1, Integer::sum));
    this.bytesPerRead = maxBytes / Math.max(1, chosenPerLog.size());
  }

  /** Prepares to read the rows of one partition's events that were chosen elsewhere. */
  MergedOrder(List<Log> all, List<FeedPlace> places, long maxBytes) {
    Map<ReplicaId, Log> logs = new HashMap<>();
    all.forEach(log -> logs.put(log.origin(), log));
    places.forEach(place -> chosen.put(place, Objects.requireNonNull(logs.get(place.origin()))));
    chosen.values().forEach(log -> chosenPerLog.merge(log, 1, Integer::sum));
    this.bytesPerRead = maxBytes / Math.max(1, chosenPerLog.size());
  }

  private static void offer(Queue<Rest> rests, Log log, long after) {
    HybridTimestamp earliest = log.earliest(after);
    if (earliest != null) {
      rests.add(new Rest(log, after, earliest));
    }
  }

  /** Returns the chosen events, in order. */
  List<FeedPlace> places() {
    return List.copyOf(chosen.keySet());
  }

  /** Reads the row of a chosen event; null if compaction has removed it. */
  @Nullable LogRow row(FeedPlace place) {
    Log log = Objects.requireNonNull(chosen.get(place));
    Map<Long, LogRow> rows = fetched.computeIfAbsent(log, _ -> new TreeMap<>());
    if (!rows.containsKey(place.lsn())) {
      int count = Math.min(chosenPerLog.getOrDefault(log, 1), MAX_ROWS_PER_READ);
      rows.clear();
      log.rows(place.lsn() - 1, count, bytesPerRead).forEach(row -> rows.put(row.lsn(), row));
    }
    return rows.get(place.lsn());
  }
}
