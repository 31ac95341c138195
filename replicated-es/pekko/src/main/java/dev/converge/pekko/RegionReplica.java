package dev.converge.pekko;

import static dev.converge.pekko.FeedWire.CURSOR;
import static dev.converge.pekko.remote.Wire.INT;
import static dev.converge.pekko.remote.Wire.REPLICA;
import static dev.converge.pekko.remote.Wire.STRING;
import static dev.converge.pekko.remote.Wire.TIME;

import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.FeedPageBuilder.Gone;
import dev.converge.pekko.FeedPageBuilder.Known;
import dev.converge.pekko.FeedPageBuilder.Lookup;
import dev.converge.pekko.FeedPageBuilder.NotHosted;
import dev.converge.pekko.FeedWire.Status;
import dev.converge.pekko.entity.FinalStates;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.pekko.feed.FeedSlice;
import dev.converge.pekko.feed.FinalRows;
import dev.converge.pekko.peer.Keys;
import dev.converge.pekko.region.Region.Delivery;
import dev.converge.pekko.remote.Wire;
import dev.converge.pekko.wire.LogRow;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Consumer;

/**
 * A partition of a region as a worker's feed reads it; see {@link FeedServices}. It remembers the
 * status in the last response, and polls for a newer one only while a reader waits. Thread-safe.
 */
final class RegionReplica implements FeedReplica, FeedPartition {
  /** Limits the polls of a busy partition, whose status changes all the time. */
  private static final Duration POLL_PAUSE = Duration.ofMillis(50);

  private static final Wire<Boolean> NOTHING = new Wire<>((out, none) -> {}, in -> true);

  private final PartitionCalls calls;
  private final int number;
  private final Executor blocking;
  private final Runnable changed;

  // Guarded by this.
  private Status status = Status.UNKNOWN;
  private CompletableFuture<Void> moved = new CompletableFuture<>();
  private boolean isMissing;
  private boolean isPolling;
  private int readers;

  /** Creates the replica; {@code changed} runs when its status has changed or a poll has failed. */
  RegionReplica(PartitionCalls calls, int number, Executor blocking, Runnable changed) {
    this.calls = calls;
    this.number = number;
    this.blocking = blocking;
    this.changed = changed;
  }

  private <T> CompletionStage<T> call(
      String service,
      Delivery delivery,
      HybridTimestamp needed,
      Consumer<BinaryWriter> request,
      Wire<T> response) {
    Duration limit =
        delivery == Delivery.POLL ? PartitionCalls.POLL.plus(RoutedEntities.REOPENING_LIMIT) : null;
    return calls.call(
        number,
        service,
        delivery,
        limit,
        TIME.writing(needed).andThen(request),
        in -> {
          learn(FeedWire.STATUS.read(in), false);
          return response.read(in);
        });
  }

  private <T> CompletionStage<T> ask(String service, Wire<T> response) {
    return call(service, Delivery.REPEATABLE, HybridTimestamp.ZERO, out -> {}, response);
  }

  /** Reads at a host that has all that any earlier response has reported as final. */
  private <T> CompletionStage<T> read(
      String service, Consumer<BinaryWriter> request, Wire<T> response) {
    return call(service, Delivery.REPEATABLE, finalTime(), request, response);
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
  CompletionStage<Boolean> refresh() {
    return ask(FeedServices.STATUS, NOTHING);
  }

  /** Keeps the status current until a reader's wait ends. */
  void followUntil(CompletionStage<?> wait) {
    synchronized (this) {
      readers++;
    }
    wait.whenComplete((done, error) -> leave());
    poll(false);
  }

  private synchronized void leave() {
    readers--;
  }

  private void poll(boolean isNext) {
    Status known;
    synchronized (this) {
      if (isPolling && !isNext) {
        return;
      }
      isPolling = readers > 0;
      if (!isPolling) {
        return;
      }
      known = status;
    }
    Consumer<BinaryWriter> request = FeedWire.STATUS.writing(known);
    PartitionCalls.attempt(
            () ->
                call(FeedServices.PROGRESS, Delivery.POLL, HybridTimestamp.ZERO, request, NOTHING))
        .whenComplete(
            (done, error) -> {
              MergedFeed.later(POLL_PAUSE, () -> poll(true));
              if (error != null) {
                learn(Status.UNKNOWN, true); // waiting readers must read again to learn why
              }
            });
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
    call(FeedServices.FINALITY, Delivery.ONCE, HybridTimestamp.ZERO, TIME.writing(time), NOTHING);
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return ask(FeedServices.HELD_BACK, REPLICA.list());
  }

  @Override
  public CompletionStage<List<ReplicaId>> unreachable() {
    return ask(FeedServices.UNREACHABLE, REPLICA.list());
  }

  @Override
  public CompletionStage<List<String>> differingTypes() {
    return ask(FeedServices.TYPES, STRING.list());
  }

  /** Reads a page of this partition's own feed. */
  CompletionStage<FinalRows.Page> page(FeedCursor from, int limit) {
    return read(FeedServices.PAGE, CURSOR.writing(from).andThen(INT.writing(limit)), FeedWire.PAGE);
  }

  /** Returns the end of this partition's own feed; see {@link FeedSource#countedEnd}. */
  CompletionStage<FeedCursor> end(boolean isCounted) {
    return read(FeedServices.END, Wire.BOOLEAN.writing(isCounted), CURSOR);
  }

  /** See {@link FeedSlice#of}. */
  CompletionStage<FeedSlice> slice(FeedCursor from, HybridTimestamp finalTime, int limit) {
    return read(
        FeedServices.SLICE,
        out -> INT.write(TIME.write(CURSOR.write(out, from), finalTime), limit),
        FeedWire.SLICE);
  }

  /** See {@link FeedSlice#rows}. */
  CompletionStage<List<Optional<LogRow>>> rows(List<FeedPlace> places, long maxBytes) {
    return read(
        FeedServices.ROWS,
        out -> FeedWire.PLACE.list().write(out, places).writeVarint(maxBytes),
        FeedWire.ROW.optional().list());
  }

  @Override
  public boolean isHosted(String type) {
    return calls.isHosted(type);
  }

  @Override
  public CompletionStage<Lookup> lookUp(
      String type, String key, List<Dot> events, boolean needsStates) {
    Wire<Optional<Known>> known = FeedWire.known(calls.wire(type)).optional();
    Consumer<BinaryWriter> request =
        out -> Wire.DOT.list().write(out.writeString(key), events).writeBoolean(needsStates);
    return read(FeedServices.LOOKUP, request, known)
        .thenApply(found -> found.isPresent() ? found.get() : new Gone());
  }

  /** The host has checked the entities that it folded. */
  @Override
  public CompletionStage<Lookup> unlessErased(String key, Lookup found) {
    return found instanceof NotHosted
        ? read(FeedServices.IS_ERASED, STRING.writing(key), Wire.BOOLEAN)
            .thenApply(isErased -> isErased ? new Gone() : found)
        : CompletableFuture.completedFuture(found);
  }

  @Override
  public List<String> keys(String prefix, String after, int limit) {
    Consumer<BinaryWriter> request =
        out -> INT.write(out.writeString(prefix).writeString(after), limit);
    return PartitionView.await(read(FeedServices.KEYS, request, STRING.list()));
  }

  @Override
  public FinalStates.Result stateAt(String key, HybridTimestamp time) {
    Wire<FinalStates.Result> state = FeedWire.state(() -> calls.wire(Keys.typeOf(key)));
    return PartitionView.await(
        read(FeedServices.STATE, out -> TIME.write(out.writeString(key), time), state));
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
