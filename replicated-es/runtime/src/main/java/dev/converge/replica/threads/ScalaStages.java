package dev.converge.replica.threads;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The stages that Pekko's Java API returns. They wrap Scala's futures, and run every function in
 * the common pool, even that of {@code thenApply}.
 */
public final class ScalaStages {
  private ScalaStages() {}

  /** Returns a future whose functions run on the completing thread, so they must not block. */
  public static <T> CompletableFuture<T> plain(CompletionStage<T> stage) {
    CompletableFuture<T> result = new CompletableFuture<>();
    stage.whenCompleteAsync(
        (value, error) -> {
          if (error == null) {
            result.complete(value);
          } else {
            result.completeExceptionally(error);
          }
        },
        Runnable::run);
    return result;
  }
}
