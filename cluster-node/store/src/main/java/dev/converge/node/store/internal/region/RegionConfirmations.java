package dev.converge.node.store.internal.region;

import dev.converge.node.store.Consistency;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.StoreWire;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.replica.remote.Empty;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/**
 * The wait for a write's consistency level. It is a call of its own, which can be repeated, so that
 * it neither delays a handover nor fails because of one. Thread-safe.
 */
final class RegionConfirmations {
  private record Confirm(WriteReceipt receipt, Consistency consistency) {}

  private static final Service<Confirm, Empty> CONFIRM =
      Service.of(
              "store-confirm/1",
              Delivery.POLL,
              Wire.of(
                  Confirm.class,
                  WriteReceipt.WIRE.at("receipt"),
                  StoreWire.CONSISTENCY.at("consistency")),
              Wire.EMPTY)
          .withErrors(StoreWire.ERRORS);

  private final ShareLocator shares;

  RegionConfirmations(ShareLocator shares) {
    this.shares = shares;
    shares.serve(CONFIRM, RegionConfirmations::serve);
  }

  private static CompletionStage<Empty> serve(StoreShare share, Confirm request) {
    WriteReceipt write = request.receipt();
    return share
        .confirm(write.bucket(), write.base(), write.delta(), request.consistency())
        .thenApply(_ -> Empty.VALUE);
  }

  /** Returns a write's result once it has reached its level, as {@code DistributedData} does. */
  <T> CompletionStage<T> complete(WriteReceipt receipt, Consistency consistency, T result) {
    if (!receipt.isSaved()) {
      return StoreWire.unknownOutcome(result).thenApply(_ -> result);
    }
    return receipt.regions() == 1
        ? CompletableFuture.completedFuture(result)
        : confirm(receipt, consistency, result).thenApply(_ -> result);
  }

  private CompletionStage<Void> confirm(
      WriteReceipt receipt, Consistency consistency, Object result) {
    int partition = Buckets.partitionOf(receipt.bucket(), shares.count);
    return CONFIRM
        .withTimeout(CONFIRM.timeout().plus(consistency.timeout()))
        .call(shares.region, partition, new Confirm(receipt, consistency))
        .handle((_, error) -> {
          if (error == null) {
            return null;
          }
          // Whatever has failed, the write is committed in this region.
          throw StoreWire.unconfirmed(
              error,
              consistency,
              receipt.regions(),
              result,
              longer -> confirm(receipt, new Consistency(consistency.level(), longer), result));
        });
  }
}
