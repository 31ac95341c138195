package dev.converge.node.store.internal.region;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.internal.LocalBucket;
import dev.converge.node.store.internal.StoreLoop;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.StoreWire;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.replica.remote.Wire;
import java.util.concurrent.CompletionStage;
import org.apache.pekko.util.ByteString;

/**
 * What a host reports of a write that it has applied. With it, any later host of the partition can
 * wait until other regions have the write. The components define a message format.
 *
 * @param isSaved false if it is unknown whether the write was committed
 * @param regions the size of the replica set; 1 if the write waits for no other region
 * @param base the writer's sequence number in the bucket before the write
 */
record WriteReceipt(boolean isSaved, int regions, int bucket, long base, ByteString delta) {
  static final Wire<WriteReceipt> WIRE =
      Wire.of(
          WriteReceipt.class,
          Wire.COUNT.at("regions"),
          StoreWire.BUCKET.at("bucket"),
          Wire.NATURAL.at("base"),
          Wire.BYTES
              .<ByteString>as(ByteString::fromArrayUnsafe, ByteString::toArrayUnsafe)
              .at("delta"));

  static final WriteReceipt UNKNOWN =
      new WriteReceipt(false, 1, 0, 0, ByteString.emptyByteString());
  private static final WriteReceipt SAVED =
      new WriteReceipt(true, 1, 0, 0, ByteString.emptyByteString());

  /** Returns the receipt of a write once its commit has ended. */
  static CompletionStage<WriteReceipt> of(
      StoreShare share, StoreShare.Write write, boolean isAwaited) {
    // A region that is alone in its set still waits while it has a foreign peer.
    int foreign = share.store().condition().withholdsQuorums() ? 1 : 0;
    int regions = isAwaited ? share.store().nodes() + foreign : 1;
    WriteReceipt saved =
        regions == 1
            ? SAVED
            : new WriteReceipt(
                true,
                regions,
                write.bucket(),
                base(write.step(), share.store().replica()),
                StoreLoop.encoded(write.step().delta()));
    return write.isSaved().thenApply(isSaved -> isSaved ? saved : UNKNOWN);
  }

  private static long base(LocalBucket.Step step, ReplicaId own) {
    long[] first = {Buckets.context(step.after()).next(own).sequence()};
    Buckets.store(step.delta())
        .forEachDotParts((replica, sequence) -> {
          if (replica.equals(own)) {
            first[0] = Math.min(first[0], sequence);
          }
        });
    return first[0] - 1;
  }
}
