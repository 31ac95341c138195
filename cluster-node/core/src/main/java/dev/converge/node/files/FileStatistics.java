package dev.converge.node.files;

import java.util.concurrent.atomic.AtomicLongArray;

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

  @SuppressWarnings("EnumOrdinal") // never stored
  public long get(Count count) {
    return counts.get(count.ordinal());
  }

  @SuppressWarnings("EnumOrdinal") // never stored
  void add(Count count, long amount) {
    counts.addAndGet(count.ordinal(), amount);
  }

  /** Returns the size of all complete and partial files. */
  public long usedBytes() {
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
