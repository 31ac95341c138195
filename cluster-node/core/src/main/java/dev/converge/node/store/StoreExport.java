package dev.converge.node.store;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.DotRuns;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A store as it was at one moment, to be read once: as rows that {@link StoreDatabase#add} takes.
 * Costs memory for what is written meanwhile. Not thread-safe.
 */
public final class StoreExport {
  private static final int PIECE_BYTES = 1 << 20;

  /** Takes rows as they are made. */
  public interface Taker {
    /** Takes one. */
    void take(StoreRow row) throws IOException;
  }

  private final Deque<ORMap<String, Variant>> buckets = new ArrayDeque<>(Buckets.COUNT);

  /** Captures the state that peers may see, which in a durable store is the saved state. */
  StoreExport(LocalStore store) {
    for (int bucket = 0; bucket < Buckets.COUNT; bucket++) {
      buckets.add(store.bucket(bucket).shared().state());
    }
  }

  /** Gives all rows, those of a bucket one after the other; one is in memory at a time. */
  public void each(Taker taker) throws IOException {
    while (!buckets.isEmpty()) {
      int bucket = Buckets.COUNT - buckets.size();
      ORMap<String, Variant> state = buckets.remove();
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
}
