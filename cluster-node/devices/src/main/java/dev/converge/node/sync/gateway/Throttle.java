package dev.converge.node.sync.gateway;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.node.load.Throughput;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/**
 * Bounds the writes, or the reads, that entities work on for devices at once. When a whole fleet
 * comes back, its work queues here, first come first served, and the rest is deferred; otherwise
 * all of it would time out together. Times are in milliseconds. Thread-safe.
 */
final class Throttle {
  static final int RUNNING = 600;
  static final int QUEUED = 6_000;

  /** Leaves time to do the work before its device gives up. */
  static final long LONGEST_WAIT = 2_000;

  /** Work that waits for an unreachable node must not keep other work out for longer. */
  private static final long LONGEST_TURN = 2_000;

  /** For how long after it has deferred work the throttle counts as busy. */
  private static final long BUSY_FOR = 10_000;

  private static final long SHORTEST_PAUSE = 1_000;
  private static final long LONGEST_PAUSE = 30_000;

  /** A JVM that has just started is soon faster than measured, and must not be left idle then. */
  private static final double LOWEST_RATE = 500;

  private record Waiting(int work, long since, CompletableFuture<Boolean> admitted) {}

  private final LongSupplier millis;
  private final Deque<Waiting> queue = new ArrayDeque<>();
  private final Throughput throughput;
  private int running;
  private int queued;
  private long finished;
  private double rate;
  private boolean isDraining;
  private long busyUntil = Long.MIN_VALUE;
  private long lastReturn = Long.MIN_VALUE;

  Throttle(LongSupplier millis) {
    this.millis = millis;
    this.throughput = new Throughput(millis.getAsLong(), 0);
  }

  /** Runs a task of {@code work} writes or reads in its turn; empty if the gateway is too busy. */
  <T> CompletionStage<Optional<T>> run(int work, Supplier<CompletionStage<T>> task) {
    return acquire(work)
        .thenCompose(
            isAdmitted -> isAdmitted ? inTurn(work, task) : completedFuture(Optional.empty()));
  }

  private <T> CompletionStage<Optional<T>> inTurn(int work, Supplier<CompletionStage<T>> task) {
    CompletableFuture<Optional<T>> result =
        CompletableFuture.allOf().thenCompose(_ -> task.get()).thenApply(Optional::of);
    var unused =
        result
            .handle((_, _) -> true)
            .completeOnTimeout(false, LONGEST_TURN, TimeUnit.MILLISECONDS)
            .thenAccept(isDone -> release(work, isDone));
    return result;
  }

  private CompletionStage<Boolean> acquire(int work) {
    Waiting waiting = new Waiting(work, millis.getAsLong(), new CompletableFuture<>());
    synchronized (this) {
      if (queued >= QUEUED) {
        busyUntil = waiting.since() + BUSY_FOR;
        return completedFuture(false);
      }
      queue.add(waiting);
      queued += work;
    }
    release(0, false);
    return waiting.admitted();
  }

  private void release(int work, boolean isDone) {
    synchronized (this) {
      running -= work;
      finished += isDone ? work : 0;
      rate = throughput.perSecond(millis.getAsLong(), finished);
      if (isDraining) {
        return; // a loop, not recursion through tasks that end at once
      }
      isDraining = true;
    }
    while (true) {
      Waiting first;
      boolean isLate;
      synchronized (this) {
        long now = millis.getAsLong();
        first = queue.peek();
        isLate = first != null && now - first.since() > LONGEST_WAIT;
        if (first == null || (running >= RUNNING && !isLate)) {
          isDraining = false;
          return;
        }
        queue.remove();
        queued -= first.work();
        running += isLate ? 0 : first.work();
        busyUntil = isLate ? now + BUSY_FOR : busyUntil;
      }
      first.admitted().complete(!isLate);
    }
  }

  /** Returns whether work is queued, or was deferred a moment ago. */
  synchronized boolean isBusy() {
    return !queue.isEmpty() || millis.getAsLong() < busyUntil;
  }

  /** Returns the work that is queued or running. */
  synchronized int pending() {
    return running + queued;
  }

  /**
   * Returns the pause for deferred work, so that it comes back at the rate at which work is
   * finished. What does not fit the longest pause is spread over the same period again, as it would
   * otherwise all come back at its end.
   */
  synchronized long pause(int work) {
    long now = millis.getAsLong();
    long duration = Math.round(work * 1_000.0 / Math.max(LOWEST_RATE, rate));
    long next = Math.max(lastReturn + duration, now + SHORTEST_PAUSE);
    lastReturn = next > now + LONGEST_PAUSE ? now + SHORTEST_PAUSE : next;
    return lastReturn - now;
  }
}
