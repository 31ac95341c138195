package dev.converge.node.store.internal.bucket;

import dev.converge.crdt.causal.DotStore;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.ReplicaId;
import org.jspecify.annotations.Nullable;

/**
 * The hashes by which nodes compare their buckets. A dot identifies a write and its content, so the
 * sum of the hashes of the live dots represents a bucket's content. Being a sum, it can be updated
 * in O(change). Part of the wire format.
 */
public final class Digest {
  /**
   * The entry size, in dots, above which only a change's own dots are examined, if they are few.
   */
  private static final int SMALL = 64;

  /** The cost of looking up a dot, relative to iterating over one. */
  private static final int LOOK = 8;

  private Digest() {}

  public static long mix(long value) {
    long z = value * 0x9e3779b97f4a7c15L;
    z = (z ^ z >>> 30) * 0xbf58476d1ce4e5b9L;
    z = (z ^ z >>> 27) * 0x94d049bb133111ebL;
    return z ^ z >>> 31;
  }

  public static long of(ReplicaId replica, long sequence) {
    return mix(mix(sequence) + replica.hashCode());
  }

  /** Returns the digest of all live dots. O(n). */
  public static long of(@Nullable DotStore store) {
    if (store == null) {
      return 0;
    }
    long[] sum = {0};
    store.forEachDotParts((replica, sequence) -> sum[0] += of(replica, sequence));
    return sum[0];
  }

  /**
   * Returns the change of the digest when a delta turns {@code before}, whose causal context is
   * {@code seen}, into {@code after}.
   *
   * @param delta the delta's entry for the same key; null if it has none
   * @param deltaContext the delta's causal context
   */
  public static long change(
      @Nullable DotStore before,
      CausalContext seen,
      @Nullable DotStore after,
      @Nullable DotStore delta,
      CausalContext deltaContext) {
    boolean isSmall =
        (before == null || before.size() <= SMALL) && (after == null || after.size() <= SMALL);
    if (isSmall
        || before == null
        || after == null
        || deltaContext.size() > (before.size() + after.size()) / LOOK) {
      return of(after) - of(before);
    }
    long[] sum = {0};
    if (delta != null) {
      delta.forEachDotParts((replica, sequence) -> {
        if (!seen.contains(replica, sequence)) {
          sum[0] += of(replica, sequence);
        }
      });
    }
    deltaContext.forEachCommon(
        seen,
        dot -> {
          if (before.contains(dot) && !after.contains(dot)) {
            sum[0] -= of(dot.replica(), dot.sequence());
          }
        });
    return sum[0];
  }

  /** Returns the digest of all dots seen. O(runs). */
  public static long of(CausalContext context) {
    long[] sum = {0};
    context.forEachRun((replica, first, last) -> sum[0] += mix(of(replica, first) + mix(last) + 1));
    return sum[0];
  }
}
