package dev.converge.node.store;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.pekko.threads.Failures;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The wait for a write's consistency level. It is a call of its own, which can be repeated, so that
 * it neither delays a handover nor fails because of one. Thread-safe.
 */
final class RegionConfirmations {
  private static final String SERVICE = "store-confirm/1";

  private final StoreCalls calls;

  RegionConfirmations(StoreCalls calls) {
    this.calls = calls;
    calls.serve(SERVICE, RegionConfirmations::serve);
  }

  private static CompletionStage<StoreCalls.Response> serve(StoreShare share, BinaryReader in) {
    Receipt receipt = Receipt.read(in);
    return share
        .whileOpen(share.store.confirm(receipt, StoreWire.consistency(in)))
        .thenApply(done -> out -> {});
  }

  /** Returns a write's result once it has reached its level, as {@link DistributedData} does. */
  <T> CompletionStage<T> complete(Receipt receipt, Consistency consistency, T result) {
    if (!receipt.isSaved()) {
      return unknown(result).thenApply(done -> result);
    }
    return receipt.regions() == 1
        ? CompletableFuture.completedFuture(result)
        : confirm(receipt, consistency, result).thenApply(done -> result);
  }

  private static CompletionStage<Void> unknown(Object result) {
    return CompletableFuture.failedFuture(
        QuorumNotReachedException.ofUnknown(
            new QuorumNotReachedException.Standing(result, longer -> unknown(result))));
  }

  private CompletionStage<Void> confirm(Receipt receipt, Consistency consistency, Object result) {
    int partition = Buckets.partitionOf(receipt.bucket(), calls.count);
    BinaryWriter request = StoreWire.write(receipt.write(new BinaryWriter()), consistency);
    return calls
        .await(partition, SERVICE, request, consistency.timeout())
        .handle(
            (done, error) -> {
              if (error == null) {
                return null;
              }
              // Whatever has failed, the write is committed in this region.
              var standing =
                  new QuorumNotReachedException.Standing(
                      result,
                      longer ->
                          confirm(receipt, new Consistency(consistency.level(), longer), result));
              throw Failures.cause(error) instanceof QuorumNotReachedException late
                  ? QuorumNotReachedException.ofWrite(
                      late.reached(), late.required(), consistency.timeout(), standing)
                  : QuorumNotReachedException.ofWrite(
                      1, consistency.required(receipt.regions()), consistency.timeout(), standing);
            });
  }
}
