package dev.converge.node.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;

/**
 * Bounds the writes of devices that the entities work on at once. When a whole fleet comes back,
 * batches queue here, first come first served, and the rest stay on the devices' disks; otherwise
 * all would run into their time limits together. Thread-safe.
 */
final class WriteThrottle {
  static final int RUNNING = 600;
  static final int QUEUED = 6_000;

  /** Leaves time to run a batch before its device gives up, in milliseconds. */
  static final long LONGEST_WAIT = 3_000;

  private static final long SHORTEST_PAUSE = 1_000;
  private static final long LONGEST_PAUSE = 30_000;

  private record Waiting(int writes, long since, CompletableFuture<Boolean> admitted) {}

  private final LongSupplier millis;
  private final Deque<Waiting> queue = new ArrayDeque<>();
  private int running;
  private int queued;
  private boolean isDraining;
  private long lastReturn = Long.MIN_VALUE;

  WriteThrottle(LongSupplier millis) {
    this.millis = millis;
  }

  /**
   * Completes with true when the writes may run, to be {@linkplain #release released}; with false
   * if the gateway is too busy.
   */
  CompletionStage<Boolean> acquire(int writes) {
    Waiting batch = new Waiting(writes, millis.getAsLong(), new CompletableFuture<>());
    synchronized (this) {
      if (queued >= QUEUED) {
        return completedFuture(false);
      }
      queue.add(batch);
      queued += writes;
    }
    release(0);
    return batch.admitted();
  }

  void release(int writes) {
    synchronized (this) {
      running -= writes;
      if (isDraining) {
        return; // a loop, not recursion through batches that end at once
      }
      isDraining = true;
    }
    while (true) {
      Waiting first;
      boolean isLate;
      synchronized (this) {
        first = queue.peek();
        isLate = first != null && millis.getAsLong() - first.since() > LONGEST_WAIT;
        if (first == null || (running >= RUNNING && !isLate)) {
          isDraining = false;
          return;
        }
        queue.remove();
        queued -= first.writes();
        running += isLate ? 0 : first.writes();
      }
      first.admitted().complete(!isLate);
    }
  }

  /**
   * Returns the pause for writes that were turned away, so that they come back one a millisecond,
   * not all at once.
   */
  synchronized long pause(int writes) {
    long now = millis.getAsLong();
    lastReturn = Math.min(Math.max(lastReturn + writes, now + SHORTEST_PAUSE), now + LONGEST_PAUSE);
    return lastReturn - now;
  }
}
