package dev.converge.node.index;

import java.time.Duration;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Runs a task once for any number of requests, at the earliest of their times. Thread-safe. */
public final class NextRun {
  private final ScheduledExecutorService executor;
  private final Runnable task;
  private @Nullable Future<?> scheduled;
  private long dueAt;

  public NextRun(ScheduledExecutorService executor, Runnable task) {
    this.executor = executor;
    this.task = task;
  }

  /** Ensures that a run starts after this call and within a delay, unless the executor is down. */
  public synchronized void within(Duration delay) {
    long at = System.nanoTime() + delay.toNanos();
    Future<?> earlier = scheduled;
    if (earlier != null) {
      if (dueAt - at <= 0) {
        return;
      }
      earlier.cancel(false);
    }
    dueAt = at;
    try {
      scheduled = executor.schedule(this::run, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      scheduled = null; // the node is stopping
    }
  }

  private void run() {
    synchronized (this) {
      scheduled = null;
    }
    task.run();
  }
}
