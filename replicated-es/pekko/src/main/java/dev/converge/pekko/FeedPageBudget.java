package dev.converge.pekko;

import dev.converge.pekko.FeedPageBuilder.Deferred;
import dev.converge.pekko.FeedPageBuilder.Known;
import dev.converge.pekko.FeedPageBuilder.Lookup;
import dev.converge.pekko.FeedPageBuilder.Wanted;
import dev.converge.pekko.memory.DecodedSize;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;

/**
 * Limits the heap of one page of the feed. The size of its rows does not, because decoded events
 * and states can be many times larger. Thread-safe.
 */
final class FeedPageBudget {
  private static final long MAX_EVENT_BYTES = 4L << 20;
  private static final long MAX_STATE_BYTES = 16L << 20;
  private static final int MAX_STATES = 200;

  private final AtomicLong stateBytes = new AtomicLong();

  /** Returns the first rows that fit a page; at least one, if there is any. */
  static List<Wanted> fitting(List<Wanted> rows, boolean needsStates) {
    int most = needsStates ? Math.min(MAX_STATES, rows.size()) : rows.size();
    int count = 0;
    long bytes = 0;
    while (count < most && bytes < MAX_EVENT_BYTES) {
      bytes += DecodedSize.of(rows.get(count++).record().payload());
    }
    return rows.subList(0, count);
  }

  /**
   * Looks an entity up, unless the states of others have filled the page before or meanwhile.
   *
   * @param isFirst whether it has the page's first event, which is always delivered
   */
  CompletionStage<Lookup> lookUp(boolean isFirst, Supplier<CompletionStage<Lookup>> fold) {
    if (!isFirst && stateBytes.get() >= MAX_STATE_BYTES) {
      return CompletableFuture.completedFuture(new Deferred());
    }
    return fold.get()
        .thenApply(
            found -> {
              long before =
                  found instanceof Known known ? stateBytes.getAndAdd(known.stateBytes()) : 0;
              return isFirst || before < MAX_STATE_BYTES ? found : new Deferred();
            });
  }
}
