package dev.converge.node.store.internal.region;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.node.store.internal.StoreExport;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.StoreWire;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.replica.remote.Region;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.remote.Service;
import dev.converge.replica.remote.Wire;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** The rows of a region's store, read from the hosts a few buckets at a time. Thread-safe. */
final class RegionExport {
  /** A response ends with the bucket that takes it beyond this size. */
  private static final int RESPONSE_BYTES = 2 << 20;

  /** A backup outlasts the failover of a partition. */
  private static final Duration WAIT = Duration.ofSeconds(25);

  /** The encoded rows from the requested bucket up to {@code next}. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  private record Page(int next, byte[] rows) {}

  /** The components of {@link StoreRow} define a message format. */
  private static final Wire<StoreRow> ROW =
      Wire.of(
          StoreRow.class,
          StoreWire.BUCKET.at("bucket"),
          new Wire<Integer>(BinaryWriter::writeByte, BinaryReader::readByte).at("kind"));

  private static final Service<Integer, Page> EXPORT =
      Service.of(
              "store-export/1",
              Delivery.POLL,
              StoreWire.BUCKET,
              Wire.of(Page.class, Wire.upTo(Buckets.COUNT).at("next"), Wire.REST.at("rows")))
          .withTimeout(Region.DEFAULT_TIMEOUT.plus(WAIT))
          .withErrors(StoreWire.ERRORS);

  private final ShareLocator shares;

  RegionExport(ShareLocator shares) {
    this.shares = shares;
    shares.serve(EXPORT, RegionExport::serve);
  }

  /** Gives all rows in the order of their buckets. Each bucket is from one moment. Blocks. */
  void each(StoreExport.Taker taker) throws IOException {
    int bucket = 0;
    while (bucket < Buckets.COUNT) {
      int partition = Buckets.partitionOf(bucket, shares.count);
      Page page = Stages.join(EXPORT.call(shares.region, partition, bucket));
      bucket = page.next();
      BinaryReader rows = Wire.reader(page.rows());
      while (rows.remaining() > 0) {
        taker.take(ROW.read(rows));
      }
    }
  }

  private static CompletionStage<Page> serve(StoreShare share, int first) {
    BinaryWriter rows = new BinaryWriter();
    int bucket = first;
    for (; share.buckets.contains(bucket) && rows.size() < RESPONSE_BYTES; bucket++) {
      try {
        StoreExport.rowsOf(
            bucket, share.local().bucket(bucket).shared().state(), it -> ROW.write(rows, it));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
    share.requireServing();
    return CompletableFuture.completedFuture(new Page(bucket, rows.toByteArray()));
  }
}
