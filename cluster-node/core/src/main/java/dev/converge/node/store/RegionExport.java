package dev.converge.node.store;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.store.bucket.Buckets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The rows of a region's store, read from the hosts a few buckets at a time. Thread-safe. */
final class RegionExport {
  private static final String SERVICE = "store-export/1";

  /** A response ends with the bucket that takes it beyond this size. */
  private static final int RESPONSE_BYTES = 2 << 20;

  /** A backup outlasts the failover of a partition. */
  private static final Duration WAIT = Duration.ofSeconds(25);

  private final StoreCalls calls;

  RegionExport(StoreCalls calls) {
    this.calls = calls;
    calls.serve(SERVICE, RegionExport::serve);
  }

  /** Gives all rows in the order of their buckets. Each bucket is from one moment. Blocks. */
  void each(StoreExport.Taker taker) throws IOException {
    int bucket = 0;
    while (bucket < Buckets.COUNT) {
      int partition = Buckets.partitionOf(bucket, calls.count);
      BinaryWriter request = new BinaryWriter().writeVarint(bucket);
      BinaryReader in = StoreCalls.join(calls.await(partition, SERVICE, request, WAIT));
      bucket = in.readInt(Buckets.COUNT);
      while (in.remaining() > 0) {
        taker.take(new StoreRow(in.readInt(Buckets.COUNT - 1), in.readByte(), in.readBytes()));
      }
    }
  }

  private static CompletionStage<StoreCalls.Response> serve(StoreShare share, BinaryReader in) {
    BinaryWriter rows = new BinaryWriter();
    int bucket = in.readInt(Buckets.COUNT - 1);
    for (; share.buckets.contains(bucket) && rows.size() < RESPONSE_BYTES; bucket++) {
      try {
        StoreExport.rowsOf(
            bucket,
            share.store.local().bucket(bucket).shared().state(),
            row -> rows.writeVarint(row.bucket()).writeByte(row.kind()).writeBytes(row.body()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    share.requireServing();
    int next = bucket;
    return CompletableFuture.completedFuture(out -> out.writeVarint(next).writeRaw(rows));
  }
}
