package dev.converge.replica.membership.frontier;

import dev.converge.crdt.clock.HybridTimestamp;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The times of the stored events that are not final, as a bounded number of ranges. The final time
 * alone does not give their age: it does not advance in an idle cluster, and is zero after a
 * restart. Single-threaded.
 */
public final class OpenEvents {
  private static final int MAX_RANGES = 64;
  private static final long RESOLUTION_MILLIS = 1_000;

  private record Range(HybridTimestamp oldest, HybridTimestamp newest) {}

  private final List<Range> ranges = new ArrayList<>();

  /** Records stored events by the earliest and the latest of their times. */
  public void stored(HybridTimestamp oldest, HybridTimestamp newest, HybridTimestamp finalTime) {
    ranges.removeIf(range -> range.newest.compareTo(finalTime) <= 0);
    Range last = ranges.isEmpty() ? null : ranges.getLast();
    if (last != null
        && (ranges.size() == MAX_RANGES
            || oldest.millis() - last.oldest.millis() < RESOLUTION_MILLIS)) {
      HybridTimestamp first = oldest.compareTo(last.oldest) < 0 ? oldest : last.oldest;
      ranges.set(ranges.size() - 1, new Range(first, newest.max(last.newest)));
    } else {
      ranges.add(new Range(oldest, newest));
    }
  }

  /** Returns a time that no event after {@code finalTime} precedes; null if there is none. */
  public @Nullable HybridTimestamp oldest(HybridTimestamp finalTime) {
    return ranges.stream()
        .filter(range -> range.newest.compareTo(finalTime) > 0)
        .map(range -> range.oldest.max(finalTime))
        .min(HybridTimestamp::compareTo)
        .orElse(null);
  }
}
