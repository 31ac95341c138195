package dev.converge.replica.threads;

import java.util.concurrent.Executor;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.SynchronousQueue;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/** Threads that do not keep a process alive. */
public final class Daemon {
  /**
   * The threads for work that belongs to no pool of a node. They start on demand, so unlike the
   * JDK's common pool, the application cannot fill them.
   */
  public static final Executor SHARED = onDemand("converge-shared");

  private Daemon() {}

  /** Returns a thread that is not started yet. */
  public static Thread thread(String name, Runnable task) {
    Thread thread = new Thread(task, name);
    thread.setDaemon(true);
    return thread;
  }

  /** Returns a factory of threads of one name, for an executor. */
  public static ThreadFactory threads(String name) {
    return task -> thread(name, task);
  }

  /** Returns an executor of at most so many threads, which end when they are idle. */
  public static ExecutorService pool(String name, int threads) {
    return pool(name, threads, Integer.MAX_VALUE);
  }

  /** Works like {@link #pool(String, int)}, but rejects a task if so many are waiting. */
  public static ExecutorService pool(String name, int threads, int maxWaiting) {
    ThreadPoolExecutor pool =
        new ThreadPoolExecutor(
            threads,
            threads,
            10,
            TimeUnit.SECONDS,
            new LinkedBlockingQueue<>(maxWaiting),
            threads(name));
    pool.allowCoreThreadTimeOut(true);
    return pool;
  }

  /** Returns an executor that reuses an idle thread or starts one; the caller bounds the tasks. */
  public static ExecutorService onDemand(String name) {
    return new ThreadPoolExecutor(
        0, Integer.MAX_VALUE, 10, TimeUnit.SECONDS, new SynchronousQueue<>(), threads(name));
  }
}
