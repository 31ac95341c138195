package dev.converge.replica.feed.rows;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.feed.rows.FinalRows.FinalRow;
import dev.converge.replica.feed.rows.FinalRows.Page;
import dev.converge.replica.wire.BatchMark;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/** Moves the end of a page of the feed out of a batch. */
public final class WholeBatches {
  private WholeBatches() {}

  /**
   * Returns a page with the remaining rows of its last batches, or without a batch whose last rows
   * are not final yet.
   *
   * @param reader reads further rows after a cursor
   */
  public static CompletionStage<Page> completed(
      FeedCursor from, Page page, Function<FeedCursor, CompletionStage<Page>> reader) {
    List<FinalRow> rows = page.rows();
    int open = firstOpen(rows, page.atEnd());
    if (open == rows.size()) {
      return CompletableFuture.completedFuture(page);
    }
    if (!page.atEnd()) {
      return reader
          .apply(page.next())
          .thenCompose(next -> {
            int count = countWithin(rows, next.rows());
            Page longer = extended(page, next, count);
            return count < next.rows().size() || (count == 0 && !next.atEnd())
                ? CompletableFuture.completedFuture(longer)
                : completed(from, longer, reader);
          });
    }
    // Compaction removes only final rows, so what is missing then will never come.
    int size =
        page.truncated() || page.accepts(rows.get(open))
            ? rows.size()
            : endBefore(open, rows.size(), i -> name(rows.get(i)));
    FeedCursor next = size == 0 ? from : rows.get(size - 1).cursor();
    return CompletableFuture.completedFuture(
        size == rows.size()
            ? page
            : new Page(rows.subList(0, size), next, true, false, page.accepted()));
  }

  /**
   * Returns the first row whose batch may have rows after the last one; the size if there is none.
   *
   * @param isTimeComplete whether the list has every row with the time of its last one
   */
  private static int firstOpen(List<FinalRow> rows, boolean isTimeComplete) {
    int open = rows.size();
    long last = rows.isEmpty() ? 0 : rows.get(open - 1).place().time().packed();
    for (int i = rows.size() - 1; i >= 0; i--) {
      if (rows.get(i).place().time().packed() < last - BatchMark.MAX_EVENTS) {
        break;
      }
      long end = endOf(rows.get(i)).packed();
      if (end > last || (end == last && !isTimeComplete)) {
        open = i;
      }
    }
    return open;
  }

  /** Returns the time at which a row's batch ends; zero if it is in none. */
  private static HybridTimestamp endOf(FinalRow row) {
    BatchMark mark = BatchMark.of(row.row());
    return mark == null ? HybridTimestamp.ZERO : mark.end(row.place().time());
  }

  private static @Nullable String name(FinalRow row) {
    BatchMark mark = BatchMark.of(row.row());
    return mark == null ? null : mark.name(row.place().origin(), row.place().time());
  }

  /** Counts the next rows that are no later than the end of a batch before them. */
  private static int countWithin(List<FinalRow> rows, List<FinalRow> next) {
    HybridTimestamp until = HybridTimestamp.ZERO;
    for (FinalRow row : rows.subList(firstOpen(rows, false), rows.size())) {
      until = until.max(endOf(row));
    }
    int count = 0;
    while (count < next.size() && next.get(count).place().time().compareTo(until) <= 0) {
      until = until.max(endOf(next.get(count++)));
    }
    return count;
  }

  private static Page extended(Page page, Page next, int count) {
    List<FinalRow> more = next.rows().subList(0, count);
    List<FinalRow> rows = new ArrayList<>(page.rows());
    rows.addAll(more);
    boolean isAll = more.size() == next.rows().size();
    FeedCursor end = more.isEmpty() ? page.next() : more.getLast().cursor();
    return new Page(
        rows,
        isAll ? next.next() : end,
        isAll && next.atEnd(),
        page.truncated() || next.truncated(),
        page.accepted().merge(next.accepted()));
  }

  /**
   * Returns the greatest number of entries, up to {@code most}, that does not divide a batch.
   *
   * @param batches returns the name of an entry's batch, or null
   */
  public static int endBefore(int most, int size, IntFunction<@Nullable String> batches) {
    int end = 0;
    for (int next : ends(size, batches)) {
      end = next <= most ? next : end;
    }
    return end;
  }

  /** Returns the least number of entries, from {@code least}, that does not divide a batch. */
  public static int endAfter(int least, int size, IntFunction<@Nullable String> batches) {
    return ends(size, batches).stream().filter(end -> end >= least).findFirst().orElse(size);
  }

  private static List<Integer> ends(int size, IntFunction<@Nullable String> batches) {
    List<@Nullable String> names = new ArrayList<>();
    Map<@Nullable String, Integer> lasts = new HashMap<>();
    for (int i = 0; i < size; i++) {
      names.add(batches.apply(i));
      lasts.put(names.get(i), i);
    }
    lasts.remove(null);
    List<Integer> ends = new ArrayList<>();
    for (int i = 0, reach = 0; i < size; i++) {
      reach = Math.max(reach, lasts.getOrDefault(names.get(i), i));
      if (reach == i) {
        ends.add(i + 1);
      }
    }
    return ends;
  }
}
