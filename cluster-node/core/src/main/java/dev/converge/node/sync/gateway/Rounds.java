package dev.converge.node.sync.gateway;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.LongSupplier;

/**
 * Starts the writes of many devices together, so that they share a commit, a frame to each peer and
 * a step of the index of groups. While only a few devices write, however fast, nothing waits.
 * Thread-safe.
 */
final class Rounds {
  /** Rounds begin when this many sessions write within {@link #WINDOW_MILLIS}. */
  static final int MANY = 10;

  static final long WINDOW_MILLIS = 100;

  private final LongSupplier millis;
  private final Executor nextRound;
  private final Set<String> writers = new HashSet<>();
  private final List<CompletableFuture<Void>> waiting = new ArrayList<>();
  private long windowStart;
  private long busyUntil = Long.MIN_VALUE;

  /** Creates an instance whose rounds start when {@code nextRound} runs a task. */
  Rounds(LongSupplier millis, Executor nextRound) {
    this.millis = millis;
    this.nextRound = nextRound;
    this.windowStart = millis.getAsLong();
  }

  /** Completes when a session's writes may start. */
  CompletionStage<Void> join(String session) {
    CompletableFuture<Void> start = new CompletableFuture<>();
    synchronized (this) {
      if (!isBusy(session) && waiting.isEmpty()) {
        return CompletableFuture.allOf();
      }
      waiting.add(start);
      if (waiting.size() > 1) {
        return start;
      }
    }
    nextRound.execute(this::start);
    return start;
  }

  private boolean isBusy(String session) {
    long now = millis.getAsLong();
    if (now - windowStart >= WINDOW_MILLIS) {
      windowStart = now;
      writers.clear();
    }
    if (writers.size() < MANY && writers.add(session) && writers.size() == MANY) {
      busyUntil = now + 2 * WINDOW_MILLIS;
    }
    return now < busyUntil;
  }

  private void start() {
    List<CompletableFuture<Void>> round;
    synchronized (this) {
      round = List.copyOf(waiting);
      waiting.clear();
    }
    round.forEach(writes -> writes.complete(null));
  }
}
