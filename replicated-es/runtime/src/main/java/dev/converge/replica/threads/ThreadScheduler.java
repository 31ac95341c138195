package dev.converge.replica.threads;

import dev.converge.replica.logging.Loggers;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A scheduler on the system's clock, with daemon threads of its own. The JDK's executors hide what
 * a task throws, and never repeat that task. Here an exception is logged, and the work continues.
 * An {@link Error} is reported to whoever ends the node, as nobody knows what it has left undone.
 *
 * <p>After a shutdown, {@link #execute} throws, and delayed tasks are dropped. Thread-safe.
 */
public final class ThreadScheduler extends ScheduledThreadPoolExecutor implements Scheduler {
  private static final Logger LOG = Loggers.of(ThreadScheduler.class);

  private final String name;
  private final long origin;
  private final CompletableFuture<Throwable> ended;

  /** The pending runs of {@link #within}. Guarded by itself. */
  private final Map<Runnable, ScheduledFuture<?>> nextRuns = new HashMap<>();

  /**
   * Creates a pool whose threads start on demand. {@link #aligned} counts intervals from now, so
   * that the nodes of one machine do not work in step.
   *
   * @param ended gets the first error
   */
  public ThreadScheduler(String name, int threads, CompletableFuture<Throwable> ended) {
    this(name, threads, System.nanoTime(), ended);
  }

  /** Creates a pool whose {@link #aligned} counts intervals from the time {@code origin}. */
  public ThreadScheduler(
      String name, int threads, long origin, CompletableFuture<Throwable> ended) {
    super(threads, Daemon.threads(name));
    this.name = name;
    this.origin = origin;
    this.ended = ended;
    setRemoveOnCancelPolicy(true);
  }

  /** Runs a task on a shared thread, and reports its failure to its own owner. */
  static void runFor(String name, CompletableFuture<Throwable> ended, Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      report(name, ended, e);
    }
  }

  private static void report(String name, CompletableFuture<Throwable> ended, Throwable failure) {
    if (failure instanceof Error) {
      ended.complete(failure); // first: memory may be short
    }
    LOG.error("unexpected error in {}", name, failure);
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  @Override
  public void later(Duration delay, Runnable task) {
    var unused = trySchedule(delay, task);
  }

  @Override
  public void aligned(Duration interval, Runnable task) {
    later(untilMultipleOf(interval), task);
  }

  Duration untilMultipleOf(Duration interval) {
    long nanos = Math.max(1, interval.toNanos());
    return Duration.ofNanos(nanos - Math.floorMod(nanoTime() - origin, nanos));
  }

  /** Returns empty after a shutdown. */
  Optional<ScheduledFuture<?>> trySchedule(Duration delay, Runnable task) {
    try {
      return Optional.of(schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS));
    } catch (RejectedExecutionException e) {
      return Optional.empty();
    }
  }

  /**
   * Ensures that a run of a task starts after this call and within a delay. Pending requests for
   * the same task object share one run, at the earliest of their times.
   */
  public void within(Duration delay, Runnable task) {
    synchronized (nextRuns) {
      ScheduledFuture<?> pending = nextRuns.get(task);
      if (pending != null) {
        if (pending.getDelay(TimeUnit.NANOSECONDS) <= delay.toNanos()) {
          return;
        }
        pending.cancel(false);
      }
      trySchedule(delay, () -> runNext(task)).ifPresent(run -> nextRuns.put(task, run));
    }
  }

  private void runNext(Runnable task) {
    synchronized (nextRuns) {
      nextRuns.remove(task);
    }
    task.run();
  }

  @Override
  public void repeat(Duration first, Duration pause, Runnable task) {
    Runnable safely =
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            report(name, ended, e);
          }
        };
    var unused =
        scheduleWithFixedDelay(safely, first.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
    super.afterExecute(task, thrown);
    Throwable error = thrown;
    if (error == null && task instanceof Future<?> future && future.isDone()) {
      try {
        future.get();
      } catch (CancellationException e) {
        return;
      } catch (ExecutionException e) {
        error = e.getCause();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    if (error != null) {
      report(name, ended, error);
    }
  }
}
