package dev.converge.node.changes.remote;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A call whose result must be newer than the request for it. One call is in flight at a time, and
 * all requests that arrive meanwhile share the next, so its rate does not grow with the load.
 * Thread-safe.
 */
public final class CoalescedCall<T> {
  private final Supplier<CompletionStage<T>> call;
  private final Executor executor;
  private @Nullable CompletableFuture<T> next;
  private boolean isRunning;

  public CoalescedCall(Supplier<CompletionStage<T>> call, Executor executor) {
    this.call = call;
    this.executor = executor;
  }

  /**
   * Returns the result of a call that begins after this request. It also fails with the call in
   * flight, so that nobody waits for two timeouts.
   */
  public CompletionStage<T> next() {
    CompletableFuture<T> result;
    boolean isIdle;
    synchronized (this) {
      result = next == null ? new CompletableFuture<>() : next;
      isIdle = !isRunning;
      next = isIdle ? null : result;
      isRunning = true;
    }
    if (isIdle) {
      run(result);
    }
    return result.copy();
  }

  private void run(CompletableFuture<T> result) {
    var unused =
        CompletableFuture.allOf()
            .thenCompose(_ -> call.get())
            .whenCompleteAsync((value, error) -> finish(result, value, error), executor);
  }

  private void finish(CompletableFuture<T> result, T value, @Nullable Throwable error) {
    CompletableFuture<T> queued;
    synchronized (this) {
      queued = next;
      next = null;
      isRunning = queued != null && error == null;
    }
    if (error != null) {
      result.completeExceptionally(error);
      if (queued != null) {
        queued.completeExceptionally(error);
      }
      return;
    }
    if (queued != null) {
      run(queued);
    }
    result.complete(value);
  }
}
