package dev.converge.replica.threads;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/**
 * A monotonic clock, and an executor that runs tasks now or after a delay on that clock. Code that
 * is given one can be tested in virtual time. The model is Kafka's {@code Time}.
 */
public interface Scheduler extends Executor {
  /** Returns the monotonic time, of which only differences have a meaning. */
  long nanoTime();

  /** Runs a task after a delay. */
  void later(Duration delay, Runnable task);

  /** Returns {@link #nanoTime} in milliseconds. */
  default long millis() {
    return TimeUnit.NANOSECONDS.toMillis(nanoTime());
  }

  /**
   * Runs a task within {@code interval}, at a moment that all tasks with this interval share.
   * Periodic work of many partitions then costs one wake-up, and its messages travel together.
   */
  default void aligned(Duration interval, Runnable task) {
    later(interval, task);
  }

  /** Runs a task until the scheduler stops, with a pause after each run, even one that fails. */
  default void repeat(Duration first, Duration pause, Runnable task) {
    later(
        first,
        () -> {
          try {
            task.run();
          } finally {
            repeat(pause, pause, task);
          }
        });
  }

  /** Returns an executor that delays each task. */
  default Executor delayed(Duration delay) {
    return task -> later(delay, task);
  }

  /** Returns a scheduler on the system's clock for rare tasks, whose threads start on demand. */
  static Scheduler common() {
    return on(Daemon.SHARED);
  }

  /**
   * Returns a scheduler on the system's clock that has no thread of its own, and never stops.
   *
   * @param executor is given delayed tasks on the JDK's timer thread, which they must not block
   */
  static Scheduler on(Executor executor) {
    return new Scheduler() {
      @Override
      public long nanoTime() {
        return System.nanoTime();
      }

      @Override
      public void execute(Runnable task) {
        executor.execute(task);
      }

      @Override
      public void later(Duration delay, Runnable task) {
        CompletableFuture.delayedExecutor(delay.toNanos(), TimeUnit.NANOSECONDS, executor)
            .execute(task);
      }
    };
  }
}
