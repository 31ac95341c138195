package dev.converge.client;

import java.time.Duration;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;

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

  /** The acquisitions that have failed. One may have taken the lease, so it must be repeated. */
  private final Queue<Acquisition> undecided = new ConcurrentLinkedQueue<>();

  /** Those that are to be freed. None may be held, because its release may be in flight. */
  private final Queue<Acquisition> abandoned = new ConcurrentLinkedQueue<>();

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
        transport.reserved(
            limits.attempt().compareTo(attempt) > 0 ? limits.withAttempt(attempt) : limits);
    this.entities = new EntityClient(this.transport, new Session(), "lease");
  }

  /**
   * Acquires the lease if it is free or has expired, and renews it until it is released or lost.
   * Does not wait for a holder.
   *
   * @param onLoss is called at most once, unless the lease is released first, and may block. Its
   *     argument is the cause
   * @return empty if the lease is held, even under this owner's name. After a failure, call this
   *     again or call {@link #abandon}, because the lease may have been taken
   */
  public CompletionStage<Optional<HeldLease>> acquire(Consumer<Throwable> onLoss) {
    Acquisition earlier = undecided.poll();
    Acquisition acquisition =
        earlier != null ? earlier : new Acquisition(transport.newKey(), System.nanoTime());
    CompletableFuture<Optional<HeldLease>> result = new CompletableFuture<>();
    CompletableFuture<Long> granted = token(acquisition).toCompletableFuture();
    granted
        .thenCompose(token -> hold(token, acquisition.sentAt(), onLoss))
        .whenComplete((lease, error) -> {
          if (error == null) {
            if (!result.complete(Optional.of(lease))) {
              lease.release(); // the caller has stopped waiting
            }
          } else if (isRefusal(error, "held") || isRefusal(error, "lost")) {
            result.complete(Optional.empty());
          } else {
            if (earlier != null || !granted.isCompletedExceptionally() || mayHaveRun(error)) {
              undecided.add(acquisition);
            }
            result.completeExceptionally(Request.cause(error));
          }
        });
    return result;
  }

  /**
   * Finds out whether a failed {@link #acquire} has taken the lease, and frees it if so. Does not
   * affect a {@link HeldLease}, or a call that is still in flight.
   *
   * @return a stage that fails if the outcome is still unknown; the call can then be repeated
   */
  public CompletionStage<Void> abandon() {
    for (Acquisition next = undecided.poll(); next != null; next = undecided.poll()) {
      abandoned.add(next);
    }
    return freeAbandoned();
  }

  private CompletionStage<Void> freeAbandoned() {
    Acquisition acquisition = abandoned.peek();
    if (acquisition == null) {
      return CompletableFuture.completedFuture(null);
    }
    CompletionStage<Void> freed =
        token(acquisition).thenCompose(token -> giveUp(Command.of("release"), token));
    return handovers()
        .awaited(
            unless("held", freed)
                .thenRun(() -> abandoned.remove(acquisition))
                .thenCompose(_ -> freeAbandoned()));
  }

  /** Sends an acquisition. At this level, a retry gets its own token, not a later holder's. */
  private CompletionStage<Long> token(Acquisition acquisition) {
    Command command =
        Command.of("acquire").with("owner", owner).with("durationMillis", duration.toMillis());
    return entities
        .run(id, command, Write.FINAL.key(acquisition.key()))
        .thenApply(lease -> lease.state().path("token").asLong());
  }

  private static boolean mayHaveRun(Throwable error) {
    return switch (Request.cause(error)) {
      case OutcomeUnknownException _ -> true;
      case NoAnswerException _ -> false;
      case ProblemException problem -> problem.status() >= 500;
      default -> true;
    };
  }

  /** Starts the renewals, the first of which cannot wait if the acquisition was slow. */
  private CompletionStage<HeldLease> hold(long token, long sentAt, Consumer<Throwable> onLoss) {
    long now = System.nanoTime();
    if (now - sentAt > HeldLease.interval(duration).toNanos()) {
      return renew(token).thenApply(_ -> start(token, now, onLoss));
    }
    return CompletableFuture.completedFuture(start(token, sentAt, onLoss));
  }

  private HeldLease start(long token, long sentAt, Consumer<Throwable> onLoss) {
    HeldLease lease = new HeldLease(this, id, token, duration, onLoss);
    lease.start(sentAt);
    return lease;
  }

  boolean isClosed() {
    return transport.underWay().isClosed();
  }

  Handovers handovers() {
    return transport.underWay().handovers();
  }

  CompletionStage<Entity> renew(long token) {
    return entities.run(id, Command.of("renew").with("token", token));
  }

  /** Sends a command that ends a holder's claim, which a new holder has done already. */
  CompletionStage<Void> giveUp(Command command, long token) {
    return handovers().awaited(unless("lost", entities.run(id, command.with("token", token))));
  }

  /** Takes the refusal with this code for a success. */
  private static CompletionStage<Void> unless(String code, CompletionStage<?> call) {
    return call.<Void>thenApply(_ -> null)
        .exceptionallyCompose(error ->
            isRefusal(error, code)
                ? CompletableFuture.completedFuture(null)
                : CompletableFuture.failedFuture(error));
  }

  static boolean isRefusal(Throwable error, String code) {
    return Request.cause(error) instanceof ProblemException problem
        && problem.code().equals(Optional.of(code));
  }
}
