package dev.converge.node.load;

import static dev.converge.node.load.CallerScheduler.LARGE;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import java.util.function.LongSupplier;

/**
 * Decides when the tasks of one caller start. A task's cost is usually unknown until it has ended,
 * so it is assumed to be the moving average of the earlier ones. As many {@linkplain
 * CallerScheduler#LARGE large} tasks run at once as there are processors, or proportionally more
 * smaller ones.
 *
 * <p>A burst would start before the average has learned anything about it. So, as in TCP's slow
 * start, a window limits the number of tasks too. It grows as tasks end, and with time, because
 * tasks that wait for other nodes cost nothing. Thread-safe.
 */
final class CallerTaskQueue {
  /** The first window for each processor. */
  static final int FIRST_WINDOW = 4;

  /** The window doubles after this time while tasks wait. */
  static final Duration GROWTH = Duration.ofMillis(250);

  /** The window is reset after this time in which less than half of it was used. */
  static final Duration RESTART = Duration.ofSeconds(1);

  /** The cost from which a task starts on the threads for expensive work. */
  static final long EXPENSIVE = LARGE / 16;

  /** The number of cheap tasks in a row after which elapsed time stands in for processor time. */
  static final int TRUSTED_AFTER = 32;

  /** The highest cost that counts as cheap for that. */
  static final long CHEAP = EXPENSIVE / 8;

  private static final int MAX_WINDOW = 1 << 20;

  /** The inverse weight of the latest cost in the average, if it is higher or lower. */
  private static final int RISE = 4;

  private static final int FALL = 16;

  private record Waiter(long minCost, CompletableFuture<Boolean> turn) {}

  private final int firstWindow;
  private final long share;
  private final LongSupplier nanos;
  private final BiConsumer<Duration, Runnable> scheduler;
  private final ArrayDeque<Waiter> waiting = new ArrayDeque<>(0);
  private int running;
  private long knownCost;
  private long average;
  private volatile int cheapInARow;
  private int window;
  private long lastBusy;
  private boolean isGrowthScheduled;

  CallerTaskQueue(int processors, LongSupplier nanos, BiConsumer<Duration, Runnable> scheduler) {
    this.firstWindow = FIRST_WINDOW * processors;
    this.share = LARGE * processors;
    this.nanos = nanos;
    this.scheduler = scheduler;
    this.window = firstWindow;
    this.lastBusy = nanos.getAsLong();
  }

  /**
   * Returns a turn, which completes with true when granted. Completing it with false cancels it.
   */
  synchronized CompletableFuture<Boolean> request(long minCost) {
    long now = nanos.getAsLong();
    if (now - lastBusy > RESTART.toNanos() && waiting.isEmpty()) {
      window = running + firstWindow;
      lastBusy = now;
    }
    if (waiting.isEmpty() && tryStart(minCost)) {
      return CompletableFuture.completedFuture(true);
    }
    CompletableFuture<Boolean> turn = new CompletableFuture<>();
    waiting.add(new Waiter(minCost, turn));
    scheduleGrowth();
    return turn;
  }

  private boolean tryStart(long minCost) {
    long known = knownCost + Math.min(LARGE, minCost);
    if (running >= window || known > share || (running + 1) * Math.min(LARGE, average) > share) {
      return false;
    }
    running++;
    knownCost = known;
    if (running > window / 2) {
      lastBusy = nanos.getAsLong();
    }
    return true;
  }

  synchronized boolean isExpensive(long minCost) {
    return Math.max(minCost, average) >= EXPENSIVE;
  }

  /** Returns whether to read the thread's processor time, which costs as much as a small task. */
  boolean needsExactCost() {
    return cheapInARow < TRUSTED_AFTER;
  }

  /**
   * Returns the cost of a task from its elapsed time. A long time may only mean that the node is
   * busy, so it counts little, and the next tasks are measured exactly.
   */
  static long estimate(long elapsed) {
    return Math.min(elapsed, 2 * CHEAP);
  }

  /** Records what a task has cost. */
  synchronized void learn(long cost) {
    cheapInARow = cost > CHEAP ? 0 : Math.min(TRUSTED_AFTER, cheapInARow + 1);
    // Capped, so that a single outlier does not hold up the small tasks after it for long.
    long difference = Math.min(cost, 2 * LARGE) - average;
    average += difference / (difference > 0 ? RISE : FALL);
  }

  /** Ends a turn. */
  void release(long minCost) {
    synchronized (this) {
      window += running >= window && window < MAX_WINDOW ? 1 : 0;
      running--;
      knownCost -= Math.min(LARGE, minCost);
    }
    startWaiting();
  }

  private void scheduleGrowth() {
    if (!isGrowthScheduled) {
      isGrowthScheduled = true;
      scheduler.accept(GROWTH, this::grow);
    }
  }

  private void grow() {
    synchronized (this) {
      isGrowthScheduled = false;
      if (running >= window && !waiting.isEmpty()) {
        window = Math.min(MAX_WINDOW, 2 * window);
      }
    }
    startWaiting();
  }

  private void startWaiting() {
    for (Waiter granted : grant()) {
      // It may have been cancelled since it was chosen.
      if (!granted.turn().complete(true)) {
        release(granted.minCost());
      }
    }
  }

  private synchronized List<Waiter> grant() {
    if (waiting.isEmpty()) {
      return List.of();
    }
    List<Waiter> granted = new ArrayList<>();
    for (Waiter first = waiting.peek(); first != null; first = waiting.peek()) {
      if (!first.turn().isDone()) {
        if (!tryStart(first.minCost())) {
          scheduleGrowth();
          break;
        }
        granted.add(first);
      }
      waiting.remove();
    }
    return granted;
  }
}
