package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.feed.rows.EventIndex.Log;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * What partitions contribute to a page of the merged feed, for a reader in another process. It has
 * positions and no rows, so that only the rows of the merged page need to travel.
 *
 * @param places the next final events, in order
 * @param isCompacted whether compaction has removed any event
 * @param count the number of events up to the position that {@link MergedRows} checks the cursor at
 */
public record FeedSlice(List<FeedPlace> places, boolean isCompacted, long count) {
  /**
   * Reads the slice of one partition. Blocks on the database.
   *
   * @param finalTime the lowest final time of all partitions
   * @param limit 0 for the end of the feed, with the start as the cursor
   */
  public static FeedSlice of(
      EventIndex index, FeedCursor from, HybridTimestamp finalTime, int limit) {
    MergedCursor cursor = MergedCursor.of(from);
    if (MergedRows.isBehind(finalTime, cursor.last())) {
      return new FeedSlice(List.of(), false, 0);
    }
    FeedPlace counted = cursor.isCounted() ? cursor.anchor() : MergedCursor.endOf(finalTime);
    synchronized (index) {
      if (MergedRows.isRecounting(from)) {
        index.refresh();
      }
      List<Log> logs = index.logs();
      List<FeedPlace> places =
          limit == 0
              ? List.of()
              : new MergedOrder(logs, cursor.last(), finalTime, limit, 0).places();
      // After the choice, so that a compaction during it is noticed.
      return new FeedSlice(
          places, MergedRows.isCompacted(logs), MergedRows.countUpTo(logs, counted));
    }
  }

  /** Returns the slice of several partitions together. */
  public static FeedSlice merge(List<FeedSlice> all, int limit) {
    return new FeedSlice(
        all.stream().flatMap(one -> one.places.stream()).sorted().limit(limit).toList(),
        all.stream().anyMatch(FeedSlice::isCompacted),
        all.stream().mapToLong(FeedSlice::count).sum());
  }

  /**
   * Reads the rows of one partition's events, in order, until they exceed {@code maxBytes}. A row
   * that compaction has removed is empty. Blocks on the database.
   */
  public static List<Optional<LogRow>> rows(
      EventIndex index, List<FeedPlace> places, long maxBytes) {
    synchronized (index) {
      MergedOrder order = new MergedOrder(index.logs(), places, maxBytes);
      List<Optional<LogRow>> rows = new ArrayList<>();
      long bytes = 0;
      for (int i = 0; i < places.size() && bytes <= maxBytes; i++) {
        LogRow row = order.row(places.get(i));
        bytes += row == null ? 0 : ((LogEntry.Event) row.entry()).encoded().length;
        rows.add(Optional.ofNullable(row));
      }
      return rows;
    }
  }
}
