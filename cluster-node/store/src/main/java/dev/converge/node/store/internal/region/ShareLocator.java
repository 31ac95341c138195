package dev.converge.node.store.internal.region;

import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Service;
import dev.converge.replica.threads.Failures;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Supplier;

/** Finds the share that a key or a call between workers is for. Thread-safe. */
final class ShareLocator {
  /** Reaches the shares on any worker. */
  final Region region;

  /** The number of partitions. */
  final int count;

  /** Encodes and decodes values. */
  final Executor executor;

  private final StoreShares shares;

  ShareLocator(Region region, int count, StoreShares shares, Executor executor) {
    this.region = region;
    this.count = count;
    this.shares = shares;
    this.executor = executor;
  }

  int partitionOf(String key) {
    return Buckets.partitionOf(Buckets.of(key), count);
  }

  /** Runs an operation on a key's share if it is here and stays open; else runs the alternative. */
  <T> CompletionStage<T> hereOrElse(
      String key,
      Function<StoreShare, CompletionStage<T>> here,
      Supplier<CompletionStage<T>> elsewhere) {
    Optional<StoreShare> share = shares.find(partitionOf(key));
    if (share.isEmpty()) {
      return elsewhere.get();
    }
    return Failures.attempt(() -> here.apply(share.get()))
        .exceptionallyCompose(error ->
            Failures.cause(error) instanceof PartitionUnavailableException
                ? elsewhere.get()
                : CompletableFuture.failedFuture(error));
  }

  /**
   * Delays the handover of a partition that is here.
   *
   * @throws PartitionUnavailableException if it is already leaving
   */
  Region.Hold hold(int partition) {
    return region
        .hold(partition)
        .orElseThrow(() -> new PartitionUnavailableException(partition, "it is moving"));
  }

  /** Serves a call from its partition's share. The handler may compute for long, but not wait. */
  <Q, R> void serve(Service<Q, R> service, BiFunction<StoreShare, Q, CompletionStage<R>> handler) {
    service.serve(
        region, executor, (call, request) -> handler.apply(share(call.partition()), request));
  }

  private StoreShare share(int partition) {
    return shares
        .find(partition)
        .orElseThrow(
            () -> new PartitionUnavailableException(partition, "its store is not open yet"));
  }
}
