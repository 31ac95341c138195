package dev.converge.node.store.internal.bucket;

import dev.converge.crdt.ORMap;
import dev.converge.crdt.Variant;
import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import org.jspecify.annotations.Nullable;

/**
 * The observed and the live dots that a node has in one range of one bucket. A range of dots is
 * also a range of the causal context, so each page is self-contained: a dot in {@code seen} but not
 * in {@code alive} is permanently removed.
 *
 * @param bucket the bucket's number
 * @param seen the observed dots in the range
 * @param alive the live dots in the range; a subset of {@code seen}
 * @param end the last dot of the range; null if the range extends to the end
 */
public record Page(int bucket, DotRuns seen, DotRuns alive, @Nullable Dot end) {
  /** The maximum number of runs of live dots in a page. */
  static final int MAX_RUNS = 10_000;

  /** The maximum number of live dots in a page, which is joined atomically. */
  public static final int MAX_DOTS = 20_000;

  /** Returns the page of {@code state} after {@code after}. O(dots of the bucket · log). */
  public static Page of(int bucket, ORMap<String, Variant> state, @Nullable Dot after) {
    DotRuns alive = DotRuns.of(Buckets.store(state));
    DotRuns seen = DotRuns.of(Buckets.context(state));
    Dot end = alive.endOf(after, MAX_RUNS, MAX_DOTS);
    return new Page(bucket, seen.between(after, end), alive.between(after, end), end);
  }

  /** Returns whether {@code (replica, sequence)} is dead. */
  public boolean isDead(ReplicaId replica, long sequence) {
    return seen.contains(replica, sequence) && !alive.contains(replica, sequence);
  }

  /** Returns the page's live dots that {@code context} lacks. */
  public DotRuns missing(CausalContext context) {
    return alive.minus(context);
  }
}
