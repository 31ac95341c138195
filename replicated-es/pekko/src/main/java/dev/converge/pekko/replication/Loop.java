package dev.converge.pekko.replication;

import java.time.Duration;
import java.util.concurrent.Executor;

/**
 * Runs the tasks of a node's replication, one at a time: in a node the {@link ReplicationLoop}, in
 * a simulation an agenda of virtual time.
 */
public interface Loop extends Executor {
  /** Runs a task after a while. */
  void later(Duration delay, Runnable task);

  /**
   * Runs a task within {@code interval}, at a moment that all tasks with this interval share.
   * Periodic work of many partitions then costs one wake-up, and its messages travel together.
   */
  default void aligned(Duration interval, Runnable task) {
    later(interval, task);
  }

  /** Returns a monotonic time in nanoseconds. */
  long nanoTime();
}
