package dev.converge.pekko.journal.database;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The background tasks of one database, on a thread that others share. Thread-safe. */
public final class Upkeep {
  private static final Logger LOG = LoggerFactory.getLogger(Upkeep.class);

  private final ScheduledExecutorService thread;
  private final CompletableFuture<Throwable> ended;
  private final ReentrantLock running = new ReentrantLock();
  private volatile boolean isStopped;

  /**
   * Creates the access.
   *
   * @param ended gets an {@link Error} that a task raises
   */
  Upkeep(ScheduledExecutorService thread, CompletableFuture<Throwable> ended) {
    this.thread = thread;
    this.ended = ended;
  }

  /** Runs a task after a delay, unless {@link #stop} is called first. */
  public void schedule(Runnable task, long delayMillis) {
    try {
      if (!isStopped) {
        thread.schedule(() -> run(task), delayMillis, TimeUnit.MILLISECONDS);
      }
    } catch (RejectedExecutionException e) {
      LOG.debug("the node is stopping; upkeep resumes at the next start", e);
    }
  }

  private void run(Runnable task) {
    running.lock();
    try {
      if (!isStopped) {
        task.run();
      }
    } catch (Error e) {
      ended.complete(e);
      throw e;
    } finally {
      running.unlock();
    }
  }

  /** Drops the waiting tasks and waits for the running one; returns false after 10 s. */
  public boolean stop() {
    isStopped = true;
    try {
      if (!running.tryLock(10, TimeUnit.SECONDS)) {
        return false;
      }
      running.unlock();
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
