package dev.converge.client;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * One owner's client for an entity of the built-in {@code lease} type. Its commands are
 * linearizable, so they time out while a node is unreachable and not suspended. Thread-safe.
 */
public final class LeaseClient {
  private final Transport transport;
  private final EntityClient entities;
  private final String id;
  private final String owner;
  private final Duration duration;

  /** An acquisition that has failed. It may have taken the lease, so the next one repeats it. */
  private final AtomicReference<@Nullable Acquisition> undecided = new AtomicReference<>();

  private record Acquisition(String key, long sentAt) {}

  LeaseClient(Transport transport, String id, String owner, Duration duration) {
    if (duration.compareTo(Duration.ofSeconds(1)) < 0
        || duration.compareTo(Duration.ofDays(1)) > 0) {
      throw new IllegalArgumentException(
          "the duration of lease '" + id + "' must be from a second to a day, but was " + duration);
    }
    this.id = id;
    this.owner = owner;
    this.duration = duration;
    // A node that does not respond must not use up the lease before the next one is tried.
    Limits limits = transport.limits();
    Duration attempt = HeldLease.interval(duration);
    this.transport =
        limits.attempt().compareTo(attempt) > 0
            ? transport.with(limits.withAttempt(attempt))
            : transport;
    this.entities = new EntityClient(this.transport, new Session(), "lease");
  }

  /**
   * Acquires the lease if it is free or has expired, and renews it until it is released or lost.
   * Does not wait for a holder.
   *
   * @param onLoss is called at most once, on a shared thread, unless the lease is released first.
   *     Its argument is the cause
   * @return empty if the lease is held, even under this owner's name
   */
  public CompletionStage<Optional<HeldLease>> acquire(Consumer<Throwable> onLoss) {
    Acquisition earlier = undecided.getAndSet(null);
    Acquisition acquisition =
        earlier != null ? earlier : new Acquisition(transport.newKey(), System.nanoTime());
    Command command =
        Command.of("acquire").with("owner", owner).with("durationMillis", duration.toMillis());
    CompletableFuture<Optional<HeldLease>> result = new CompletableFuture<>();
    // At this level, a retry gets its own token rather than that of a later holder.
    entities
        .run(id, command, Write.FINAL.key(acquisition.key()))
        .thenCompose(it -> hold(it.state().path("token").asLong(), acquisition.sentAt(), onLoss))
        .whenComplete(
            (lease, error) -> {
              if (error == null) {
                if (!result.complete(Optional.of(lease))) {
                  lease.release(); // the caller has stopped waiting
                }
              } else if (isRefusal(error, "held") || isRefusal(error, "lost")) {
                result.complete(Optional.empty());
              } else {
                undecided.set(acquisition);
                result.completeExceptionally(Request.cause(error));
              }
            });
    return result;
  }

  /** Starts the renewals, the first of which cannot wait if the acquisition was slow. */
  private CompletionStage<HeldLease> hold(long token, long sentAt, Consumer<Throwable> onLoss) {
    long now = System.nanoTime();
    if (now - sentAt > HeldLease.interval(duration).toNanos()) {
      return run("renew", token).thenApply(renewed -> start(token, now, onLoss));
    }
    return CompletableFuture.completedFuture(start(token, sentAt, onLoss));
  }

  private HeldLease start(long token, long sentAt, Consumer<Throwable> onLoss) {
    HeldLease lease = new HeldLease(this, id, token, duration, onLoss);
    lease.start(sentAt);
    return lease;
  }

  Transport.UnderWay underWay() {
    return transport.underWay();
  }

  CompletionStage<Entity> run(String command, long token) {
    return entities.run(id, Command.of(command).with("token", token));
  }

  static boolean isRefusal(Throwable error, String code) {
    return Request.cause(error) instanceof ProblemException problem
        && problem.status() == 422
        && String.valueOf(problem.getMessage()).contains(" " + code + ": ");
  }
}
