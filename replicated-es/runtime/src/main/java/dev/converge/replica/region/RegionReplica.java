package dev.converge.replica.region;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.entity.FinalStates;
import dev.converge.replica.feed.FeedPageBuilder.Gone;
import dev.converge.replica.feed.FeedPageBuilder.Known;
import dev.converge.replica.feed.FeedPageBuilder.Lookup;
import dev.converge.replica.feed.FeedPageBuilder.NotHosted;
import dev.converge.replica.feed.FeedReplica;
import dev.converge.replica.feed.FeedSource;
import dev.converge.replica.feed.rows.FeedPartition;
import dev.converge.replica.feed.rows.FeedSlice;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.hosting.PartitionView;
import dev.converge.replica.hosting.RoutedEntities;
import dev.converge.replica.region.FeedServices.Events;
import dev.converge.replica.region.FeedServices.KeyRange;
import dev.converge.replica.region.FeedServices.Page;
import dev.converge.replica.region.FeedServices.Request;
import dev.converge.replica.region.FeedServices.Response;
import dev.converge.replica.region.FeedServices.Rows;
import dev.converge.replica.region.FeedServices.Slice;
import dev.converge.replica.region.FeedServices.StateAt;
import dev.converge.replica.region.FeedWire.Status;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Subscription;
import dev.converge.replica.remote.Subscription.Timing;
import dev.converge.replica.threads.Scheduler;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;

/**
 * A partition of a region as a worker's feed reads it; see {@link FeedServices}. It remembers the
 * status in the last response, and polls for a newer one only while a reader waits. Thread-safe.
 */
final class RegionReplica implements FeedReplica, FeedPartition {
  /** Limits the polls of a busy partition, whose status changes all the time. */
  private static final Duration POLL_PAUSE = Duration.ofMillis(50);

  private final PartitionCalls calls;
  private final int number;
  private final Executor blocking;
  private final Runnable changed;
  private final Service<Request<Events>, Response<Optional<Known>>> lookUps;
  private final Service<Request<StateAt>, Response<FinalStates.Result>> states;
  private final Subscription progress =
      new Subscription(
          new Progress(), new Timing(POLL_PAUSE, POLL_PAUSE, null), Scheduler.on(Runnable::run));

  // Guarded by this.
  private Status status = Status.UNKNOWN;
  private CompletableFuture<Void> moved = new CompletableFuture<>();
  private boolean isMissing;
  private int readers;

  /** Creates the replica; {@code changed} runs when its status has changed or a poll has failed. */
  RegionReplica(PartitionCalls calls, int number, Executor blocking, Runnable changed) {
    this.calls = calls;
    this.number = number;
    this.blocking = blocking;
    this.changed = changed;
    this.lookUps = FeedServices.lookUps(calls);
    this.states = FeedServices.states(calls);
  }

  private <Q, R> CompletionStage<R> call(
      Service<Request<Q>, Response<R>> service, HybridTimestamp needed, Q body) {
    boolean isPoll = service.delivery() == Delivery.POLL;
    Duration limit = isPoll ? PartitionCalls.POLL.plus(RoutedEntities.REOPENING_LIMIT) : null;
    return calls
        .call(number, service, limit, new Request<>(needed, body))
        .thenApply(response -> {
          learn(response.status(), false);
          return response.body();
        });
  }

  private <R> CompletionStage<R> ask(Service<Request<Empty>, Response<R>> service) {
    return call(service, HybridTimestamp.ZERO, Empty.VALUE);
  }

  /** Reads at a host that has all that any earlier response has reported as final. */
  private <Q, R> CompletionStage<R> read(Service<Request<Q>, Response<R>> service, Q body) {
    return call(service, finalTime(), body);
  }

  private void learn(Status reported, boolean hasFailed) {
    CompletableFuture<Void> waiting = null;
    synchronized (this) {
      Status before = status;
      status = status.merge(reported);
      isMissing = hasFailed;
      if (!hasFailed && status.equals(before)) {
        return;
      }
      if (hasFailed || !status.finalTime().equals(before.finalTime())) {
        waiting = moved;
        moved = new CompletableFuture<>();
      }
    }
    if (waiting != null) {
      waiting.completeAsync(() -> null, calls.executor());
    }
    changed.run();
  }

