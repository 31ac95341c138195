package dev.converge.node.http.entity;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;

/**
 * Starts tasks in order, in groups: a group starts when every task of the one before has ended.
 * Tasks are added by one thread.
 */
final class Pipeline {
  private static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(null);

  private final int depth;
  private final List<CompletableFuture<?>> group = new ArrayList<>(1);

  /** Completes when the next task may start. */
  private CompletableFuture<?> turn = NOW;

  /** Creates a pipeline with groups of {@code depth} tasks. */
  Pipeline(int depth) {
    this.depth = depth;
  }

  /** Returns whether a task that is added now may have to wait. */
  boolean wouldWait() {
    return !turn.isDone();
  }

  /**
   * Starts a task in its turn, and returns its result. The task must neither throw nor fail.
   *
   * @param endsGroup whether the next task must wait for the end of this one
   */
  <T> CompletableFuture<T> add(boolean endsGroup, Supplier<CompletionStage<T>> task) {
    CompletableFuture<CompletionStage<T>> started = turn.thenApply(_ -> task.get());
    CompletableFuture<T> result = started.thenCompose(Function.identity());
    group.add(result);
    turn = started;
    if (endsGroup || group.size() == depth) {
      turn = CompletableFuture.allOf(group.toArray(CompletableFuture[]::new));
      group.clear();
    }
    return result;
  }
}
