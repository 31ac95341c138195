package dev.converge.pekko.entity;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.pekko.EntityUnavailableException;
import java.time.Duration;
import java.util.Comparator;
import java.util.NavigableSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The callers that wait for a time to become final. They wait here and not in their entities, which
 * could then not be evicted for as long as a member is unreachable. Thread-safe.
 */
final class FinalTimeWaits {
  private record Wait(HybridTimestamp time, long number, CompletableFuture<Boolean> done) {}

  private final NavigableSet<Wait> waits =
      new ConcurrentSkipListSet<>(Comparator.comparing(Wait::time).thenComparingLong(Wait::number));
  private final AtomicLong numbers = new AtomicLong();
  private final AtomicLong finalTime = new AtomicLong();

  /** Completes once a time is final, or fails with a {@code TimeoutException}. */
  CompletionStage<?> await(HybridTimestamp time, Duration limit) {
    Wait wait = new Wait(time, numbers.incrementAndGet(), new CompletableFuture<>());
    waits.add(wait);
    if (time.packed() <= finalTime.get()) {
      wait.done().complete(true);
    }
    return wait.done()
        .orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS)
        .whenComplete((done, error) -> waits.remove(wait));
  }

  void advance(HybridTimestamp time) {
    finalTime.accumulateAndGet(time.packed(), Math::max);
    for (Wait wait : waits) {
      if (wait.time().compareTo(time) > 0) {
        return;
      }
      wait.done().complete(true);
    }
  }

  void stop() {
    RuntimeException why = new EntityUnavailableException("the replica has stopped", null);
    waits.forEach(wait -> wait.done().completeExceptionally(why));
  }
}
