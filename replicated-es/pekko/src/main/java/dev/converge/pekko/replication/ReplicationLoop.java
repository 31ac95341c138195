package dev.converge.pekko.replication;

import dev.converge.pekko.threads.Worker;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The one thread on which a node's replication decides: its state machines need no locks. What
 * blocks is done elsewhere, and comes back as another task. Thread-safe.
 */
public final class ReplicationLoop implements Loop, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ReplicationLoop.class);

  private final Worker thread;

  /** Creates a loop that nobody watches. */
  public ReplicationLoop() {
    this(new CompletableFuture<>());
  }

  /**
   * Creates a loop.
   *
   * @param ended gets the first {@link Error} of a task
   */
  public ReplicationLoop(CompletableFuture<Throwable> ended) {
    this.thread = new Worker("converge-replication", 1, ended);
  }

  /** Runs a task after those before it. After {@link #close} it is dropped. */
  @Override
  public void execute(Runnable task) {
    try {
      thread.execute(task);
    } catch (RejectedExecutionException e) {
      LOG.debug("dropping a task because replication has stopped");
    }
  }

  @Override
  public void later(Duration delay, Runnable task) {
    try {
      var unused = thread.schedule(task, delay.toNanos(), TimeUnit.NANOSECONDS);
    } catch (RejectedExecutionException e) {
      LOG.debug("dropping a task because replication has stopped");
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  /** Ends; tasks that have not begun are dropped. */
  @Override
  public void close() {
    thread.shutdownNow();
  }
}
