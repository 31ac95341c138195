package dev.converge.replica.threads;

import java.time.Duration;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Runs short tasks on as few threads of a pool as keep up with them. A pool wakes a thread for each
 * task of a burst, which costs as much as the task. Here one runner takes them all. Another joins
 * when the queue is long, or when a task has waited behind a slow one. Thread-safe.
 */
public final class BatchingExecutor implements Executor {
  /** The number of waiting tasks for each runner from which another one is worth waking. */
  static final int DEPTH = 32;

  /** The longest wait behind a task that is slow or blocks. */
  static final Duration PATIENCE = Duration.ofMillis(2);

  /** After this time, a runner queues behind the pool's other work. */
  private static final long TURN_NANOS = 1_000_000;

  /** A thread that submits tasks in bursts, and knows when one ends. */
  public interface Bursts {
    /** Runs a task on this thread, after its present burst. */
    void afterBurst(Runnable task);
  }

  private final Scheduler pool;
  private final int processors;
  private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
  private final AtomicLong submitted = new AtomicLong();
  private final AtomicLong taken = new AtomicLong();
  private final AtomicInteger runners = new AtomicInteger();
  private final AtomicBoolean isWatched = new AtomicBoolean();
  private final Runnable runner = this::run;

  /** Creates an executor that uses up to {@code processors} threads for tasks that do not block. */
  public BatchingExecutor(Scheduler pool, int processors) {
    this.pool = pool;
    this.processors = processors;
  }

  @Override
  public void execute(Runnable task) {

    waiting.add(task);
    long depth = submitted.incrementAndGet() - taken.get();
    int running = runners.get();
    boolean isNeeded = running == 0 || (running < processors && depth > (long) running * DEPTH);
    if (!isNeeded || !runners.compareAndSet(running, running + 1)) {
      watch();
    } else if (running == 0 && Thread.currentThread() instanceof Bursts thread) {
      thread.afterBurst(() -> pool.execute(runner));
    } else {
      pool.execute(runner);
    }
  }

  private void run() {
    long end = pool.nanoTime() + TURN_NANOS;
    try {
      do {
        Runnable task = waiting.poll();
        if (task == null) {
          break;
        }
        if (taken.incrementAndGet() < submitted.get()) {
          watch();
        }
        task.run();
      } while (pool.nanoTime() - end < 0);
    } finally {
      // A task that has arrived meanwhile relies on this runner.
      int others = runners.decrementAndGet();
      if (!waiting.isEmpty()) {
        if (others < processors) {
          addRunner();
        } else {
          watch();
        }
      }
    }
  }

  private void addRunner() {
    runners.incrementAndGet();
    pool.execute(runner);
  }

  /** Makes sure that the tasks which wait now get another runner if they still wait soon. */
  private void watch() {
    if (!isWatched.get() && isWatched.compareAndSet(false, true)) {
      long due = submitted.get();
      pool.later(PATIENCE, () -> check(due));
    }
  }

  private void check(long due) {
    isWatched.set(false);
    if (taken.get() < due) {
      addRunner();
    }
    if (!waiting.isEmpty()) {
      watch();
    }
  }
}
