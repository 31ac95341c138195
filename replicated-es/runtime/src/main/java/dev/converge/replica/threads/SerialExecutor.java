package dev.converge.replica.threads;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Future;

/**
 * Runs one owner's tasks in order and one at a time, so that its state needs no locks. Other owners
 * may share the threads. A task's exception is logged. Thread-safe.
 */
public final class SerialExecutor implements Scheduler, AutoCloseable {
  private final TaskGroup tasks;
  private final ThreadScheduler timer;
  private final boolean ownsTimer;

  // Guarded by this:
  private final Map<Object, Future<?>> timers = new HashMap<>();
  private boolean isClosed;

  /**
   * Creates an executor on shared threads.
   *
   * @param name names the owner in the log
   * @param pool runs the tasks
   * @param timer tells the time, and queues delayed tasks when they are due
   * @param ended gets the first {@link Error} of a task
   */
  public SerialExecutor(
      String name, Executor pool, ThreadScheduler timer, CompletableFuture<Throwable> ended) {
    this(new TaskGroup(name, pool, 1, ended), timer, false);
  }

  private SerialExecutor(TaskGroup tasks, ThreadScheduler timer, boolean ownsTimer) {
    this.tasks = tasks;
    this.timer = timer;
    this.ownsTimer = ownsTimer;
  }

  /** Creates an executor with a thread of its own, which ends with it. */
  public static SerialExecutor withOwnThread(String name, CompletableFuture<Throwable> ended) {
    ThreadScheduler thread = new ThreadScheduler(name, 1, ended);
    return new SerialExecutor(new TaskGroup(name, thread, 1, ended), thread, true);
  }

  @Override
  public long nanoTime() {
    return timer.nanoTime();
  }

  /** Queues a task. After {@link #close} it is dropped. */
  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  @Override
  public synchronized void later(Duration delay, Runnable task) {
    if (!isClosed) {
      Object key = new Object();
      timer.trySchedule(delay, () -> fire(key, task)).ifPresent(it -> timers.put(key, it));
    }
  }

  @Override
  public void aligned(Duration interval, Runnable task) {
    later(timer.untilMultipleOf(interval), task);
  }

  private void fire(Object key, Runnable task) {
    synchronized (this) {
      timers.remove(key);
    }
    execute(task);
  }

  /** Waits for a task that runs on another thread; returns false after the timeout. */
  public boolean awaitIdle(Duration timeout) {
    return tasks.awaitIdle(timeout);
  }

  /** Cancels the timers, and drops the tasks that have not started. A running task continues. */
  @Override
  public synchronized void close() {
    isClosed = true;
    tasks.close();
    timers.values().forEach(pending -> pending.cancel(false));
    timers.clear();
    if (ownsTimer) {
      timer.shutdown();
    }
  }
}
