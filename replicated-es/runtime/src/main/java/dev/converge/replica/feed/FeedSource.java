package dev.converge.replica.feed;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.feed.rows.FeedScope;
import dev.converge.replica.feed.rows.FinalRows;
import dev.converge.replica.feed.rows.LowestFinalTime;
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;

/** The rows after a {@link FinalFeed}, whose methods state the contract. Nothing blocks. */
public interface FeedSource {
  /**
   * The rows of a page.
   *
   * @param replicaOf returns, for an entity id, the replica from which its rows were read. One that
   *     has opened since may not have them
   */
  record Batch(FinalRows.Page page, Function<String, FeedReplica> replicaOf) {}

  FeedScope scope();

  CompletionStage<Batch> rows(FeedCursor from, int limit);

  CompletionStage<FeedCursor> end();

  /**
   * Works like {@link #end}, with a cursor whose size, like that of its successors, does not depend
   * on the number of logs.
   */
  CompletionStage<FeedCursor> countedEnd();

  /** Runs a task with the replicas that this feed covers, in the order of their partitions. */
  <T> CompletionStage<T> withReplicas(Function<List<FeedReplica>, CompletionStage<T>> task);

  /** Returns the present finality of the partitions that this feed covers. */
  CompletionStage<List<? extends LowestFinalTime.Member>> progress();

  CompletionStage<Void> moved();

  CompletionStage<List<ReplicaId>> heldBackBy();

  boolean isHosted(String type);

  /** Returns the types in which a reachable member differs from this node. */
  CompletionStage<List<String>> differingTypes();

  /**
   * Returns the source of one partition.
   *
   * @throws IllegalArgumentException if it does not exist
   */
  FeedSource partition(int number);
}
