package dev.converge.replica.entity;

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
import org.jspecify.annotations.Nullable;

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

  private volatile @Nullable RuntimeException stopped;

  /** Completes once a time is final, or fails with a {@code TimeoutException} after a limit. */
  CompletionStage<?> await(HybridTimestamp time, @Nullable Duration limit) {
    Wait wait = new Wait(time, numbers.incrementAndGet(), new CompletableFuture<>());
    waits.add(wait);
    RuntimeException why = stopped;
    if (time.packed() <= finalTime.get()) {
      wait.done().complete(true);
    } else if (why != null) {
      wait.done().completeExceptionally(why);
    } else if (limit != null) {
      wait.done().orTimeout(limit.toMillis(), TimeUnit.MILLISECONDS);
    }
    return wait.done().whenComplete((_, _) -> waits.remove(wait));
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
    stopped = why;
    waits.forEach(wait -> wait.done().completeExceptionally(why));
  }
}
