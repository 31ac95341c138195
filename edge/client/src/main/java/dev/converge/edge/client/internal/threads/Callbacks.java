package dev.converge.edge.client.internal.threads;

import dev.converge.engine.internal.fold.UserCode;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread on which the application's code runs: listeners, conflict rules, and the stages that
 * depend on futures. It ends by itself when idle. Thread-safe.
 */
public final class Callbacks {
  private static final Logger LOG = LoggerFactory.getLogger(Callbacks.class);
  private static final long CHECK_MILLIS = 50;

  private final ScheduledThreadPoolExecutor runner = Threads.single("converge-sync-news");
  private final ScheduledThreadPoolExecutor watchdog = Threads.single("converge-sync-watchdog");
  private final Queue<Runnable> completions = new ArrayDeque<>();
  private volatile @Nullable Thread busy;
  private volatile boolean isClosed;
  private @Nullable Callbacks spare;
  private boolean isWatched;

  /** Runs a callback after the earlier ones, and logs what it throws. */
  public void run(Runnable callback) {
    runner.execute(() -> {
      busy = Thread.currentThread();
      guard(callback);
      busy = null;
    });
  }

  /** Runs a callback on this thread, and logs what it throws. */
  void guard(Runnable callback) {
    try {
      callback.run();
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      if (!isClosed) { // else it has most likely just read from the closed store
        LOG.warn("a listener failed; the others are still called", e);
      }
    }
  }

  /**
   * Completes a future after the earlier callbacks. While one of those waits, possibly for this
   * very future, another thread completes it.
   */
  public synchronized void complete(Runnable completion) {
    completions.add(completion);
    run(() -> {
      if (claim(completion)) {
        completion.run();
      }
    });
    watch();
  }

  /**
   * Fails futures. Those without dependent stages cannot block, so they share one task: a task for
   * each write of a long queue could exhaust a small heap.
   */
  public void failAll(Collection<? extends CompletableFuture<?>> futures, Throwable cause) {
    List<CompletableFuture<?>> unobserved = new ArrayList<>();
    for (CompletableFuture<?> future : futures) {
      if (future.getNumberOfDependents() == 0) {
        unobserved.add(future);
      } else {
        complete(() -> future.completeExceptionally(cause));
      }
    }
    if (!unobserved.isEmpty()) {
      complete(() -> unobserved.forEach(future -> future.completeExceptionally(cause)));
    }
  }

  private synchronized boolean claim(Runnable completion) {
    return completions.peek() == completion && completions.poll() != null;
  }

  private void watch() {
    if (!isWatched && !completions.isEmpty()) {
      isWatched = true;
      watchdog.schedule(this::check, CHECK_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private synchronized void check() {
    Thread thread = busy;
    Thread.State state = thread == null ? Thread.State.RUNNABLE : thread.getState();
    if (state == Thread.State.WAITING || state == Thread.State.TIMED_WAITING) {
      spare = spare == null ? new Callbacks() : spare;
      completions.forEach(spare::complete);
      completions.clear();
    }
    isWatched = false;
    watch();
  }

  /** Stops logging. Callbacks and completions that are due still run. */
  public void close() {
    isClosed = true;
  }
}
