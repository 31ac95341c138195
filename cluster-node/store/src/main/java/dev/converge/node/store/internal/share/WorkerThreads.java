package dev.converge.node.store.internal.share;

import dev.converge.replica.threads.BlockingPool;
import dev.converge.replica.threads.SerialExecutor;
import dev.converge.replica.threads.TaskGroup;
import dev.converge.replica.threads.ThreadScheduler;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;

/** The threads that all of a worker's partitions share for the store. They start on demand. */
public final class WorkerThreads implements AutoCloseable {
  private static final Duration SLOW = Duration.ofMillis(100);

  /** Leaves most of a server's connections to the journals. */
  private static final int SAVING = 3;

  /** Each load occupies a connection; this leaves half of a server's readers to the entities. */
  private static final int LOADING = 4;

  private static final int ACTIVE = 4;
  private static final int MOST_CALLS = 16;

  private final CompletableFuture<Throwable> ended;
  private final ThreadScheduler timer;
  private final ThreadScheduler exchange;
  private final ThreadScheduler loading;
  private final BlockingPool database;
  private final BlockingPool following;
  private final BlockingPool serving;
  private final TaskGroup calls;

  public WorkerThreads(CompletableFuture<Throwable> ended) {
    this.ended = ended;
    int cores = Runtime.getRuntime().availableProcessors();
    timer = new ThreadScheduler("converge-store-timer", 1, ended);
    exchange = new ThreadScheduler("converge-store-exchange", Math.min(cores, ACTIVE), ended);
    loading = new ThreadScheduler("converge-store-loader", LOADING, ended);
    loading.setKeepAliveTime(1, TimeUnit.SECONDS);
    loading.allowCoreThreadTimeOut(true);
    database = new BlockingPool("converge-store-saver", SAVING, SLOW, timer);
    following = new BlockingPool("converge-store-subscriptions", ACTIVE, SLOW, timer);
    serving = new BlockingPool("converge-store-calls", Math.min(cores, ACTIVE), SLOW, timer);
    calls = new TaskGroup("converge-store-calls", serving, MOST_CALLS, ended);
  }

  public SerialExecutor exchange(String name, CompletableFuture<Throwable> failed) {
    return new SerialExecutor(name, exchange, timer, failed);
  }

  public SerialExecutor database(String name, CompletableFuture<Throwable> failed) {
    return new SerialExecutor(name, database, timer, failed);
  }

  /** Returns a serial executor for tasks that wait for {@link #calls}. */
  public SerialExecutor following(String name) {
    return new SerialExecutor(name, following, timer, ended);
  }

  public Executor loading() {
    return loading;
  }

  /** Returns the executor that serves calls, and encodes and decodes values of any size. */
  public Executor calls() {
    return calls;
  }

  @Override
  public void close() {
    loading.shutdownNow();
    exchange.shutdownNow();
    database.close();
    following.close();
    serving.close();
    timer.shutdownNow();
  }
}
