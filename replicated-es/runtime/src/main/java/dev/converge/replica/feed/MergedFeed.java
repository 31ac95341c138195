package dev.converge.replica.feed;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.HistoryGivenUpException;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.Partitions;
import dev.converge.replica.feed.rows.FeedPartition;
import dev.converge.replica.feed.rows.FeedScope;
import dev.converge.replica.feed.rows.LowestFinalTime;
import dev.converge.replica.feed.rows.MergedRows;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.Stream;

/** The feed of all partitions, merged up to their lowest final time. Thread-safe. */
public final class MergedFeed implements FeedSource {
  private final FeedMembers members;
  private final FeedScope scope;
  private final MergedRows rows;
  private final LowestFinalTime finalTime;

  public MergedFeed(Partitions partitions) {
    this.members = new FeedMembers(partitions);
    this.scope = FeedScope.merged(partitions.layout().count());
    this.rows = new MergedRows(scope);
    this.finalTime = new LowestFinalTime(members::allOrNone, members::execute, MergedFeed::later);
    members.start(finalTime::changed);
  }

  public static void later(Duration delay, Runnable task) {
    Scheduler.on(Runnable::run).later(delay, task);
  }

  @Override
  public FeedScope scope() {
    return scope;
  }

  @Override
  public CompletionStage<Batch> rows(FeedCursor from, int limit) {
    return finalTime.current().thenCompose(_ -> withConfirmed(all -> page(all, from, limit)));
  }

  private CompletionStage<Batch> page(List<FeedMember> all, FeedCursor from, int limit) {
    if (all.stream().anyMatch(member -> member.hasGivenUp(from))) {
      return CompletableFuture.failedFuture(new HistoryGivenUpException());
    }
    MergedRows.View view = view(all);
    return CompletableFuture.supplyAsync(
        () ->
            new Batch(
                rows.page(view, from, limit),
                id -> all.get(members.layout().partitionOf(id)).feed()),
        members::execute);
  }

  @Override
  public CompletionStage<FeedCursor> end() {
    return finalTime.caughtUp().thenCompose(_ -> withConfirmed(this::endOf));
  }

  @Override
  public CompletionStage<FeedCursor> countedEnd() {
    return end();
  }

  @Override
  public <T> CompletionStage<T> withReplicas(Function<List<FeedReplica>, CompletionStage<T>> task) {
    return members.<T>withAll(
        all -> task.apply(all.stream().<FeedReplica>map(FeedMember::feed).toList()));
  }

  /** Reads from all partitions, and fails unless this process still owns their journals. */
  private <T> CompletionStage<T> withConfirmed(
      Function<List<FeedMember>, CompletionStage<T>> read) {
    return members.<T>withAll(all ->
        read.apply(all)
            .<T>thenApply(result -> {
              all.forEach(member -> member.feed().requireConfirmed());
              return result;
            }));
  }

  private CompletionStage<FeedCursor> endOf(List<FeedMember> all) {
    MergedRows.View view = view(all);
    return CompletableFuture.supplyAsync(() -> rows.end(view), members::execute);
  }

  private static MergedRows.View view(List<FeedMember> all) {
    HybridTimestamp lowest = LowestFinalTime.of(all);
    return new MergedRows.View(
        all.stream().map(FeedMember::index).toList(),
        lowest,
        LowestFinalTime.isCurrent(lowest, LowestFinalTime.newest(all)),
        all.stream().anyMatch(member -> !member.feed().frontier().floor().isEmpty()));
  }

  @Override
  public CompletionStage<List<? extends LowestFinalTime.Member>> progress() {
    return members.withAll(CompletableFuture::completedFuture);
  }

  @Override
  public CompletionStage<Void> moved() {
    return finalTime.moved();
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return members.withAll(MergedFeed::awaitedNodes);
  }

  public static CompletionStage<List<ReplicaId>> awaitedNodes(List<? extends FeedPartition> all) {
    HybridTimestamp newest = LowestFinalTime.newest(all);
    CompletionStage<List<ReplicaId>> nodes = CompletableFuture.completedFuture(List.of());
    for (FeedPartition member : all) {
      nodes = nodes.thenCombine(member.heldBackBy(), MergedFeed::union);
      // An idle partition reports no delay, although it holds back the events of the others.
      if (!LowestFinalTime.isCurrent(member.finalTime(), newest)) {
        nodes = nodes.thenCombine(member.unreachable(), MergedFeed::union);
      }
    }
    return nodes;
  }

  private static List<ReplicaId> union(List<ReplicaId> some, List<ReplicaId> more) {
    return Stream.concat(some.stream(), more.stream()).distinct().sorted().toList();
  }

  @Override
  public boolean isHosted(String type) {
    return members.isHosted(type);
  }

  @Override
  public CompletionStage<List<String>> differingTypes() {
    return members.withAll(all -> all.get(0).feed().differingTypes());
  }

  @Override
  public FeedSource partition(int number) {
    return new PartitionFeed(members, members.layout().id(number));
  }
}
