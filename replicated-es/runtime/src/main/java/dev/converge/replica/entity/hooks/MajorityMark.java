package dev.converge.replica.entity.hooks;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.entity.EntityRuntime;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The position in one log that a majority is known to have, so that no retirement can cut it off.
 * It advances only on request. Thread-safe.
 */
final class MajorityMark {
  private static final Duration LIMIT = Duration.ofSeconds(5);

  private final EntityRuntime runtime;
  private final ReplicaId origin;
  private final AtomicLong mark = new AtomicLong();
  private final AtomicBoolean awaitsFirst = new AtomicBoolean();
  private final AtomicBoolean awaitsLast = new AtomicBoolean();

  MajorityMark(EntityRuntime runtime, ReplicaId origin) {
    this.runtime = runtime;
    this.origin = origin;
  }

  long lsn() {
    return mark.get();
  }

  /**
   * Waits for a range of rows, and runs {@code moved} if the mark advances. Waiting for the last
   * row covers a batch at once; waiting for the first makes progress if the majority was lost in
   * between.
   */
  void await(long first, long last, Runnable moved) {
    await(awaitsLast, last, moved);
    if (first < last) {
      await(awaitsFirst, first, moved);
    }
  }

  private void await(AtomicBoolean isWaiting, long lsn, Runnable moved) {
    if (lsn <= mark.get() || !isWaiting.compareAndSet(false, true)) {
      return;
    }
    VersionVector rows = VersionVector.empty().with(origin, lsn);
    runtime
        .parts()
        .replicas()
        .heldBy(0, rows, LIMIT)
        // The entity must have the row before it is asked for the event's outcome.
        .thenCompose(_ -> runtime.dispatchProgress().await(rows, LIMIT))
        .whenComplete((_, error) -> {
          if (error == null) {
            mark.accumulateAndGet(lsn, Math::max);
          }
          isWaiting.set(false);
          if (error == null) {
            runtime.executor().execute(moved);
          }
        });
  }
}
