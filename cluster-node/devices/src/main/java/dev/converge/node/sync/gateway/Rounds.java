package dev.converge.node.sync.gateway;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Starts the writes of many devices together, so that they share a commit, a frame to each peer and
 * a step of the index of groups. While only a few devices write, however fast, nothing waits.
 *
 * <p>Rounds pause while the delivery of earlier writes lags. Otherwise the writers would take the
 * CPU time that delivery needs, and the readers would fall back to the far more expensive lists.
 * Thread-safe.
 */
final class Rounds {
  /** Rounds begin when this many sessions write within {@link #WINDOW_MILLIS}. */
  static final int MANY = 10;

  static final long WINDOW_MILLIS = 100;

  /** The time from a commit to its delivery beyond which rounds pause, in milliseconds. */
  static final long MAX_LAG = 100;

  /** The sessions in a round after a pause. The limit doubles while delivery keeps up. */
  static final int SMALLEST = 32;

  /** Leaves time to do the work before its device gives up. */
  static final long LONGEST_WAIT = 4_000;

  private static final int LARGEST = 4_096;

  private record Waiting(long since, CompletableFuture<Boolean> mayStart) {}

  private final LongSupplier millis;
  private final Executor nextRound;
  private final Supplier<CompletableFuture<?>> delivered;
  private final Set<String> writers = new HashSet<>();
  private final Deque<Waiting> waiting = new ArrayDeque<>();
  private long windowStart;
  private long busyUntil = Long.MIN_VALUE;
  private boolean isScheduled;

  // Used by one round at a time.
  private CompletableFuture<?> probe = CompletableFuture.allOf();
  private long probedAt;
  private int limit = LARGEST;

  /**
   * Creates an instance whose rounds start when {@code nextRound} runs a task.
   *
   * @param delivered returns a future that completes when the commits so far can be delivered
   */
  Rounds(LongSupplier millis, Executor nextRound, Supplier<CompletableFuture<?>> delivered) {
    this.millis = millis;
    this.nextRound = nextRound;
    this.delivered = delivered;
    this.windowStart = millis.getAsLong();
  }

  /** Completes with true when a session's writes may start, or with false if they must wait. */
  CompletionStage<Boolean> join(String session) {
    CompletableFuture<Boolean> mayStart = new CompletableFuture<>();
    synchronized (this) {
      if (!isBusy(session) && waiting.isEmpty()) {
        return CompletableFuture.completedFuture(true);
      }
      waiting.add(new Waiting(millis.getAsLong(), mayStart));
      if (isScheduled) {
        return mayStart;
      }
      isScheduled = true;
    }
    nextRound.execute(this::start);
    return mayStart;
  }

  private boolean isBusy(String session) {
    long now = millis.getAsLong();
    if (now - windowStart >= WINDOW_MILLIS) {
      windowStart = now;
      writers.clear();
    }
    if (writers.size() < MANY && writers.add(session) && writers.size() == MANY) {
      busyUntil = now + 2 * WINDOW_MILLIS;
    }
    return now < busyUntil;
  }

  private void start() {
    long now = millis.getAsLong();
    int room = room(now);
    List<Waiting> late = new ArrayList<>();
    List<Waiting> round = new ArrayList<>();
    boolean hasMore;
    synchronized (this) {
      while (!waiting.isEmpty() && now - waiting.element().since() > LONGEST_WAIT) {
        late.add(waiting.remove());
      }
      while (!waiting.isEmpty() && round.size() < room) {
        round.add(waiting.remove());
      }
      hasMore = !waiting.isEmpty();
      isScheduled = hasMore;
    }
    late.forEach(writes -> writes.mayStart().complete(false));
    round.forEach(writes -> writes.mayStart().complete(true));
    if (hasMore) {
      nextRound.execute(this::start);
    }
  }

  /** Returns how many sessions may start now. */
  private int room(long now) {
    if (probe.isDone()) {
      limit = Math.clamp(2L * limit, SMALLEST, LARGEST);
      probe = delivered.get();
      probedAt = now;
    } else if (now - probedAt > MAX_LAG) {
      limit = 0;
    }
    return limit;
  }
}
