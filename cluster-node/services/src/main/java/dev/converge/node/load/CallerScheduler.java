package dev.converge.node.load;

import com.github.benmanes.caffeine.cache.Cache;
import com.github.benmanes.caffeine.cache.Caffeine;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.threads.Scheduler;
import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * Limits the expensive work that each caller has running, so that it queues behind that caller's
 * own work and not in front of everyone's. {@link CallerTaskQueue} has the rules. Expensive tasks
 * start on threads of their own, on half of the processors, and so cannot occupy those of cheap
 * ones. Thread-safe; O(1).
 */
public final class CallerScheduler {
  /** The cost, in bytes of JSON processed, from which a task takes a whole processor. */
  public static final long LARGE = 1 << 20;

  private static final int PROCESSORS = Math.max(2, Runtime.getRuntime().availableProcessors());

  /** Converts time to cost: parsing or rendering a megabyte takes about 50 ms. */
  private static final long NANOS_PER_BYTE = 50;

  /** Elapsed time would make a cheap caller expensive whenever the node is busy. */
  private static final ThreadMXBean THREADS = ManagementFactory.getThreadMXBean();

  private static final int MAX_CALLERS = 20_000;

  /** Shared by the nodes of a JVM, like its processors; the threads end when idle. */
  private static final Executor EXPENSIVE = Daemon.pool("converge-expensive", PROCESSORS / 2);

  private final Scheduler cheap;
  private final Executor expensive;

  /** A caller that is evicted merely starts again without a history. */
  private final Cache<String, CallerTaskQueue> queues =
      Caffeine.newBuilder().executor(Runnable::run).maximumSize(MAX_CALLERS).build();

  /** A task was not started, because its caller's earlier tasks took too long. */
  public static final class NoTurnException extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private NoTurnException() {
      super("this caller has too many expensive requests in progress", null, false, false);
    }
  }

  /**
   * Creates the limits for this machine.
   *
   * @param cheap starts the cheap tasks that had to wait
   */
  public CallerScheduler(Executor cheap) {
    this(cheap, EXPENSIVE);
  }

  /** Creates limits that start expensive tasks on the given executor, as a simulation requires. */
  public CallerScheduler(Executor cheap, Executor expensive) {
    this.cheap = Scheduler.on(cheap);
    this.expensive = expensive;
  }

  /**
   * Runs a task in the caller's turn: on this thread if it is cheap and there is room, else in the
   * order of arrival. A task that was taken for cheap queues again if its caller has become
   * expensive before it starts.
   *
   * @param minCost what the task is known to cost at least
   * @param maxWait after which it fails with {@link NoTurnException}; null for no limit
   * @param cost tells from the result what the task has cost, if more than the time to start it
   */
  public <T> CompletionStage<T> run(
      String caller,
      long minCost,
      @Nullable Duration maxWait,
      Supplier<CompletionStage<T>> task,
      ToLongFunction<T> cost) {
    CallerTaskQueue queue =
        queues.get(caller, _ -> new CallerTaskQueue(PROCESSORS, cheap::nanoTime, cheap::later));
    CompletableFuture<Boolean> turn = queue.request(minCost);
    if (turn.isDone() && !queue.isExpensive(minCost)) {
      return start(queue, queue.needsExactCost(), minCost, task, cost);
    }
    long asked = System.nanoTime();
    if (maxWait != null) {
      turn.completeOnTimeout(false, maxWait.toNanos(), TimeUnit.NANOSECONDS);
    }
    // A change of threads costs more than an exact measurement.
    Supplier<CompletionStage<T>> start = () -> start(queue, true, minCost, task, cost);
    Supplier<CompletionStage<T>> queueAgain =
        () -> {
          queue.release(minCost);
          Duration left = maxWait == null ? null : maxWait.minusNanos(System.nanoTime() - asked);
          return run(caller, minCost, left, task, cost);
        };
    return turn.thenCompose(isGranted -> {
      if (!isGranted) {
        return on(cheap, () -> CompletableFuture.failedFuture(new NoTurnException()));
      }
      // After a run of cheap tasks, hundreds can get their turn before the first of them shows
      // what they cost. Without the second check they would occupy all threads of cheap tasks.
      return queue.isExpensive(minCost)
          ? on(expensive, start)
          : on(cheap, () -> (queue.isExpensive(minCost) ? queueAgain : start).get());
    });
  }

  private static <T> CompletionStage<T> on(Executor executor, Supplier<CompletionStage<T>> step) {
    return CompletableFuture.allOf().thenComposeAsync(_ -> step.get(), executor);
  }

  /** Works like {@link #run} for a task that does not wait, whose cost is its processor time. */
  public <T> CompletionStage<T> compute(
      String caller, long minCost, @Nullable Duration maxWait, Supplier<T> task) {
    return run(
        caller, minCost, maxWait, () -> CompletableFuture.completedFuture(task.get()), _ -> 0);
  }

  private static <T> CompletionStage<T> start(
      CallerTaskQueue queue,
      boolean isExact,
      long minCost,
      Supplier<CompletionStage<T>> task,
      ToLongFunction<T> cost) {
    CompletableFuture<T> result = new CompletableFuture<>();
    long began = System.nanoTime();
    long before = isExact ? THREADS.getCurrentThreadCpuTime() : 0;
    CompletableFuture<T> started = CompletableFuture.allOf().thenCompose(_ -> task.get());
    long elapsed = (System.nanoTime() - began) / NANOS_PER_BYTE;
    long spent =
        isExact
            ? (THREADS.getCurrentThreadCpuTime() - before) / NANOS_PER_BYTE
            : CallerTaskQueue.estimate(elapsed);
    started
        .whenComplete((value, error) -> {
          // A task that fails after much work has cost as much as one that succeeds.
          if (error == null
              || spent >= (isExact ? CallerTaskQueue.EXPENSIVE : CallerTaskQueue.CHEAP)) {
            queue.learn(error == null ? Math.max(spent, cost.applyAsLong(value)) : spent);
          }
        })
        .whenComplete((value, error) -> {
          // Before the release, so that encoding the result is still part of the turn.
          if (error == null) {
            result.complete(value);
          } else {
            result.completeExceptionally(error);
          }
          queue.release(minCost);
        });
    return result;
  }
}
