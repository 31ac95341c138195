package dev.converge.replica.hosting;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.LocalBatch;
import dev.converge.replica.threads.Backlog;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.apache.pekko.Done;

/**
 * The partitions behind an {@link Entities}: one fixed partition, or those of a node. The methods
 * without a comment are described there. Thread-safe.
 */
public interface EntityPlacement {
  /**
   * Returns the partition of an entity.
   *
   * @throws PartitionUnavailableException if it is not open
   */
  PartitionView at(String id);

  /**
   * Returns the partitions that can hold ids with this prefix.
   *
   * @throws PartitionUnavailableException if one of them is not open
   */
  List<PartitionView> spanning(String prefix);

  /** Returns the partitions that are open now. */
  List<PartitionEntities> open();

  <C, E, S> EntityRef<C, E, S> get(EntityType<C, E, S> type, String id);

  /** Runs a batch on a partition that is open in this process. */
  CompletionStage<LocalBatch.Outcome> runHere(List<LocalBatch.Part<?, ?, ?>> batch);

  /** Runs an application's batch, wherever its partition is. */
  default CompletionStage<LocalBatch.Outcome> run(
      List<Batch.Part<?, ?>> batch, RunOptions options) {
    return runHere(LocalBatch.partsOf(batch, options));
  }

  default Optional<Partitions> partitions() {
    return Optional.empty();
  }

  default EntityPlacement hostedHere() {
    return this;
  }

  ReplicaId self();

  NodeClock clock();

  ReplicaNames names();

  FinalFeed feed();

  Backlog backlog();

  void declareSettings(String type, String settings);

  void reload();

  CompletionStage<Optional<String>> compareNext();

  CompletionStage<Done> stop();

  /** Starts an asynchronous call, and reports a closed partition through its stage. */
  static <T> CompletionStage<T> staged(Supplier<CompletionStage<T>> call) {
    try {
      return call.get();
    } catch (PartitionUnavailableException e) {
      return CompletableFuture.failedFuture(e);
    }
  }
}
