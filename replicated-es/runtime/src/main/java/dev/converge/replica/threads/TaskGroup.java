package dev.converge.replica.threads;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.HashSet;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * One owner's view of a shared pool. Tasks start in order, and only a limited number of them occupy
 * the pool at once, so that an owner whose tasks block leaves threads to the others. Closing it
 * affects no other owner. Thread-safe.
 */
public final class TaskGroup implements Executor, AutoCloseable {
  private final String name;
  private final Executor pool;
  private final int limit;
  private final CompletableFuture<Throwable> ended;

  // Guarded by this:
  private final Queue<Runnable> waiting = new ArrayDeque<>();
  private final Set<Thread> running = new HashSet<>();

  /** The number of turns that are queued or running in the pool. */
  private int turns;

  private boolean isClosed;

  /**
   * Creates a view of {@code pool}.
   *
   * @param name names the owner in the log
   * @param limit the most tasks that run at once
   * @param ended gets the first {@link Error} of a task
   */
  public TaskGroup(String name, Executor pool, int limit, CompletableFuture<Throwable> ended) {
    this.name = name;
    this.pool = pool;
    this.limit = limit;
    this.ended = ended;
  }

  /** Queues a task. After {@link #close} it is dropped. */
  @Override
  public void execute(Runnable task) {
    synchronized (this) {
      if (isClosed) {
        return;
      }
      waiting.add(task);
      if (turns == limit) {
        return;
      }
      turns++;
    }
    queueTurn();
  }

  /** Removes a task that has not started. O(waiting tasks). */
  public synchronized void remove(Runnable task) {
    waiting.remove(task);
  }

  private void queueTurn() {
    try {
      pool.execute(this::turn);
    } catch (RejectedExecutionException poolHasStopped) {
      close();
    }
  }

  /** Runs one task, and then queues again behind the other owners. */
  private void turn() {
    Runnable task = begin();
    if (task == null) {
      return;
    }
    try {
      ThreadScheduler.runFor(name, ended, task);
    } finally {
      boolean hasMore = end();
      Thread.interrupted(); // an interrupt for this task must not reach another owner's
      if (hasMore) {
        queueTurn();
      }
    }
  }

  private synchronized @Nullable Runnable begin() {
    Runnable task = waiting.poll();
    if (task == null) {
      turns--;
    } else {
      running.add(Thread.currentThread());
    }
    return task;
  }

  /** Returns whether the turn is needed for another task. */
  private synchronized boolean end() {
    running.remove(Thread.currentThread());
    notifyAll();
    if (waiting.isEmpty()) {
      turns--;
      return false;
    }
    return true;
  }

  /** Drops the tasks that have not started, and all later ones. Running tasks continue. */
  @Override
  public synchronized void close() {
    isClosed = true;
    waiting.clear();
  }

  /** Interrupts the running tasks. */
  public synchronized void interrupt() {
    running.forEach(Thread::interrupt);
  }

  /** Waits for the tasks on other threads; returns false after the timeout or an interrupt. */
  public synchronized boolean awaitIdle(Duration timeout) {
    long deadline = System.nanoTime() + timeout.toNanos();
    try {
      while (running.size() > (running.contains(Thread.currentThread()) ? 1 : 0)) {
        long left = deadline - System.nanoTime();
        if (left <= 0) {
          return false;
        }
        TimeUnit.NANOSECONDS.timedWait(this, left);
      }
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }
}
