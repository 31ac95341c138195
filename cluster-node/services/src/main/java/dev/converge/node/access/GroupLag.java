package dev.converge.node.access;

import dev.converge.pekko.EntityUnavailableException;
import dev.converge.replica.remote.LagException;
import java.time.Duration;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Tells an index of groups that lags, and is worth waiting for, from a stuck one. Thread-safe. */
final class GroupLag {
  /** An index that lags and has not advanced for longer is stuck. */
  static final Duration STUCK_AFTER = Duration.ofSeconds(30);

  private final LongSupplier nanoTime;

  /** When a wait first timed out after the latest step. */
  private final AtomicReference<OptionalLong> behindSince =
      new AtomicReference<>(OptionalLong.empty());

  GroupLag(LongSupplier nanoTime) {
    this.nanoTime = nanoTime;
  }

  /** Returns the failure of a request that the index has not caught up with, but will. */
  static EntityUnavailableException failure() {
    String message = "this node's index of access groups lags behind its writes; retry";
    return new EntityUnavailableException(message, new LagException(message));
  }

  void stepped() {
    behindSince.set(OptionalLong.empty());
  }

  void timedOut() {
    behindSince.updateAndGet(it -> it.isEmpty() ? OptionalLong.of(nanoTime.getAsLong()) : it);
  }

  boolean isStuck() {
    OptionalLong since = Objects.requireNonNull(behindSince.get());
    return since.isPresent() && nanoTime.getAsLong() - since.getAsLong() > STUCK_AFTER.toNanos();
  }

  /** Waits for the index up to a limit, unless it is stuck: fewer writes would not help it then. */
  CompletableFuture<?> await(Supplier<CompletableFuture<Void>> reached, Duration limit) {
    return isStuck()
        ? CompletableFuture.allOf()
        : reached
            .get()
            .thenApply(_ -> true)
            .completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS)
            .thenAccept(isReached -> {
              if (!isReached) {
                timedOut();
              }
            });
  }
}
