package dev.converge.node.sync.gateway;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Ends consecutive waits at their deadlines. Most of them end early, and the next has a later
 * deadline, so they share one timer, which is set again only when it fires. Thread-safe.
 */
final class Alarm {
  private @Nullable CompletableFuture<Void> waiter;
  private long deadline;

  /** Completes with true when it fires, and with false when it is cancelled. */
  private @Nullable CompletableFuture<Boolean> timer;

  private long firesAt;
  private boolean isClosed;

  /** Completes {@code next} at a time of {@link System#nanoTime}, and forgets the earlier wait. */
  synchronized void set(CompletableFuture<Void> next, long until) {
    waiter = next;
    deadline = until;
    if (!isClosed && (timer == null || until - firesAt < 0)) {
      cancel();
      CompletableFuture<Boolean> started = new CompletableFuture<>();
      timer = started;
      firesAt = until;
      started.thenAccept(hasFired -> {
        if (hasFired) {
          fired(started);
        }
      });
      started.completeOnTimeout(true, until - System.nanoTime(), TimeUnit.NANOSECONDS);
    }
  }

  private void fired(CompletableFuture<Boolean> which) {
    CompletableFuture<Void> due;
    synchronized (this) {
      due = waiter;
      if (timer != which || due == null) {
        return;
      }
      timer = null;
      if (!due.isDone() && deadline - System.nanoTime() > 0) {
        set(due, deadline);
        return;
      }
    }
    due.complete(null);
  }

  private void cancel() {
    if (timer != null) {
      timer.complete(false);
      timer = null;
    }
  }

  /** Releases the timer. A wait that is in progress has to be ended by the caller. */
  synchronized void close() {
    isClosed = true;
    cancel();
  }
}
