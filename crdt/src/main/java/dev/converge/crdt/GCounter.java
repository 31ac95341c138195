package dev.converge.crdt;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.persistent.PersistentMap;
import java.math.BigInteger;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A grow-only counter. Each replica counts its own increments, and the value is their sum.
 *
 * <pre>{@code
 * GCounter visits = GCounter.empty();
 * GCounter onPhone = visits.withIncrement(phone, 2);
 * GCounter onLaptop = visits.withIncrement(laptop, 3);
 * BigInteger all = onPhone.merge(onLaptop).value();       // 5
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link Crdt}). With {@code r} replicas, an increment and the merge of its
 * delta cost O(log r), and reading the value costs O(r). Values have arbitrary precision. Each
 * replica id must have a single writer that increments sequentially: if two increments are derived
 * from the same state under the same id, only the larger takes effect. See Shapiro et al., <em>A
 * Comprehensive Study of Convergent and Commutative Replicated Data Types</em> (2011),
 * specification 6.
 */
public final class GCounter implements Crdt<GCounter> {
  private static final GCounter EMPTY = new GCounter(PersistentMap.empty());

  /** Counts by replica, all positive. */
  private final PersistentMap<ReplicaId, BigInteger> counts;

  private GCounter(PersistentMap<ReplicaId, BigInteger> counts) {
    this.counts = counts;
  }

  /** Returns the initial counter, with value 0. */
  public static GCounter empty() {
    return EMPTY;
  }

  /**
   * Creates a counter from its parts.
   *
   * @param counts the sum of each replica's increments
   * @throws IllegalArgumentException if a count is not positive
   */
  public static GCounter of(Map<ReplicaId, BigInteger> counts) {
    counts.forEach((replica, count) ->
        Shapes.require(
            count.signum() > 0,
            () -> "a count must be positive, but was " + replica + "=" + count));
    return counts.isEmpty() ? EMPTY : new GCounter(PersistentMap.copyOf(counts));
  }

  /**
   * Returns the delta that adds {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public GCounter increment(ReplicaId replica, long by) {
    return increment(replica, BigInteger.valueOf(by));
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, long)}. */
  public GCounter withIncrement(ReplicaId replica, long by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that adds {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public GCounter increment(ReplicaId replica, BigInteger by) {
    BigInteger count = count(replica).add(Contributions.positive(by));
    return new GCounter(PersistentMap.of(replica, count));
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, BigInteger)}. */
  public GCounter withIncrement(ReplicaId replica, BigInteger by) {
    return merge(increment(replica, by));
  }

  /** Returns the sum of all increments. */
  public BigInteger value() {
    BigInteger[] sum = {BigInteger.ZERO};
    counts.forEach((replica, count) -> sum[0] = sum[0].add(count));
    return sum[0];
  }

  /** Returns the sum of the increments made on behalf of {@code replica}. */
  public BigInteger count(ReplicaId replica) {
    BigInteger count = counts.get(replica);
    return count == null ? BigInteger.ZERO : count;
  }

  /**
   * Returns the sum of each replica's increments, all positive. Unmodifiable; rebuilt on each call.
   */
  public SortedMap<ReplicaId, BigInteger> counts() {
    TreeMap<ReplicaId, BigInteger> sorted = new TreeMap<>();
    counts.forEach(sorted::put);
    return Collections.unmodifiableSortedMap(sorted);
  }

  /** Merges by taking the maximum count of each replica. */
  @Override
  public GCounter merge(GCounter other) {
    PersistentMap<ReplicaId, BigInteger> merged = counts.merge(other.counts, BigInteger::max);
    return merged == counts ? this : new GCounter(merged);
  }

  /** Compares the counts of each replica. */
  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof GCounter other && counts.equals(other.counts);
  }

  @Override
  public int hashCode() {
    return counts.hashCode();
  }

  /** Returns the value. */
  @Override
  public String toString() {
    return value().toString();
  }
}
