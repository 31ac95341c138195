package dev.converge.pekko.replication;

import dev.converge.pekko.threads.Worker;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the decisions of one replica on a single thread, so that its state machines need no locks.
 * Other replicas may share the thread. What blocks is done elsewhere, and comes back as another
 * task. Thread-safe.
 */
public final class ReplicationLoop implements Loop, AutoCloseable {
  /** The name of the threads. */
  public static final String THREAD = "converge-replication";

  private static final Logger LOG = LoggerFactory.getLogger(ReplicationLoop.class);
  private static final long CLOSE_SECONDS = 2;

  private final String name;
  private final Worker thread;
  private final boolean ownsThread;
  private final long origin;
  private final CompletableFuture<Throwable> ended;

  /** Held while a task runs, so that closing can wait for it. */
  private final ReentrantLock running = new ReentrantLock();

  /** The pending timers by number. Guarded by itself. */
  private final Map<Long, Future<?>> timers = new HashMap<>();

  private long lastTimer;
  private volatile boolean isClosed;

  /** Creates a loop with a thread of its own, which nobody watches. */
  public ReplicationLoop() {
    this(
        THREAD,
        new Worker(THREAD, 1, new CompletableFuture<>()),
        true,
        System.nanoTime(),
        new CompletableFuture<>());
  }

  private ReplicationLoop(
      String name,
      Worker thread,
      boolean ownsThread,
      long origin,
      CompletableFuture<Throwable> ended) {
    this.name = name;
    this.thread = thread;
    this.ownsThread = ownsThread;
    this.origin = origin;
    this.ended = ended;
    thread.setRemoveOnCancelPolicy(true);
  }

  /**
   * Creates a loop on a shared thread.
   *
   * @param name names the loop in the log
   * @param thread a worker with one thread
   * @param origin the {@link System#nanoTime} from which {@link #aligned} counts intervals
   * @param ended gets the first {@link Error} of a task
   */
  public static ReplicationLoop on(
      String name, Worker thread, long origin, CompletableFuture<Throwable> ended) {
    return new ReplicationLoop(name, thread, false, origin, ended);
  }

  /** Runs a task after those before it. After {@link #close} it is dropped. */
  @Override
  public void execute(Runnable task) {
    try {
      if (!isClosed) {
        thread.execute(() -> run(task));
      }
    } catch (RejectedExecutionException e) {
      LOG.debug("dropping a task because replication has stopped");
    }
  }

  @Override
  public void later(Duration delay, Runnable task) {
    schedule(delay.toNanos(), task);
  }

  @Override
  public void aligned(Duration interval, Runnable task) {
    long nanos = Math.max(1, interval.toNanos());
    schedule(nanos - Math.floorMod(nanoTime() - origin, nanos), task);
  }

  private void schedule(long nanos, Runnable task) {
    synchronized (timers) {
      if (isClosed) {
        return;
      }
      long number = ++lastTimer;
      Runnable timer = () -> fire(number, task);
      try {
        timers.put(number, thread.schedule(timer, nanos, TimeUnit.NANOSECONDS));
      } catch (RejectedExecutionException e) {
        LOG.debug("dropping a task because replication has stopped");
      }
    }
  }

  private void fire(long number, Runnable task) {
    synchronized (timers) {
      timers.remove(number);
    }
    run(task);
  }

  private void run(Runnable task) {
    running.lock();
    try {
      if (!isClosed) {
        Worker.runFor(name, ended, task);
      }
    } finally {
      running.unlock();
    }
  }

  @Override
  public long nanoTime() {
    return System.nanoTime();
  }

  /** Cancels the timers, drops the tasks that have not begun, and waits for a running one. */
  @Override
  public void close() {
    synchronized (timers) {
      isClosed = true;
      timers.values().forEach(timer -> timer.cancel(false));
      timers.clear();
    }
    if (ownsThread) {
      thread.shutdownNow();
    }
    try {
      if (running.tryLock(CLOSE_SECONDS, TimeUnit.SECONDS)) {
        running.unlock();
      } else {
        LOG.warn("timed out waiting for a task of {}", name);
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
