package dev.converge.replica.journal.database;

import dev.converge.replica.threads.SerialExecutor;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * The background threads of a node's databases: one for each kind of work, however many databases
 * there are. A thread exists only while it has tasks. Thread-safe.
 */
public final class UpkeepThreads implements AutoCloseable {
  private final ThreadScheduler timers = worker("converge-database-timers");
  private final ThreadScheduler space = worker("converge-space");
  private final ThreadScheduler scrubbing = worker("converge-scrubber");
  private final ThreadScheduler erasing = worker("converge-eraser");
  private final ThreadScheduler loading = worker("converge-keys");

  private static ThreadScheduler worker(String name) {
    // The serial executor reports an error to the database whose task raised it.
    ThreadScheduler worker = new ThreadScheduler(name, 1, new CompletableFuture<>());
    worker.setKeepAliveTime(10, TimeUnit.SECONDS);
    worker.allowCoreThreadTimeOut(true);
    worker.setExecuteExistingDelayedTasksAfterShutdownPolicy(false);
    return worker;
  }

  private static SerialExecutor access(ThreadScheduler thread, CompletableFuture<Throwable> ended) {
    return new SerialExecutor("the upkeep of a database", thread, thread, ended);
  }

  /** Drops the waiting tasks of one database, and waits for a running one; false after 10 s. */
  public static boolean stop(SerialExecutor upkeep) {
    upkeep.close();
    return upkeep.awaitIdle(Duration.ofSeconds(10));
  }

  /** Returns the executor for tasks that never block, such as the maintenance of pools. */
  public ThreadScheduler timers() {
    return timers;
  }

  /** Returns one database's access to the thread that returns free space. */
  public SerialExecutor space(CompletableFuture<Throwable> ended) {
    return access(space, ended);
  }

  /** Returns one database's access to the thread that scrubs files. */
  public SerialExecutor scrubbing(CompletableFuture<Throwable> ended) {
    return access(scrubbing, ended);
  }

  /** Returns one journal's access to the thread that erases entities. */
  public SerialExecutor erasing(CompletableFuture<Throwable> ended) {
    return access(erasing, ended);
  }

  /** Returns one journal's access to the thread that loads stored keys. */
  public SerialExecutor loading(CompletableFuture<Throwable> ended) {
    return access(loading, ended);
  }

  /** Stops the threads. Call it after closing the databases and their pools. */
  @Override
  public void close() {
    List<ThreadScheduler> all = List.of(timers, space, scrubbing, erasing, loading);
    all.forEach(ThreadScheduler::shutdown);
    try {
      for (ThreadScheduler worker : all) {
        boolean unused = worker.awaitTermination(1, TimeUnit.SECONDS);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
