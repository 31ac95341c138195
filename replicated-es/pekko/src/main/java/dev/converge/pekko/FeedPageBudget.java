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
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;

/**
 * Limits the heap of one page of the feed. The size of its rows does not, because decoded events
 * and states can be many times larger. Thread-safe.
 */
final class FeedPageBudget {
  private static final long MAX_EVENT_BYTES = 4L << 20;
  private static final long MAX_STATE_BYTES = 16L << 20;
  private static final int MAX_STATES = 200;
  private static final long LARGE_STATE_BYTES = 1L << 20;
  private static final long UNKNOWN = -1;

  private final AtomicLong stateBytes = new AtomicLong();
  private final AtomicLong largest = new AtomicLong(UNKNOWN);
  private final AtomicReference<CompletableFuture<Void>> lastTurn =
      new AtomicReference<>(CompletableFuture.allOf());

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
   * Looks an entity's states up, unless those of others have filled the page before or meanwhile.
   *
   * <p>A page ends at the first entity that has no room, so look-ups start in the order of the
   * calls. They overlap only while the states are known to be small. Otherwise a later entity could
   * take the room of an earlier one, and its fold would be wasted.
   */
  CompletionStage<Lookup> lookUp(Supplier<CompletionStage<Lookup>> fold) {
    CompletableFuture<Void> nextTurn = new CompletableFuture<>();
    return lastTurn
        .getAndSet(nextTurn)
        .thenCompose(
            turn -> {
              boolean mayOverlap = largest.get() > UNKNOWN && largest.get() < LARGE_STATE_BYTES;
              CompletionStage<Lookup> lookup = ifRoom(fold);
              if (mayOverlap) {
                nextTurn.complete(null);
              }
              return lookup;
            })
        .whenComplete((found, error) -> nextTurn.complete(null));
  }

  private CompletionStage<Lookup> ifRoom(Supplier<CompletionStage<Lookup>> fold) {
    if (stateBytes.get() >= MAX_STATE_BYTES) {
      return CompletableFuture.completedFuture(new Deferred());
    }
    return fold.get()
        .thenApply(
            found -> {
              long bytes = found instanceof Known known ? known.stateBytes() : 0;
              largest.accumulateAndGet(bytes, Math::max);
              return stateBytes.getAndAdd(bytes) < MAX_STATE_BYTES ? found : new Deferred();
            });
  }
}
