package dev.converge.replica.region;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.feed.FeedReplica;
import dev.converge.replica.feed.FeedSource;
import dev.converge.replica.feed.rows.FeedScope;
import dev.converge.replica.feed.rows.LowestFinalTime;
import dev.converge.replica.partition.PartitionId;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The feed of one partition of a region, which is the whole feed if it is the only one. */
final class RegionPartitionFeed implements FeedSource {
  private final RegionFeed merged;
  private final RegionReplica replica;
  private final FeedScope scope;

  RegionPartitionFeed(RegionFeed merged, PartitionId id, RegionReplica replica) {
    this.merged = merged;
    this.replica = replica;
    this.scope = id.isWhole() ? FeedScope.SINGLE : new FeedScope(id.count(), id.number());
  }

  @Override
  public FeedScope scope() {
    return scope;
  }

  /** The cursors of a single partition stay those of a node without partitions. */
  private boolean isStamped() {
    return !scope.equals(FeedScope.SINGLE);
  }

  @Override
  public CompletionStage<Batch> rows(FeedCursor from, int limit) {
    return replica
        .page(from, limit)
        .thenApply(page -> new Batch(isStamped() ? scope.stamp(page) : page, _ -> replica));
  }

  @Override
  public CompletionStage<FeedCursor> end() {
    return replica.end(false).thenApply(end -> isStamped() ? scope.stamp(end) : end);
  }

  @Override
  public CompletionStage<FeedCursor> countedEnd() {
    return replica.end(true).thenApply(end -> isStamped() ? scope.stamp(end) : end);
  }

  @Override
  public <T> CompletionStage<T> withReplicas(Function<List<FeedReplica>, CompletionStage<T>> task) {
    return task.apply(List.of(replica));
  }

  @Override
  public CompletionStage<List<? extends LowestFinalTime.Member>> progress() {
    return replica.refresh().thenApply(_ -> List.of(replica));
  }

  @Override
  public CompletionStage<Void> moved() {
    return replica.moved();
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return replica.heldBackBy();
  }

  @Override
  public boolean isHosted(String type) {
    return replica.isHosted(type);
  }

  @Override
  public CompletionStage<List<String>> differingTypes() {
    return replica.differingTypes();
  }

  @Override
  public FeedSource partition(int number) {
    return merged.partition(number);
  }
}
