package dev.converge.replica.feed;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.Lineage;
import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.TypesStatus.Difference;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.NodeParts;
import dev.converge.replica.entity.EntityRuntime;
import dev.converge.replica.entity.FinalStates;
import dev.converge.replica.entity.LocalRef;
import dev.converge.replica.entity.Outcomes;
import dev.converge.replica.entity.repair.EntityMaintenance;
import dev.converge.replica.feed.FeedPageBuilder.Known;
import dev.converge.replica.feed.FeedPageBuilder.Lookup;
import dev.converge.replica.feed.rows.EventIndex;
import dev.converge.replica.feed.rows.FeedScope;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.feed.rows.LowestFinalTime;
import dev.converge.replica.feed.rows.MergedRows;
import dev.converge.replica.feed.rows.ShortCursors;
import dev.converge.replica.replication.ReplicaState.Frontier;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.Function;

/** The feed of one replica: its final rows, and the outcomes of their events. Thread-safe. */
public final class ReplicaFeed implements FeedSource, FeedReplica, LowestFinalTime.Member {
  private final NodeParts parts;
  private final Map<String, EntityType<?, ?, ?>> types;
  private final EntityRuntime hosting;

  private final EntityMaintenance care;
  private final FinalRows rows;
  private final Executor blocking;

  /** Serves the readers that began with first states, whose cursors have a bounded size. */
  private final MergedRows counted = new MergedRows(FeedScope.SINGLE);

  /** Used only by {@link #counted}, which guards it. */
  private final EventIndex index;

  /** Guarded by this. */
  private CompletableFuture<Void> moved = new CompletableFuture<>();

  public ReplicaFeed(
      NodeParts parts,
      Map<String, EntityType<?, ?, ?>> types,
      EntityRuntime hosting,
      EntityMaintenance care) {
    this.parts = parts;
    this.care = care;
    this.types = types;
    this.hosting = hosting;

    this.rows = new FinalRows(parts.log(), parts.rows());
    this.index = EventIndex.of(parts.log(), parts.rows());
    this.blocking = hosting.blocking();
    parts.replicas().onFrontier(() -> wake(blocking));
  }

  /** Completes the stages that {@link #moved} has returned. */
  void wake(Executor executor) {
    CompletableFuture<Void> before;
    synchronized (this) {
      before = moved;
      moved = new CompletableFuture<>();
    }
    if (before.getNumberOfDependents() > 0) {
      executor.execute(() -> before.complete(null));
    }
  }

  @Override
  public CompletionStage<List<? extends LowestFinalTime.Member>> progress() {
    return CompletableFuture.completedFuture(List.of(this));
  }

  @Override
  public HybridTimestamp newest() {
    return parts.clock().now();
  }

  @Override
  public void requestFinality(HybridTimestamp time) {
    parts.replicas().hurryFinality();
  }

  @Override
  public synchronized CompletionStage<Void> moved() {
    return moved.minimalCompletionStage();
  }

  @Override
  public FeedScope scope() {
    return FeedScope.SINGLE;
  }

  @Override
  public CompletionStage<Batch> rows(FeedCursor from, int limit) {
    if (isGivenUp(from)) {
      return CompletableFuture.failedFuture(new HistoryGivenUpException());
    }
    // Read the frontier before the rows, so that every final row is already stored.
    Frontier frontier = frontier();
    return CompletableFuture.supplyAsync(
        () -> {
          FinalRows.Page page =
              MergedRows.hasIssued(from)
                  ? counted.page(view(frontier), from, limit)
                  : page(from, frontier, limit);
          requireConfirmed();
          return new Batch(page, _ -> this);
        },
        blocking);
  }

  private FinalRows.Page page(FeedCursor from, Frontier frontier, int limit) {
    Lineage lineage = parts.log().lineage();
    FeedCursor whole =
        ShortCursors.expand(from, lineage)
            .orElseThrow(() ->
                new EntityUnavailableException(
                    "the feed cursor names a replica that this node does not know yet; retry, or use another node",
                    null));
    return rows.page(whole, frontier.finalTime(), frontier.floor(), limit)
        .withCursors(cursor -> ShortCursors.shorten(cursor, lineage));
  }

