package dev.converge.replica.threads;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/**
 * Timeouts for requests that mostly end within milliseconds. Setting a timer and cancelling it each
 * wake the JDK's timer thread, so a request gets its timer only if it is still open after a while.
 * Thread-safe.
 */
public final class Timeouts {
  static final Duration DELAY = Duration.ofMillis(50);

  private record Open(CompletableFuture<?> response, long deadline) {}

  /** Its timer never stops, so a request also ends after its node has. */
  private static final Timeouts SHARED = new Timeouts(Scheduler.on(Runnable::run));

  private final Scheduler scheduler;
  private final Queue<Open> open = new ConcurrentLinkedQueue<>();
  private final AtomicBoolean isPlanned = new AtomicBoolean();

  Timeouts(Scheduler scheduler) {
    this.scheduler = scheduler;
  }

  /** Works like {@link CompletableFuture#orTimeout}. */
  public static <T> CompletableFuture<T> within(Duration limit, CompletableFuture<T> response) {
    return SHARED.limit(response, limit);
  }

  <T> CompletableFuture<T> limit(CompletableFuture<T> response, Duration limit) {
    if (limit.compareTo(DELAY) <= 0) {
      return response.orTimeout(limit.toNanos(), TimeUnit.NANOSECONDS);
    }
    open.add(new Open(response, scheduler.nanoTime() + limit.toNanos()));
    if (!isPlanned.get() && isPlanned.compareAndSet(false, true)) {
      scheduler.later(DELAY, this::setTimers);
    }
    return response;
  }

  private void setTimers() {
    isPlanned.set(false);
    for (Open next = open.poll(); next != null; next = open.poll()) {
      // This does nothing if the response is complete.
      next.response().orTimeout(next.deadline() - scheduler.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }
}
