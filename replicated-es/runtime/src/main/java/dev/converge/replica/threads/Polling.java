package dev.converge.replica.threads;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/** Short waits for a condition that has several sources, and therefore no single signal. */
public final class Polling {
  private Polling() {}

  /**
   * Checks a condition at once, and then after each pause. Completes with false if it does not hold
   * at the deadline, and fails if a check fails.
   *
   * @param condition must not block, as it is repeated on the JDK's timer thread
   * @param deadline a {@link System#nanoTime}
   */
  public static CompletionStage<Boolean> until(
      Supplier<CompletionStage<Boolean>> condition, Duration pause, long deadline) {
    return CompletableFuture.allOf()
        .thenCompose(_ -> condition.get())
        .thenCompose(holds ->
            holds || System.nanoTime() - deadline >= 0
                ? CompletableFuture.completedFuture(holds)
                : new CompletableFuture<Boolean>()
                    .completeOnTimeout(true, pause.toNanos(), TimeUnit.NANOSECONDS)
                    .thenCompose(_ -> until(condition, pause, deadline)));
  }
}
