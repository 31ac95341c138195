package dev.converge.node.store;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.node.store.bucket.Buckets;
import dev.converge.node.store.bucket.DotRuns;
import dev.converge.node.store.disk.StoreRows;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * A store as it was at one moment, to be read once: as rows that {@link StoreDatabase#add} takes.
 * Costs memory for what is written meanwhile. In a region, each bucket has its own moment. Not
 * thread-safe.
 */
public final class StoreExport {
  private static final int PIECE_BYTES = 1 << 20;

  /** Takes rows as they are made. */
  public interface Taker {
    /** Takes one. */
    void take(StoreRow row) throws IOException;
  }

  /** Gives all rows to a taker. */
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
    return new StoreExport(
        taker -> {
          while (!buckets.isEmpty()) {
            rowsOf(Buckets.COUNT - buckets.size(), buckets.remove(), taker);
          }
        });
  }

  /** Gives all rows, those of a bucket one after the other; one is in memory at a time. */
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
