package dev.converge.node.files;

import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The usage and the counters of a node's files. Thread-safe. */
public final class FileStatistics {
  /** What is counted. */
  public enum Count {
    UPLOADED_BYTES,
    REPLICATED_BYTES,
    WRONG_HASH,
    TOO_LARGE,
    QUOTA_EXCEEDED,
    COPY_FAILED,
    COLLECTED,
    ERASED
  }

  private final AtomicLongArray counts = new AtomicLongArray(Count.values().length);

  /** By shard, so that a sweep can correct one shard at a time. */
  private final AtomicLongArray used = new AtomicLongArray(FileStore.SHARDS);

  /** The usage of the other workers; null except on a worker. */
  private volatile @Nullable LongSupplier elsewhere;

  @SuppressWarnings("EnumOrdinal") // never stored
  public long get(Count count) {
    return counts.get(count.ordinal());
  }

  @SuppressWarnings("EnumOrdinal") // never stored
  void add(Count count, long amount) {
    counts.addAndGet(count.ordinal(), amount);
  }

  /** Returns the size of all complete and partial files; on a worker, that of its region's. */
  public long usedBytes() {
    LongSupplier others = elsewhere;
    return ownBytes() + (others == null ? 0 : others.getAsLong());
  }

  void includeRegion(LongSupplier otherWorkers) {
    elsewhere = otherWorkers;
  }

  /** Returns whose usage {@link #usedBytes} is, for an error message. */
  String owner() {
    return elsewhere == null ? "node" : "region";
  }

  /** Returns the size of the files in this node's {@link Custody}. */
  long ownBytes() {
    long sum = 0;
    for (int shard = 0; shard < used.length(); shard++) {
      sum += Math.max(0, used.get(shard));
    }
    return sum;
  }

  void addUsed(int shard, long bytes) {
    used.addAndGet(shard, bytes);
  }

  void setUsed(int shard, long bytes) {
    used.set(shard, bytes);
  }
}
