package dev.converge.pekko.feed;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.feed.EventIndex.Log;
import dev.converge.pekko.wire.LogRow;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.TreeMap;
import java.util.TreeSet;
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

  private final Map<ReplicaId, Log> logs = new HashMap<>();
  private final TreeSet<FeedPlace> chosen = new TreeSet<>();
  private final Map<ReplicaId, Integer> chosenPerLog = new HashMap<>();

  /** The rows of the latest read of each log, by LSN. */
  private final Map<ReplicaId, Map<Long, LogRow>> fetched = new HashMap<>();

  private final long bytesPerRead;

  /**
   * Chooses the first {@code limit} events after {@code from} that are final.
   *
   * @param maxBytes the size of the rows that all logs together may read ahead
   */
  MergedOrder(List<Log> all, FeedPlace from, HybridTimestamp finalTime, int limit, long maxBytes) {
    Queue<Rest> rests = new PriorityQueue<>(Comparator.comparing(Rest::earliest));
    for (Log log : all) {
      logs.put(log.origin(), log);
      offer(rests, log, log.seek(from));
    }
    HybridTimestamp latest = finalTime;
    Rest rest = rests.poll();
    while (rest != null && rest.earliest().compareTo(latest) <= 0) {
      offer(rests, rest.log(), rest.log().scan(rest.after(), from, latest.packed(), chosen::add));
      while (chosen.size() > limit) {
        chosen.pollLast();
      }
      latest = chosen.size() == limit ? chosen.last().time() : finalTime;
      rest = rests.poll();
    }
    chosen.forEach(place -> chosenPerLog.merge(place.origin(), 1, Integer::sum));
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
    return List.copyOf(chosen);
  }

  /** Reads the row of a chosen event; null if compaction has removed it. */
  @Nullable LogRow row(FeedPlace place) {
    Map<Long, LogRow> rows = fetched.computeIfAbsent(place.origin(), origin -> new TreeMap<>());
    if (!rows.containsKey(place.lsn())) {
      int count = Math.min(chosenPerLog.getOrDefault(place.origin(), 1), MAX_ROWS_PER_READ);
      rows.clear();
      Objects.requireNonNull(logs.get(place.origin()))
          .rows(place.lsn() - 1, count, bytesPerRead)
          .forEach(row -> rows.put(row.lsn(), row));
    }
    return rows.get(place.lsn());
  }
}
