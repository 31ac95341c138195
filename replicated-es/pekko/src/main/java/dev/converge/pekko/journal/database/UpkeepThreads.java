package dev.converge.pekko.journal.database;

import dev.converge.pekko.threads.Worker;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;

/**
 * The background threads of a node's databases: one for each kind of work, however many databases
 * there are. A thread exists only while it has tasks. Thread-safe.
 */
public final class UpkeepThreads implements AutoCloseable {
  private final Worker timers = worker("converge-database-timers");
  private final Worker space = worker("converge-space");
  private final Worker scrubbing = worker("converge-scrubber");
  private final Worker erasing = worker("converge-eraser");
  private final Worker loading = worker("converge-keys");

  private static Worker worker(String name) {
    // Upkeep reports an error to the database whose task raised it.
    Worker worker = new Worker(name, 1, new CompletableFuture<>());
    worker.setKeepAliveTime(10, TimeUnit.SECONDS);
    worker.allowCoreThreadTimeOut(true);
    worker.setRemoveOnCancelPolicy(true);
    worker.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return worker;
  }

  /** Returns the executor for tasks that never block, such as the maintenance of pools. */
  public ScheduledExecutorService timers() {
    return timers;
  }

  /** Returns one database's access to the thread that returns free space. */
  public Upkeep space(CompletableFuture<Throwable> ended) {
    return new Upkeep(space, ended);
  }

  /** Returns one database's access to the thread that scrubs files. */
  public Upkeep scrubbing(CompletableFuture<Throwable> ended) {
    return new Upkeep(scrubbing, ended);
  }

  /** Returns one journal's access to the thread that erases entities. */
  public Upkeep erasing(CompletableFuture<Throwable> ended) {
    return new Upkeep(erasing, ended);
  }

  /** Returns one journal's access to the thread that loads stored keys. */
  public Upkeep loading(CompletableFuture<Throwable> ended) {
    return new Upkeep(loading, ended);
  }

  /** Stops the threads. Call it after closing the databases and their pools. */
  @Override
  public void close() {
    List<Worker> all = List.of(timers, space, scrubbing, erasing, loading);
    all.forEach(Worker::shutdown);
    try {
      for (Worker worker : all) {
        boolean unused = worker.awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
