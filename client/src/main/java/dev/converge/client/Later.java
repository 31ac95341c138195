package dev.converge.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.Executors;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Helpers for what the JDK's stages lack: cancellation of a whole chain, and timers. */
final class Later {
  /** The threads for timed and background work. They start on demand, so a task may block. */
  static final Executor THREADS =
      Executors.newCachedThreadPool(Thread.ofPlatform().name("converge-client").daemon().factory());

  /**
   * Only hands tasks to {@link #THREADS}. The JDK's shared timer is late while it runs a function
   * that the application has attached to a timeout. Unlike the other schedulers, this one takes no
   * lock for the timeout of each request.
   */
  private static final ScheduledExecutorService TIMER = new ForkJoinPool(1);

  private Later() {}

  /**
   * Maps the result with {@code then}; completing the returned stage from outside also ends {@code
   * first}.
   */
  static <T, U> CompletionStage<U> map(CompletionStage<T> first, Function<T, U> then) {
    CompletableFuture<T> from = first.toCompletableFuture();
    CompletableFuture<U> result = from.thenApply(then);
    result.whenComplete((_, _) -> {
      if (!from.isDone()) {
        from.cancel(true);
      }
    });
    return result;
  }

  /** Runs something after a while, unless the result is cancelled before. */
  static CompletableFuture<?> run(Duration pause, Runnable task) {
    CompletableFuture<Void> alarm = new CompletableFuture<>();
    alarm.thenRunAsync(task, THREADS);
    Future<?> timer =
        TIMER.schedule(() -> alarm.complete(null), pause.toNanos(), TimeUnit.NANOSECONDS);
    alarm.whenComplete((_, _) -> timer.cancel(false));
    return alarm;
  }
}
