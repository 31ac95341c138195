package dev.converge.node.store.internal.disk;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.replica.threads.Daemon;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.Semaphore;
import java.util.function.BiConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Reads a store's rows once, and joins those of each bucket. For one thread. */
public final class StoreReader {
  /**
   * The most bytes queued for joining at start-up; beyond that the reading thread joins rows
   * itself.
   */
  private static final int LOADING_BYTES = 16 << 20;

  /** With the reading thread, one for each processor. */
  private static final Executor LOADERS =
      Daemon.pool(
          "converge-store-load", Math.max(1, Runtime.getRuntime().availableProcessors() - 1));

  private final Semaphore loadingBytes = new Semaphore(LOADING_BYTES);
  private final long knownTo;
  private final boolean hasLog;
  private final Function<byte[], ORMap<String, Variant>> decoder;
  private final BitSet changedLately = new BitSet();

  /** The state of each bucket, used by one thread at a time. */
  private final @Nullable Joined[] buckets = new Joined[Buckets.COUNT];

  /** The row at which each bucket's state begins; earlier rows are obsolete. */
  private final long[] states = new long[Buckets.COUNT];

  /**
   * A bucket being loaded. Its context is applied last, since a delta joined later may hold those
   * dots.
   */
  private final class Joined {
    private ORMap<String, Variant> state = Buckets.EMPTY;
    private CausalContext seen = CausalContext.empty();
    private boolean hasRemovedKey;

    private void join(StoreRows.Row row) {
      ORMap<String, Variant> delta = decoder.apply(row.body().toArrayUnsafe());
      if (row.kind() == StoreRows.DELTA) {
        int keys = state.size();
        for (String key : delta.keys()) {
          keys += state.containsKey(key) ? 0 : 1;
        }
        state = state == Buckets.EMPTY ? delta : state.merge(delta);
        hasRemovedKey |= state.size() < keys;
      } else {
        seen = seen.merge(Buckets.context(delta));
      }
    }

    private ORMap<String, Variant> all() {
      return Buckets.widened(state, Buckets.context(state).merge(seen));
    }
  }

  /**
   * Creates a reader.
   *
   * @param knownTo the first row whose write times were not stored
   * @param hasLog whether the database has a log table
   */
  public StoreReader(
      long knownTo, boolean hasLog, Function<byte[], ORMap<String, Variant>> decoder) {
    this.decoder = decoder;
    this.knownTo = knownTo;
    this.hasLog = hasLog;
  }

  /** Reads all rows, and passes each live one to {@code counted}, with whether it is in the log. */
  public void read(Connection connection, BiConsumer<StoreRows.Row, Boolean> counted)
      throws SQLException {
    List<CompletableFuture<Void>> joining = new ArrayList<>();
    Deque<StoreRows.Row> parts = new ArrayDeque<>();
    StoreRows.readParts(
        connection,
        row -> {
          if (!parts.isEmpty() && parts.element().bucket() != row.bucket()) {
            join(new ArrayDeque<>(parts), joining);
            parts.clear();
          }
          if (row.kind() == StoreRows.STATE) {
            states[row.bucket()] = row.number();
          }
          parts.add(row);
          count(row, false, counted);
        });
    join(parts, joining);
    CompletableFuture.allOf(joining.toArray(CompletableFuture[]::new)).join();
    if (hasLog) {
      StoreRows.readLog(
          connection,
          row -> {
            if (row.number() > states[row.bucket()]) {
              bucket(row.bucket()).join(row);
              count(row, true, counted);
            }
          });
    }
  }

  private void count(
      StoreRows.Row row, boolean isLogged, BiConsumer<StoreRows.Row, Boolean> counted) {
    if (row.number() >= knownTo) {
      changedLately.set(row.bucket());
    }
    counted.accept(row, isLogged);
  }

  private void join(Deque<StoreRows.Row> parts, List<CompletableFuture<Void>> joining) {
    if (parts.isEmpty()) {
      return;
    }
    int bytes = parts.stream().mapToInt(row -> row.body().size()).sum();
    if (loadingBytes.tryAcquire(bytes)) {
      joining.add(
          CompletableFuture.runAsync(() -> join(parts), LOADERS)
              .whenComplete((_, _) -> loadingBytes.release(bytes)));
    } else {
      join(parts);
    }
  }

  /** Takes the parts out, so that none is in memory twice for long. */
  private void join(Deque<StoreRows.Row> parts) {
    Joined joined = bucket(parts.element().bucket());
    for (StoreRows.Row part = parts.poll(); part != null; part = parts.poll()) {
      joined.join(part);
    }
  }

  private Joined bucket(int bucket) {
    Joined joined = buckets[bucket];
    if (joined == null) {
      joined = new Joined();
      buckets[bucket] = joined;
    }
    return joined;
  }

  /** Returns whether a bucket's rows hold a removed key. Call it before {@link #forEachBucket}. */
  public boolean hasRemovedKey(int bucket) {
    Joined joined = buckets[bucket];
    return joined != null && joined.hasRemovedKey;
  }

  /** Gives the state of each bucket that has one. */
  public void forEachBucket(BiConsumer<Integer, ORMap<String, Variant>> action) {
    for (int bucket = 0; bucket < buckets.length; bucket++) {
      Joined joined = buckets[bucket];
      if (joined != null) {
        action.accept(bucket, joined.all());
        buckets[bucket] = null;
      }
    }
  }

  /** Returns the buckets that have rows whose write times were not stored. */
  public BitSet changedLately() {
    return changedLately;
  }
}