  @Override
  public CompletionStage<FeedCursor> end() {
    HybridTimestamp finalTime = frontier().finalTime();
    return CompletableFuture.supplyAsync(
        () -> {
          FeedCursor end = ShortCursors.shorten(rows.end(finalTime), parts.log().lineage());
          requireConfirmed();
          return end;
        },
        blocking);
  }

  @Override
  public CompletionStage<FeedCursor> countedEnd() {
    MergedRows.View view = view(frontier());
    return CompletableFuture.supplyAsync(
        () -> {
          FeedCursor end = counted.end(view);
          requireConfirmed();
          return end;
        },
        blocking);
  }

  /** A replica compacts only final events, so its own final time always counts as current. */
  private MergedRows.View view(Frontier frontier) {
    return new MergedRows.View(
        List.of(index), frontier.finalTime(), true, !frontier.floor().isEmpty());
  }

  @Override
  public <T> CompletionStage<T> withReplicas(Function<List<FeedReplica>, CompletionStage<T>> task) {
    return task.apply(List.of(this));
  }

  @Override
  public void requireConfirmed() {
    LocalRef.requireConfirmed(hosting.log());
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return parts.replicas().heldBackBy();
  }

  @Override
  public boolean isHosted(String type) {
    return types.containsKey(type);
  }

  /** Asks the members now, because one of them may have been deployed a moment ago. */
  @Override
  public CompletionStage<List<String>> differingTypes() {
    return care.exchangeTypes()
        .thenApply(_ -> care.types().differences().stream().map(Difference::type).toList());
  }

  @Override
  public FeedSource partition(int number) {
    if (number != 0) {
      throw new IllegalArgumentException(
          "partition " + number + " does not exist; this node has only partition 0");
    }
    return this;
  }

  @Override
  public CompletionStage<Lookup> lookUp(
      String type, String key, List<Dot> events, List<LogRow> atHand, boolean needsStates) {
    EntityType<?, ?, ?> hosted = Objects.requireNonNull(types.get(type));
    return known(new Outcomes(hosting, atHand), hosted, key, events, needsStates)
        .<Lookup>thenApply(known -> {
          requireConfirmed();
          return known;
        });
  }

  private static <C, E, S> CompletionStage<Known> known(
      Outcomes outcomes,
      EntityType<C, E, S> type,
      String key,
      List<Dot> events,
      boolean needsStates) {
    if (needsStates) {
      return outcomes
          .withStates(type, key, events)
          .thenApply(result -> new Known(result.found(), result.states(), result.stateBytes()));
    }
    return outcomes.of(type, key, events).thenApply(found -> new Known(found, Map.of(), 0));
  }

  @Override
  public CompletionStage<Lookup> unlessErased(String key, Lookup found) {
    return CompletableFuture.completedFuture(isErased(key) ? new FeedPageBuilder.Gone() : found);
  }

  @Override
  public HybridTimestamp finalTime() {
    return frontier().finalTime();
  }

  @Override
  public List<String> keys(String prefix, String after, int limit) {
    return parts.rows().keys(prefix, after, limit);
  }

  @Override
  public FinalStates.Result stateAt(String key, HybridTimestamp time) {
    return new FinalStates(hosting).at(types.get(Keys.typeOf(key)), key, time);
  }

  public boolean isErased(String key) {
    return hosting.log().isErased(key);
  }

  boolean isGivenUp(FeedCursor cursor) {
    return parts.replicas().isGivenUp(cursor.rows());
  }

  Set<String> types() {
    return Set.copyOf(types.keySet());
  }

  public Frontier frontier() {
    return hosting.frontier();
  }

  NodeClock clock() {
    return parts.clock();
  }

  @Override
  public Executor blocking() {
    return blocking;
  }

  EventIndex newIndex() {
    return EventIndex.of(parts.log(), parts.rows());
  }
}
