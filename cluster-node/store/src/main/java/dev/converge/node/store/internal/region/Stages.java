package dev.converge.node.store.internal.region;

import dev.converge.replica.threads.Failures;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;

/** Ways to wait for stages. */
final class Stages {
  private Stages() {}

  /** Waits for a stage, and throws its exception. */
  static <T> T join(CompletionStage<T> stage) {
    try {
      return stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      throw Failures.cause(e) instanceof RuntimeException cause ? cause : e;
    }
  }

  /** Returns the results of all stages, or fails if one does. */
  static <T> CompletionStage<List<T>> all(Stream<CompletionStage<T>> stages) {
    List<CompletableFuture<T>> futures = stages.map(CompletionStage::toCompletableFuture).toList();
    return CompletableFuture.allOf(futures.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> futures.stream().map(CompletableFuture::join).toList());
  }
}
