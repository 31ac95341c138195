package dev.converge.node.store;

import dev.converge.pekko.threads.TaskGroup;
import dev.converge.pekko.threads.Worker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs tasks one at a time and in order, on threads that other lanes may share. A task's exception
 * is logged. Thread-safe.
 */
final class Lane implements Executor, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(Lane.class);

  private final TaskGroup tasks;
  private final ScheduledExecutorService timer;
  private final Runnable release;

  /**
   * Creates a lane on shared threads.
   *
   * @param ended gets the first {@link Error} of a task
   */
  Lane(
      String name,
      Executor pool,
      ScheduledExecutorService timer,
      CompletableFuture<Throwable> ended) {
    this(new TaskGroup(name, pool, 1, ended), timer, () -> {});
  }

  private Lane(TaskGroup tasks, ScheduledExecutorService timer, Runnable release) {
    this.tasks = tasks;
    this.timer = timer;
    this.release = release;
  }

  /** Creates a lane with a thread of its own, which ends with it. */
  static Lane withOwnThread(String name, CompletableFuture<Throwable> ended) {
    Worker thread = new Worker(name, 1, ended);
    thread.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return new Lane(new TaskGroup(name, thread, 1, ended), thread, thread::shutdown);
  }

  /** Queues a task. After {@link #close} it is dropped. */
  @Override
  public void execute(Runnable task) {
    tasks.execute(task);
  }

  void after(Duration delay, Runnable task) {
    try {
      var unused = timer.schedule(() -> execute(task), delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("dropping a timer because the store is closed");
    }
  }

  /** Runs a task until the lane is closed, with a pause after each run. */
  void repeat(Duration first, Duration pause, Runnable task) {
    after(
        first,
        () -> {
          try {
            task.run();
          } finally {
            repeat(pause, pause, task);
          }
        });
  }

  /** Waits until no task is running; returns false after the timeout. */
  boolean awaitIdle(Duration timeout) {
    return tasks.awaitIdle(timeout);
  }

  /** Drops the tasks that have not started. */
  @Override
  public void close() {
    tasks.close();
    release.run();
  }
}
