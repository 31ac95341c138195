package dev.converge.crdt;

import dev.converge.crdt.algebra.Crdt;
import dev.converge.crdt.clock.ReplicaId;
import java.math.BigInteger;

/**
 * A counter that supports increments and decrements, implemented as two grow-only counters.
 *
 * <pre>{@code
 * PNCounter votes = PNCounter.empty();
 * PNCounter up = votes.increment(phone, 3);
 * PNCounter down = votes.decrement(laptop, 1);
 * BigInteger sum = votes.merge(up).merge(down).value();   // 2
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas (see {@link Crdt}). The costs are those of {@link GCounter}, and each replica id
 * must likewise have a single writer. See Shapiro et al., <em>A Comprehensive Study of Convergent
 * and Commutative Replicated Data Types</em> (2011), specification 7.
 *
 * @param increments the total increments of each replica
 * @param decrements the total decrements of each replica
 */
public record PNCounter(GCounter increments, GCounter decrements) implements Crdt<PNCounter> {
  private static final PNCounter EMPTY = new PNCounter(GCounter.empty(), GCounter.empty());

  /** Returns the initial counter, with value 0. */
  public static PNCounter empty() {
    return EMPTY;
  }

  /**
   * Returns the delta that adds {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public PNCounter increment(ReplicaId replica, long by) {
    return new PNCounter(increments.increment(replica, by), GCounter.empty());
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, long)}. */
  public PNCounter withIncrement(ReplicaId replica, long by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that adds {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public PNCounter increment(ReplicaId replica, BigInteger by) {
    return new PNCounter(increments.increment(replica, by), GCounter.empty());
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, BigInteger)}. */
  public PNCounter withIncrement(ReplicaId replica, BigInteger by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that subtracts {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public PNCounter decrement(ReplicaId replica, long by) {
    return new PNCounter(GCounter.empty(), decrements.increment(replica, by));
  }

  /** Returns the whole counter after {@link #decrement(ReplicaId, long)}. */
  public PNCounter withDecrement(ReplicaId replica, long by) {
    return merge(decrement(replica, by));
  }

  /**
   * Returns the delta that subtracts {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public PNCounter decrement(ReplicaId replica, BigInteger by) {
    return new PNCounter(GCounter.empty(), decrements.increment(replica, by));
  }

  /** Returns the whole counter after {@link #decrement(ReplicaId, BigInteger)}. */
  public PNCounter withDecrement(ReplicaId replica, BigInteger by) {
    return merge(decrement(replica, by));
  }

  /** Returns the sum of all increments minus the sum of all decrements. */
  public BigInteger value() {
    return increments.value().subtract(decrements.value());
  }

  @Override
  public PNCounter merge(PNCounter other) {
    GCounter up = increments.merge(other.increments);
    GCounter down = decrements.merge(other.decrements);
    return up == increments && down == decrements ? this : new PNCounter(up, down);
  }

  /** Returns the value. */
  @Override
  public String toString() {
    return value().toString();
  }
}
