package dev.converge.node.store.internal.share;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Supplier;

/** Runs asynchronous tasks with the same key one at a time, in submission order. Thread-safe. */
public final class KeyedTaskQueue<K> {
  private final Executor executor;

  /** Has an entry for each key with a running task. Guarded by this. */
  private final Map<K, Queue<Runnable>> waiting = new HashMap<>();

  /** Creates an empty queue; {@code executor} starts the tasks that had to wait. */
  public KeyedTaskQueue(Executor executor) {
    this.executor = executor;
  }

  /** Starts a task, at once if its key is free. The turn lasts until the task's stage completes. */
  public <T> CompletionStage<T> run(K key, Supplier<CompletionStage<T>> task) {
    CompletableFuture<T> result = new CompletableFuture<>();
    Runnable turn =
        () ->
            CompletableFuture.completedFuture(task)
                .thenCompose(Supplier::get) // whatever the task throws, its turn ends
                .whenComplete((value, error) -> {
                  startNext(key);
                  if (error == null) {
                    result.complete(value);
                  } else {
                    result.completeExceptionally(error);
                  }
                });
    if (begin(key, turn)) {
      turn.run();
    }
    return result;
  }

  private synchronized boolean begin(K key, Runnable turn) {
    Queue<Runnable> queue = waiting.get(key);
    if (queue == null) {
      waiting.put(key, new ArrayDeque<>(0));
    } else {
      queue.add(turn);
    }
    return queue == null;
  }

  private void startNext(K key) {
    Runnable next;
    synchronized (this) {
      next = Objects.requireNonNull(waiting.get(key)).poll();
      if (next == null) {
        waiting.remove(key);
        return;
      }
    }
    executor.execute(next);
  }
}
