package dev.converge.replica.entity;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The log positions dispatched to live entities: {origin → LSN}. A frontier takes effect only after
 * all rows held when it became known are dispatched, so an entity never treats an event as final
 * while an earlier row is outstanding. Thread-safe.
 */
public final class DispatchProgress {
  private VersionVector vector = VersionVector.empty();
  private final List<Waiter> waiters = new ArrayList<>();
  private volatile Frontier frontier = Frontier.NONE;
  private @Nullable Frontier next;
  private VersionVector nextRestsOn = VersionVector.empty();

  private record Waiter(VersionVector rows, CompletableFuture<Void> reached) {}

  /** Skips rows stored before dispatch began; entities read them on wake-up. */
  synchronized void begin(VersionVector held) {
    vector = vector.merge(held);
  }

  /** Returns the newest frontier in effect. */
  Frontier frontier() {
    return frontier;
  }

  /**
   * Records that these rows were dispatched.
   *
   * @return whether a new frontier has taken effect
   */
  @SuppressWarnings("NullAway") // null is the only value of Void
  boolean add(List<LogRow> rows) {
    List<Waiter> reached = new ArrayList<>();
    boolean moved;
    synchronized (this) {
      for (LogRow row : rows) {
        vector = vector.with(row.origin(), row.lsn());
      }
      for (Waiter waiter : waiters) {
        if (vector.covers(waiter.rows())) {
          reached.add(waiter);
        }
      }
      waiters.removeAll(reached);
      moved = adopt();
    }
    reached.forEach(waiter -> waiter.reached().complete(null));
    return moved;
  }

  /**
   * Offers a newly known frontier.
   *
   * @param held the rows stored at that time, or later
   * @return whether it has taken effect
   */
  synchronized boolean offer(Frontier known, VersionVector held) {
    next = known;
    nextRestsOn = held;
    return adopt();
  }

  private boolean adopt() {
    Frontier candidate = next;
    if (candidate == null || !vector.covers(nextRestsOn)) {
      return false;
    }
    next = null;
    boolean moved = !candidate.equals(frontier);
    frontier = candidate;
    return moved;
  }

  /**
   * Completes once these rows have been dispatched.
   *
   * @return fails with a {@link java.util.concurrent.TimeoutException} after the limit
   */
  @SuppressWarnings("NullAway") // null is the only value of Void
  public CompletableFuture<Void> await(VersionVector rows, Duration limit) {
    CompletableFuture<Void> reached = new CompletableFuture<>();
    synchronized (this) {
      if (vector.covers(rows)) {
        return CompletableFuture.completedFuture(null);
      }
      waiters.add(new Waiter(rows, reached));
    }
    return reached
        .orTimeout(Math.max(1, limit.toMillis()), TimeUnit.MILLISECONDS)
        .whenComplete((_, _) -> forget(reached));
  }

  private synchronized void forget(CompletableFuture<Void> reached) {
    waiters.removeIf(waiter -> waiter.reached() == reached);
  }
}
