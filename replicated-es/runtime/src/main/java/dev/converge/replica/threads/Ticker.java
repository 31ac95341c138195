package dev.converge.replica.threads;

import dev.converge.replica.logging.Loggers;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.UnaryOperator;
import org.slf4j.Logger;

/**
 * Runs the periodic tasks of many owners from one timer, because waking a thread costs more than an
 * idle task does. The timer exists only while there are tasks. Thread-safe.
 */
public final class Ticker {
  private static final Logger LOG = Loggers.of(Ticker.class);

  private final UnaryOperator<Runnable> timer;
  private final List<Runnable> tasks = new CopyOnWriteArrayList<>();

  /** Guarded by this. */
  private Runnable cancelTimer = () -> {};

  /**
   * Creates a ticker without tasks.
   *
   * @param timer starts to run its argument periodically, and returns the action that cancels it
   */
  public Ticker(UnaryOperator<Runnable> timer) {
    this.timer = timer;
  }

  /**
   * Adds a task, which must not block.
   *
   * @return the action that removes it; a tick that has already begun may still run it
   */
  public synchronized Runnable add(Runnable task) {
    if (tasks.isEmpty()) {
      cancelTimer = timer.apply(this::tick);
    }
    tasks.add(task);
    return () -> remove(task);
  }

  private synchronized void remove(Runnable task) {
    if (tasks.remove(task) && tasks.isEmpty()) {
      cancelTimer.run();
    }
  }

  /** Returns the number of tasks. */
  public int size() {
    return tasks.size();
  }

  private void tick() {
    for (Runnable task : tasks) {
      try {
        task.run();
      } catch (RuntimeException e) {
        LOG.error("unexpected error in a periodic task", e);
      }
    }
  }
}
