package dev.converge.replica.feed;

import dev.converge.pekko.EntityKey;
import dev.converge.replica.feed.FeedPageBuilder.Deferred;
import dev.converge.replica.feed.FeedPageBuilder.Known;
import dev.converge.replica.feed.FeedPageBuilder.Lookup;
import dev.converge.replica.feed.FeedPageBuilder.Wanted;
import dev.converge.replica.feed.rows.WholeBatches;
import dev.converge.replica.memory.DecodedSize;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Limits the heap, the time and the concurrent look-ups of one page of the feed. The size of its
 * rows does not limit the heap, because decoded events and states can be many times larger.
 * Thread-safe.
 */
public final class FeedPageBudget {
  private static final long MAX_EVENT_BYTES = 4L << 20;
  private static final long MAX_STATE_BYTES = 16L << 20;
  private static final int MAX_STATES = 200;
  private static final long LARGE_STATE_BYTES = 1L << 20;
  private static final long UNKNOWN = -1;

  /** Thousands of entities at once would hold up the loads of all other requests. */
  private static final int LOOKUPS_AT_ONCE = 16;

  /** A reader that times out gets nothing, so on a busy node it would never make progress. */
  private static final Duration MAX_TIME = Duration.ofSeconds(2);

  private final BooleanSupplier isLate;
  private final Queue<CompletableFuture<Void>> waiting = new ArrayDeque<>();
  private int running;
  private boolean isStarting;
  private long stateBytes;
  private long largestState;

  public FeedPageBudget(boolean needsStates, BooleanSupplier isLate) {
    this.isLate = isLate;
    this.largestState = needsStates ? UNKNOWN : 0;
  }

  /** Returns a test of whether a page that begins now has used up its time. */
  public static BooleanSupplier timer() {
    long end = System.nanoTime() + MAX_TIME.toNanos();
    return () -> System.nanoTime() - end > 0;
  }

  /** Returns the entities of the first event or batch, which a page needs however late it is. */
  public static Set<EntityKey> required(List<Wanted> rows) {
    int count = WholeBatches.endAfter(1, rows.size(), i -> rows.get(i).batch());
    return rows.subList(0, count).stream().map(Wanted::entity).collect(Collectors.toSet());
  }

  /** Returns the first rows that fit a page; at least one, if there is any. */
  public static List<Wanted> fitting(List<Wanted> rows, boolean needsStates) {
    int most = needsStates ? Math.min(MAX_STATES, rows.size()) : rows.size();
    int count = 0;
    long bytes = 0;
    while (count < most && bytes < MAX_EVENT_BYTES) {
      bytes += DecodedSize.of(rows.get(count++).record().payload());
    }
    boolean completesBatch = count < rows.size() && !needsStates;
    return rows.subList(
        0,
        completesBatch
            ? WholeBatches.endAfter(count, rows.size(), i -> rows.get(i).batch())
            : count);
  }

  /**
   * Looks an entity up, unless the states of others have filled the page before or meanwhile, or
   * the page is late and the entity is not {@linkplain #required required}.
   *
   * <p>A page ends at the first entity that has no room, so look-ups start in the order of the
   * calls. They overlap only while the states are known to be small. Otherwise a later entity could
   * take the room of an earlier one, and its fold would be wasted.
   */
  public CompletionStage<Lookup> lookUp(
      boolean isRequired, Supplier<CompletionStage<Lookup>> fold) {
    CompletableFuture<Void> turn = new CompletableFuture<>();
    CompletionStage<Lookup> result =
        turn.thenCompose(_ ->
                hasRoom() && (isRequired || !isLate.getAsBoolean())
                    ? fold.get().thenApply(this::counted)
                    : CompletableFuture.completedFuture(new Deferred()))
            .whenComplete((_, _) -> ended());
    synchronized (this) {
      waiting.add(turn);
    }
    startDue();
    return result;
  }

  private synchronized boolean hasRoom() {
    return stateBytes < MAX_STATE_BYTES;
  }

  private synchronized Lookup counted(Lookup found) {
    long bytes = found instanceof Known known ? known.stateBytes() : 0;
    boolean fits = hasRoom();
    stateBytes += bytes;
    largestState = Math.max(largestState, bytes);
    return fits ? found : new Deferred();
  }

  private void ended() {
    synchronized (this) {
      running--;
    }
    startDue();
  }

  /** Only one caller starts look-ups, which keeps their order and bounds the stack. */
  private void startDue() {
    synchronized (this) {
      if (isStarting) {
        return;
      }
      isStarting = true;
    }
    for (CompletableFuture<Void> turn = nextDue(); turn != null; turn = nextDue()) {
      turn.complete(null);
    }
  }

  private synchronized @Nullable CompletableFuture<Void> nextDue() {
    boolean mayOverlap = largestState > UNKNOWN && largestState < LARGE_STATE_BYTES;
    CompletableFuture<Void> turn =
        running < (mayOverlap ? LOOKUPS_AT_ONCE : 1) ? waiting.poll() : null;
    isStarting = turn != null;
    running += isStarting ? 1 : 0;
    return turn;
  }
}
