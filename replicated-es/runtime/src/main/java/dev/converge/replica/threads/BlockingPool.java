package dev.converge.replica.threads;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;

/**
 * A pool for tasks that block, usually briefly. A few run at once. A slow task stops counting
 * towards that limit, so a long compaction or a stalled database costs an extra thread and does not
 * starve other tasks. Use it through {@link TaskGroup}s, whose limits bound the threads, and whose
 * tasks do not throw. Thread-safe.
 */
public final class BlockingPool implements Executor, AutoCloseable {
  private final ExecutorService threads;
  private final Scheduler timer;
  private final int limit;
  private final long slowNanos;

  // Guarded by this:
  private final Queue<Runnable> waiting = new ArrayDeque<>();

  /** The running tasks that are not known to be slow, oldest first. */
  private final List<Run> counted = new ArrayList<>();

  private boolean isCheckPlanned;

  private record Run(Runnable task, long since) {}

  /**
   * Creates a pool whose threads start on demand, and end when they are idle.
   *
   * @param limit the most tasks that run at once, not counting slow ones
   * @param slow the running time from which a task is slow
   */
  public BlockingPool(String name, int limit, Duration slow, Scheduler timer) {
    this.threads = Daemon.onDemand(name);
    this.timer = timer;
    this.limit = limit;
    this.slowNanos = slow.toNanos();
  }

  /**
   * Queues a task.
   *
   * @throws RejectedExecutionException if the pool is closed
   */
  @Override
  public synchronized void execute(Runnable task) {
    if (threads.isShutdown()) {
      throw new RejectedExecutionException("the pool is closed");
    }
    waiting.add(task);
    startAdmitted();
  }

  private void startAdmitted() {
    for (Run run = admit(); run != null; run = admit()) {
      Run first = run;
      threads.execute(() -> work(first));
    }
  }

  private void work(Run first) {
    for (Run run = first; run != null; run = next(run)) {
      run.task().run();
    }
  }

  private synchronized @Nullable Run next(Run done) {
    counted.remove(done);
    return admit();
  }

  /** Returns the next task if it may start now. */
  private @Nullable Run admit() {
    if (waiting.isEmpty()) {
      return null;
    }
    long now = timer.nanoTime();
    counted.removeIf(run -> now - run.since() >= slowNanos);
    if (counted.size() < limit) {
      Run run = new Run(waiting.remove(), now);
      counted.add(run);
      return run;
    }
    if (!isCheckPlanned) {
      isCheckPlanned = true;
      long untilSlow = counted.get(0).since() + slowNanos - now;
      timer.later(Duration.ofNanos(untilSlow), this::check);
    }
    return null;
  }

  private synchronized void check() {
    isCheckPlanned = false;
    startAdmitted();
  }

  /** Drops the waiting tasks. Each thread ends after its running task. */
  @Override
  public synchronized void close() {
    waiting.clear();
    threads.shutdown();
  }
}
