package dev.converge.node.store.internal;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.bucket.DotRuns;
import dev.converge.node.store.internal.disk.StoreRows;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A point-in-time snapshot of a store, which can be read once as rows for {@link
 * StoreDatabase#add}. It retains memory for data that is overwritten in the meantime. In a region,
 * each bucket is captured at its own time. Not thread-safe.
 */
public final class StoreExport {
  private static final int PIECE_BYTES = 1 << 20;

  /** A receiver of rows as they are produced. */
  public interface Taker {
    /** Receives one row. */
    void take(StoreRow row) throws IOException;
  }

  /** A producer of rows. */
  public interface Source {
    void each(Taker taker) throws IOException;
  }

  private final Source source;

  public StoreExport(Source source) {
    this.source = source;
  }

  /** Captures the state that peers may see, which in a durable store is the saved state. */
  static StoreExport of(LocalStore store) {
    Deque<ORMap<String, Variant>> buckets = new ArrayDeque<>(Buckets.COUNT);
    for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
      buckets.add(store.bucket(bucket).shared().state());
    }
    return new StoreExport(taker -> {
      while (!buckets.isEmpty()) {
        rowsOf(Buckets.COUNT - buckets.size(), buckets.remove(), taker);
      }
    });
  }

  /** Passes on all rows, bucket by bucket, with only one in memory at a time. */
  public void each(Taker taker) throws IOException {
    source.each(taker);
  }

  public static void rowsOf(int bucket, ORMap<String, Variant> state, Taker taker)
      throws IOException {
    if (!Buckets.context(state).isEmpty()) {
      taker.take(new StoreRow(bucket, StoreRows.SEEN, BucketCodec.encodeSeen(state)));
      DeltaSlicer.<IOException>each(
          state,
          DotRuns.of(Buckets.store(state)),
          PIECE_BYTES,
          piece -> taker.take(new StoreRow(bucket, StoreRows.DELTA, BucketCodec.encode(piece))));
    }
  }
}
