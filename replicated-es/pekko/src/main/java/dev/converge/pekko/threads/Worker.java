package dev.converge.pekko.threads;

import java.time.Duration;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Daemon threads of a node's own, for tasks now, later, or again and again. The JDK's executors
 * keep what a task throws to themselves, and never repeat one that has thrown. Here an exception is
 * logged, and the work goes on; an {@link Error}, such as an {@link OutOfMemoryError}, is told to
 * whoever ends the node, as nobody knows what it has left undone.
 */
public final class Worker extends ScheduledThreadPoolExecutor {
  private static final Logger LOG = LoggerFactory.getLogger(Worker.class);

  private final String name;
  private final CompletableFuture<Throwable> ended;

  /**
   * Creates a pool whose threads start on demand.
   *
   * @param ended gets the first error
   */
  public Worker(String name, int threads, CompletableFuture<Throwable> ended) {
    super(threads, Daemon.threads(name));
    this.name = name;
    this.ended = ended;
  }

  /**
   * Runs a task on a shared thread, and reports its failure to its own owner.
   *
   * @param name names the owner in the log
   * @param ended gets an {@link Error}
   */
  public static void runFor(String name, CompletableFuture<Throwable> ended, Runnable task) {
    try {
      task.run();
    } catch (Throwable e) {
      if (e instanceof Error) {
        ended.complete(e); // first: memory may be short
      }
      LOG.error("unexpected error in {}", name, e);
    }
  }

  /** Runs a task again and again, with a pause after each time. */
  public void repeat(Duration first, Duration pause, Runnable task) {
    Runnable safely =
        () -> {
          try {
            task.run();
          } catch (RuntimeException e) {
            failed(e);
          }
        };
    var unused =
        scheduleWithFixedDelay(safely, first.toNanos(), pause.toNanos(), TimeUnit.NANOSECONDS);
  }

  @Override
  protected void afterExecute(Runnable task, @Nullable Throwable thrown) {
    super.afterExecute(task, thrown);
    Throwable error = thrown;
    if (error == null && task instanceof Future<?> future && future.isDone()) {
      try {
        future.get();
      } catch (CancellationException e) {
        return;
      } catch (ExecutionException e) {
        error = e.getCause();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
    }
    if (error instanceof Error) {
      ended.complete(error); // first: memory may be short
    }
    if (error != null) {
      failed(error);
    }
  }

  private void failed(Throwable error) {
    LOG.error("unexpected error in {}", name, error);
  }
}
