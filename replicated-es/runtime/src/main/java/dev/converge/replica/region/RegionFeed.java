package dev.converge.replica.region;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.feed.FeedPlace;
import dev.converge.replica.feed.FeedReplica;
import dev.converge.replica.feed.FeedSource;
import dev.converge.replica.feed.MergedFeed;
import dev.converge.replica.feed.rows.FeedScope;
import dev.converge.replica.feed.rows.FeedSlice;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.feed.rows.LowestFinalTime;
import dev.converge.replica.feed.rows.MergedRows;
import dev.converge.replica.hosting.PartitionView;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.threads.Daemon;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The merged feed of a region. It has the order and the cursors of {@link MergedFeed}, and reads a
 * page in three rounds of calls: the final times, the next positions of each partition, and the
 * rows at the first positions of all. Thread-safe.
 */
public final class RegionFeed implements FeedSource {
  private static final int BLOCKING_THREADS = 4;

  private final PartitionCalls calls;
  private final PartitionLayout layout;
  private final FeedScope scope;
  private final MergedRows rows;
  private final List<RegionReplica> replicas;
  private final LowestFinalTime finalTime;

  private RegionFeed(PartitionCalls calls) {
    this.calls = calls;
    this.layout = calls.partitions().layout();
    this.scope = FeedScope.merged(layout.count());
    this.rows = new MergedRows(scope);
    this.finalTime = new LowestFinalTime(this::allOrNone, calls.executor(), MergedFeed::later);
    // Idle threads end, so the pool needs no shutdown.
    Executor blocking = Daemon.pool("converge-feed", BLOCKING_THREADS);
    this.replicas =
        IntStream.range(0, layout.count())
            .mapToObj(number -> new RegionReplica(calls, number, blocking, finalTime::changed))
            .toList();
  }

  /** Returns the whole feed of a worker's region, and serves that of its hosted partitions. */
  public static FeedSource of(PartitionCalls calls) {
    FeedServices.serve(calls);
    RegionFeed merged = new RegionFeed(calls);
    return merged.layout.isPartitioned() ? merged : merged.partition(0);
  }

  private List<RegionReplica> allOrNone() {
    return replicas.stream().anyMatch(RegionReplica::isMissing) ? List.of() : replicas;
  }

  private <T> CompletionStage<List<T>> all(Function<RegionReplica, CompletionStage<T>> call) {
    return PartitionView.all(replicas.stream().map(call));
  }

  private CompletionStage<Void> following(CompletionStage<Void> wait) {
    replicas.forEach(replica -> replica.followUntil(wait));
    return wait;
  }

  private MergedRows.View view() {
    HybridTimestamp lowest = LowestFinalTime.of(replicas);
    return new MergedRows.View(
        List.of(),
        lowest,
        LowestFinalTime.isCurrent(lowest, LowestFinalTime.newest(replicas)),
        replicas.stream().anyMatch(RegionReplica::hasFloor));
  }

  @Override
  public FeedScope scope() {
    return scope;
  }

  @Override
  public CompletionStage<Batch> rows(FeedCursor from, int limit) {
    return all(RegionReplica::refresh)
        .thenCompose(_ -> following(finalTime.current()))
        .thenCompose(_ -> page(view(), from, limit))
        .thenApply(page -> new Batch(page, id -> replicas.get(layout.partitionOf(id))));
  }

  private CompletionStage<FinalRows.Page> page(MergedRows.View view, FeedCursor from, int limit) {
    return all(replica -> replica.slice(from, view.finalTime(), limit))
        .thenCompose(slices -> {
          FeedSlice merged = FeedSlice.merge(slices, limit);
          return fetch(slices, merged.places())
              .thenApply(fetched -> rows.page(view, from, limit, merged, fetched));
        });
  }

  /** Fetches the rows of the chosen events. Each partition may stop at its share of the bytes. */
  private CompletionStage<Map<FeedPlace, Optional<LogRow>>> fetch(
      List<FeedSlice> slices, List<FeedPlace> chosen) {
    Set<FeedPlace> wanted = new HashSet<>(chosen);
    Map<FeedPlace, Optional<LogRow>> fetched = new ConcurrentHashMap<>();
    List<CompletableFuture<Void>> reads = new ArrayList<>();
    for (int number = 0; number < slices.size(); number++) {
      List<FeedPlace> own = slices.get(number).places().stream().filter(wanted::contains).toList();
      if (!own.isEmpty()) {
        long share = MergedRows.PAGE_BYTES * own.size() / chosen.size();
        reads.add(
            replicas
                .get(number)
                .rows(own, share)
                .thenAccept(read ->
                    IntStream.range(0, read.size())
                        .forEach(i -> fetched.put(own.get(i), read.get(i))))
                .toCompletableFuture());
      }
    }
    return CompletableFuture.allOf(reads.toArray(CompletableFuture<?>[]::new))
        .thenApply(_ -> fetched);
  }

  @Override
  public CompletionStage<FeedCursor> end() {
    return all(RegionReplica::refresh)
        .thenCompose(_ -> following(finalTime.caughtUp()))
        .thenCompose(_ -> endOf(view()));
  }

  private CompletionStage<FeedCursor> endOf(MergedRows.View view) {
    return all(replica -> replica.slice(FeedCursor.START, view.finalTime(), 0))
        .thenApply(slices -> rows.end(view, FeedSlice.merge(slices, 0)));
  }

  @Override
  public CompletionStage<FeedCursor> countedEnd() {
    return end();
  }

  @Override
  public <T> CompletionStage<T> withReplicas(Function<List<FeedReplica>, CompletionStage<T>> task) {
    return task.apply(List.copyOf(replicas));
  }

  @Override
  public CompletionStage<List<? extends LowestFinalTime.Member>> progress() {
    return all(RegionReplica::refresh).thenApply(_ -> replicas);
  }

  @Override
  public CompletionStage<Void> moved() {
    CompletionStage<Void> moved = following(finalTime.moved());
    // The status may already show rows that wait for finality, and then no poll reports them.
    finalTime.changed();
    return moved;
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return MergedFeed.awaitedNodes(replicas);
  }

  @Override
  public boolean isHosted(String type) {
    return calls.isHosted(type);
  }

  @Override
  public CompletionStage<List<String>> differingTypes() {
    return replicas.get(0).differingTypes();
  }

  @Override
  public FeedSource partition(int number) {
    return new RegionPartitionFeed(this, layout.id(number), replicas.get(number));
  }
}
