package dev.converge.replica.remote;

import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.threads.Failures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a worker's commands to each entity in order, which concurrent calls would not. One group of
 * commands is in flight for an entity, and those that arrive meanwhile form the next. Thread-safe.
 */
public final class CommandQueues<C> {
  private static final int GROUP = 200;

  private final Executor executor;
  private final int capacity;

  /** Has an entry for each entity with a group in flight. Guarded by this. */
  private final Map<String, Queue<Queued<C>>> waiting = new HashMap<>();

  /** A command, and the future of its outcome. */
  public record Queued<C>(C command, CompletableFuture<Boolean> done) {
    /** Reports the outcome; {@code error} is null for success. */
    public void end(@Nullable Throwable error) {
      if (error == null) {
        done.complete(true);
      } else {
        done.completeExceptionally(Failures.cause(error));
      }
    }
  }

  /** Creates empty queues; {@code executor} sends the groups that had to wait. */
  public CommandQueues(int capacity, Executor executor) {
    this.capacity = capacity;
    this.executor = executor;
  }

  /**
   * Queues a command.
   *
   * @param send runs a group and ends its commands. If it fails, they all fail
   */
  public CompletionStage<?> add(
      String key, C command, Function<List<Queued<C>>, CompletionStage<?>> send) {
    Queued<C> queued = new Queued<>(command, new CompletableFuture<>());
    synchronized (this) {
      Queue<Queued<C>> queue = waiting.get(key);
      if (queue == null) {
        waiting.put(key, new ArrayDeque<>(0));
      } else if (queue.size() < capacity) {
        queue.add(queued);
        return queued.done();
      } else {
        return CompletableFuture.failedFuture(WaitingLimit.exceeded(key));
      }
    }
    send(key, List.of(queued), send);
    return queued.done();
  }

  private void send(
      String key, List<Queued<C>> group, Function<List<Queued<C>>, CompletionStage<?>> send) {
    Failures.attempt(() -> send.apply(group).thenRun(() -> {}))
        .whenComplete((_, error) -> {
          if (error != null) {
            group.forEach(queued -> queued.end(error));
          }
          List<Queued<C>> next = nextGroup(key);
          if (!next.isEmpty()) {
            try {
              executor.execute(() -> send(key, next, send));
            } catch (RejectedExecutionException stopped) {
              send(key, next, send); // reports the failure
            }
          }
        });
  }

  private synchronized List<Queued<C>> nextGroup(String key) {
    Queue<Queued<C>> queue = Objects.requireNonNull(waiting.get(key));
    List<Queued<C>> group = new ArrayList<>();
    while (group.size() < GROUP && !queue.isEmpty()) {
      group.add(queue.remove());
    }
    if (group.isEmpty()) {
      waiting.remove(key);
    }
    return group;
  }
}
