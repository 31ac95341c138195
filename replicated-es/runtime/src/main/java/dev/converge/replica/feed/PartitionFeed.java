package dev.converge.replica.feed;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.feed.rows.FeedScope;
import dev.converge.replica.feed.rows.LowestFinalTime;
import dev.converge.replica.partition.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The feed of one of several partitions, which stays valid when it reopens. Thread-safe. */
final class PartitionFeed implements FeedSource {
  private final FeedMembers members;
  private final int number;
  private final FeedScope scope;

  PartitionFeed(FeedMembers members, PartitionId id) {
    this.members = members;
    this.number = id.number();
    this.scope = new FeedScope(id.count(), id.number());
  }

  @Override
  public FeedScope scope() {
    return scope;
  }

  @Override
  public CompletionStage<Batch> rows(FeedCursor from, int limit) {
    CompletionStage<Batch> rows =
        members.withOne(number, member -> member.feed().rows(from, limit));
    return rows.thenApply(batch -> new Batch(scope.stamp(batch.page()), batch.replicaOf()));
  }

  @Override
  public CompletionStage<FeedCursor> end() {
    CompletionStage<FeedCursor> end = members.withOne(number, member -> member.feed().end());
    return end.thenApply(cursor -> scope.stamp(cursor));
  }

  @Override
  public CompletionStage<FeedCursor> countedEnd() {
    CompletionStage<FeedCursor> end = members.withOne(number, member -> member.feed().countedEnd());
    return end.thenApply(cursor -> scope.stamp(cursor));
  }

  @Override
  public <T> CompletionStage<T> withReplicas(Function<List<FeedReplica>, CompletionStage<T>> task) {
    return members.<T>withOne(number, member -> task.apply(List.of(member.feed())));
  }

  @Override
  public CompletionStage<List<? extends LowestFinalTime.Member>> progress() {
    return members.withOne(number, member -> CompletableFuture.completedFuture(List.of(member)));
  }

  @Override
  public CompletionStage<Void> moved() {
    FeedMember member = members.find(number).orElse(null);
    return member == null ? CompletableFuture.allOf() : member.feed().moved();
  }

  @Override
  public CompletionStage<List<ReplicaId>> heldBackBy() {
    return members.withOne(number, FeedMember::heldBackBy);
  }

  @Override
  public boolean isHosted(String type) {
    return members.isHosted(type);
  }

  @Override
  public CompletionStage<List<String>> differingTypes() {
    return members.withOne(number, member -> member.feed().differingTypes());
  }

  @Override
  public FeedSource partition(int other) {
    return new PartitionFeed(members, members.layout().id(other));
  }
}
