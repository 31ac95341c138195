package dev.converge.client;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * An acquired lease, which is renewed after each fifth of its duration. It counts as lost once four
 * fifths have passed, on the monotonic clock, since the last successful renewal was sent. The last
 * fifth allows for the difference between the nodes' clocks, and for the job to stop. Neither the
 * renewals nor the report of a loss use a thread that the application can occupy. Thread-safe.
 */
public final class HeldLease {
  private static final Logger LOG = LoggerFactory.getLogger(HeldLease.class);
  private static final Duration RETRY = Duration.ofMillis(100);
  private static final Future<?> NOTHING = CompletableFuture.completedFuture(true);

  private final LeaseClient client;
  private final String id;
  private final long token;
  private final Duration duration;
  private final Consumer<Throwable> onLoss;

  // Guarded by this.
  private long validUntil;
  private boolean hasEnded;
  private Future<?> expiry = NOTHING;
  private Future<?> renewal = NOTHING;
  private @Nullable Throwable lastFailure;

  HeldLease(
      LeaseClient client, String id, long token, Duration duration, Consumer<Throwable> onLoss) {
    this.client = client;
    this.id = id;
    this.token = token;
    this.duration = duration;
    this.onLoss = onLoss;
  }

  static Duration interval(Duration duration) {
    return duration.dividedBy(5);
  }

  /**
   * Returns the fencing token, which is greater than that of every earlier holder. Send it with
   * each write to the protected resource, and reject a write there once a greater one has arrived.
   */
  public long token() {
    return token;
  }

  /**
   * Returns whether the lease is still held; once false, it stays false. The process can pause
   * immediately afterwards, so only the {@link #token} protects a resource.
   */
  public synchronized boolean isHeld() {
    return !hasEnded && System.nanoTime() - validUntil < 0;
  }

  /**
   * Stops the renewals and frees the lease, unless it has a new holder. If that fails, the lease
   * expires by itself.
   */
  public CompletionStage<Void> release() {
    end();
    return client.isClosed()
        ? CompletableFuture.failedFuture(
            new IllegalStateException(
                "lease '"
                    + id
                    + "' cannot be released, because its client is closed; it expires by itself"))
        : client.giveUp(Command.of("release"), token);
  }

  /**
   * Starts the renewals, after a successful command that was sent then.
   *
   * @throws IllegalStateException if the client is closing
   */
  void start(long sentAt) {
    extend(sentAt);
    if (!client.handovers().add(this)) {
      release();
      throw closed();
    }
  }

  /** Reports the loss. The job may still be stopping, so it gets as long as after any loss. */
  void handOver() {
    if (lose(closed())) {
      client.giveUp(
          Command.of("shorten").with("remainingMillis", interval(duration).toMillis()), token);
    }
  }

  private IllegalStateException closed() {
    return new IllegalStateException("the client of lease '" + id + "' is closed");
  }

  private synchronized void extend(long sentAt) {
    validUntil = sentAt + duration.minus(interval(duration)).toNanos();
    lastFailure = null;
    long now = System.nanoTime();
    expiry.cancel(false);
    expiry = Later.run(Duration.ofNanos(validUntil - now), this::expire);
    renewal = Later.run(interval(duration).minusNanos(now - sentAt), this::renew);
  }

  private void renew() {
    long sentAt = System.nanoTime();
    if (isHeld()) {
      client.renew(token).whenComplete((_, error) -> renewed(sentAt, error));
    }
  }

  private void renewed(long sentAt, @Nullable Throwable error) {
    if (error != null && LeaseClient.isRefusal(error, "lost")) {
      lose(Request.cause(error));
      return;
    }
    synchronized (this) {
      if (error == null && isHeld()) {
        extend(sentAt);
      } else if (error != null && isHeld()) {
        lastFailure = Request.cause(error);
        renewal = Later.run(RETRY, this::renew);
      }
    }
  }

  private void expire() {
    Throwable why = new TimeoutException("lease '" + id + "' could not be renewed in time");
    synchronized (this) {
      if (isHeld()) {
        return; // it was renewed while this task was starting
      }
      why.initCause(lastFailure);
    }
    lose(why);
  }

  /** Returns whether this call has ended the lease. */
  private boolean lose(Throwable why) {
    if (!end()) {
      return false;
    }
    try {
      onLoss.accept(why);
    } catch (RuntimeException | Error e) {
      LOG.error("the callback for the loss of lease '{}' failed", id, e);
    }
    return true;
  }

  /** Returns whether this call has ended the lease. */
  private synchronized boolean end() {
    boolean isFirst = !hasEnded;
    hasEnded = true;
    expiry.cancel(false);
    renewal.cancel(false);
    client.handovers().remove(this);
    return isFirst;
  }
}