  /** Fetches the present status. */
  CompletionStage<Empty> refresh() {
    return ask(FeedServices.STATUS);
  }

  /** Keeps the status current until a reader's wait ends. */
  void followUntil(CompletionStage<?> wait) {
    synchronized (this) {
      readers++;
    }
    wait.whenComplete((_, _) -> leave());
    progress.start();
  }

  private synchronized void leave() {
    readers--;
  }

  private synchronized Status status() {
    return status;
  }

  private final class Progress implements Subscription.Subscriber {
    @Override
    public CompletionStage<?> poll() {
      return call(FeedServices.PROGRESS, HybridTimestamp.ZERO, status());
    }

    @Override
    public boolean isInterested() {
      synchronized (RegionReplica.this) {
        return readers > 0;
      }
    }

    @Override
    public void failed(Throwable cause, boolean isPastDeadline) {
      learn(Status.UNKNOWN, true); // waiting readers must read again to learn why
    }
  }

  /** Completes when the final time has changed, or the partition cannot be reached. */
  CompletionStage<Void> moved() {
    CompletionStage<Void> next;
    synchronized (this) {
      next = moved.minimalCompletionStage();
    }
    followUntil(next);
    return next;
  }

  synchronized boolean isMissing() {
    return isMissing;
  }

  synchronized boolean hasFloor() {
    return status.hasFloor();
  }

  @Override
  public synchronized HybridTimestamp finalTime() {
    return status.finalTime();
  }

  @Override
  public synchronized HybridTimestamp newest() {
    return status.newest();
  }

  @Override
  public void requestFinality(HybridTimestamp time) {
    call(FeedServices.FINALITY, HybridTimestamp.ZERO, time);
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return ask(FeedServices.HELD_BACK);
  }

  @Override
  public CompletionStage<List<ReplicaId>> unreachable() {
    return ask(FeedServices.UNREACHABLE);
  }

  @Override
  public CompletionStage<List<String>> differingTypes() {
    return ask(FeedServices.TYPES);
  }

  /** Reads a page of this partition's own feed. */
  CompletionStage<FinalRows.Page> page(FeedCursor from, int limit) {
    return read(FeedServices.PAGE, new Page(from, limit));
  }

  /** Returns the end of this partition's own feed; see {@link FeedSource#countedEnd}. */
  CompletionStage<FeedCursor> end(boolean isCounted) {
    return read(FeedServices.END, isCounted);
  }

  /** See {@link FeedSlice#of}. */
  CompletionStage<FeedSlice> slice(FeedCursor from, HybridTimestamp finalTime, int limit) {
    return read(FeedServices.SLICE, new Slice(from, finalTime, limit));
  }

  /** See {@link FeedSlice#rows}. */
  CompletionStage<List<Optional<LogRow>>> rows(List<FeedPlace> places, long maxBytes) {
    return read(FeedServices.ROWS, new Rows(places, maxBytes));
  }

  @Override
  public boolean isHosted(String type) {
    return calls.isHosted(type);
  }

  @Override
  public CompletionStage<Lookup> lookUp(
      String type, String key, List<Dot> events, List<LogRow> atHand, boolean needsStates) {
    return read(lookUps, new Events(key, events, needsStates))
        .thenApply(found -> found.isPresent() ? found.get() : new Gone());
  }

  /** The host has checked the entities that it folded. */
  @Override
  public CompletionStage<Lookup> unlessErased(String key, Lookup found) {
    return found instanceof NotHosted
        ? read(FeedServices.IS_ERASED, key).thenApply(isErased -> isErased ? new Gone() : found)
        : CompletableFuture.completedFuture(found);
  }

  @Override
  public List<String> keys(String prefix, String after, int limit) {
    return PartitionView.await(read(FeedServices.KEYS, new KeyRange(prefix, after, limit)));
  }

  @Override
  public FinalStates.Result stateAt(String key, HybridTimestamp time) {
    return PartitionView.await(read(states, new StateAt(key, time)));
  }

  @Override
  public Executor blocking() {
    return blocking;
  }

  @Override
  public void requireConfirmed() {
    // The host does so before each response.
  }
}
