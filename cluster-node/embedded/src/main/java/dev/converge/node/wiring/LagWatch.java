package dev.converge.node.wiring;

import static java.util.concurrent.TimeUnit.MILLISECONDS;

import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Tracks how long ago this node last had all that a majority had. A connection alone proves too
 * little: a node that returns after a day still knows yesterday's memberships, so a starting node
 * lags until it has caught up. Thread-safe.
 */
final class LagWatch {
  private static final Logger LOG = Loggers.of(LagWatch.class);
  static final Duration TICK = Duration.ofMillis(100);
  private static final Duration MAJORITY_TIMEOUT = Duration.ofSeconds(2);
  private static final Duration CATCH_UP_TIMEOUT = Duration.ofSeconds(10);

  private final Duration maxLag;
  private final Supplier<CompletionStage<?>> round;
  private final LongSupplier nanoTime;

  /** When the last successful round began; null before the first. */
  private volatile @Nullable Long confirmed;

  // Only tick uses these.
  private CompletableFuture<?> inFlight = CompletableFuture.allOf();
  private boolean isReported;

  /**
   * Creates a watch that does nothing between calls of {@link #tick}.
   *
   * @param round completes once this node has what a majority had when it was called
   */
  LagWatch(Duration maxLag, Supplier<CompletionStage<?>> round, LongSupplier nanoTime) {
    this.maxLag = maxLag;
    this.round = round;
    this.nanoTime = nanoTime;
  }

  /** Starts watching a node that hosts all its partitions. */
  static LagWatch start(Partitions partitions, Duration maxLag, Scheduler thread) {
    LagWatch watch = new LagWatch(maxLag, () -> catchUp(partitions.open()), thread::nanoTime);
    thread.repeat(Duration.ZERO, TICK, watch::tick);
    return watch;
  }

  /** Runs one round in the open partitions; the closed ones serve nobody. */
  static CompletionStage<?> catchUp(List<Partition> open) {
    if (open.isEmpty()) {
      return CompletableFuture.failedFuture(new IllegalStateException("no partition is open"));
    }
    return CompletableFuture.allOf(
        open.stream()
            .map(Partition::replicas)
            .map(replicas ->
                replicas
                    .majorityHolds(MAJORITY_TIMEOUT)
                    .thenCompose(_ -> replicas.catchUp(CATCH_UP_TIMEOUT))
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new));
  }

  /** Adopts the result of an earlier round of this age. Called before the watch's first round. */
  void assume(Duration age) {
    confirmed = nanoTime.getAsLong() - age.toNanos();
  }

  /** Returns how long ago the last successful round began; empty before the first. */
  Optional<Duration> age() {
    return Optional.ofNullable(confirmed).map(at -> Duration.ofNanos(nanoTime.getAsLong() - at));
  }

  boolean isLagging() {
    return isOlderThan(maxLag);
  }

  private boolean isOlderThan(Duration age) {
    Long at = confirmed;
    return at == null || nanoTime.getAsLong() - at > age.toNanos();
  }

  /** Starts a round if one is due. */
  synchronized void tick() {
    boolean isLagging = confirmed != null && isLagging();
    if (isLagging && !isReported) {
      LOG.warn(
          "this node has not caught up with a majority within converge.access.max-lag;"
              + " it rejects users' requests until it does");
    } else if (!isLagging && isReported) {
      LOG.info("this node has caught up with a majority, and serves users again");
    }
    isReported = isLagging;
    if (inFlight.isDone() && isOlderThan(maxLag.dividedBy(4))) {
      long began = nanoTime.getAsLong();
      // A partition that closes during the round may never complete its part.
      inFlight =
          round
              .get()
              .thenRun(() -> confirmed = began)
              .toCompletableFuture()
              .orTimeout(MAJORITY_TIMEOUT.plus(CATCH_UP_TIMEOUT).toMillis(), MILLISECONDS);
    }
  }
}
