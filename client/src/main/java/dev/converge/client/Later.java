package dev.converge.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/** Helpers for what the JDK's stages lack: cancellation of a whole chain, and timers. */
final class Later {
  private Later() {}

  /**
   * Maps the result with {@code then}; completing the returned stage from outside also ends {@code
   * first}.
   */
  static <T, U> CompletionStage<U> map(CompletionStage<T> first, Function<T, U> then) {
    CompletableFuture<T> from = first.toCompletableFuture();
    CompletableFuture<U> result = from.thenApply(then);
    result.whenComplete(
        (value, error) -> {
          if (!from.isDone()) {
            from.cancel(true);
          }
        });
    return result;
  }

  /** Runs something after a while, unless the result is cancelled before. */
  static CompletableFuture<?> run(Duration pause, Runnable task) {
    CompletableFuture<Void> alarm = new CompletableFuture<>();
    alarm.thenRunAsync(task);
    return alarm.completeOnTimeout(null, pause.toNanos(), TimeUnit.NANOSECONDS);
  }
}
