package dev.converge.node.store.internal.bucket;

import java.util.stream.IntStream;

/** The buckets from {@code first} up to, but not including, {@code end}. */
public record BucketRange(int first, int end) {
  public static final BucketRange ALL = new BucketRange(0, Buckets.COUNT);

  /** Returns the buckets of a partition; see {@link Buckets#partitionOf}. */
  public static BucketRange of(int partition, int count) {
    int size = Buckets.COUNT / count;
    return new BucketRange(partition * size, (partition + 1) * size);
  }

  public boolean contains(int bucket) {
    return bucket >= first && bucket < end;
  }

  public IntStream stream() {
    return IntStream.range(first, end);
  }
}
