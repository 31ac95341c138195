package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.ReplicaId;
import java.math.BigInteger;

/**
 * A counter with increments and decrements that can be nested in a map. After its key is removed,
 * it restarts at 0.
 *
 * <p>Each writer stores its total under one dot and replaces that dot on each change. A removal
 * therefore deletes the totals that it has observed, and a delayed delta for one of those changes
 * has no effect. If a change is concurrent with the removal, that writer's <em>entire</em> total
 * survives. For a standalone counter, use {@link PNCounter}.
 *
 * <pre>{@code
 * ORMap<String, CausalPNCounter> stock = ORMap.empty(CausalPNCounter.type());
 * stock = stock.withUpdate("pen", c -> c.withIncrement(phone, 5));
 * stock = stock.withUpdate("pen", c -> c.withDecrement(laptop, 2));
 * BigInteger pens = stock.get("pen").orElseThrow().value();     // 3
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas. With {@code r} writers, all operations cost O(r). Values have arbitrary precision.
 */
public final class CausalPNCounter extends CausalValue<CausalPNCounter, DotFun<BigInteger>> {
  private static final CausalType<CausalPNCounter> TYPE =
      CausalType.of(
          "pncounter",
          DotFun.<BigInteger>none(),
          CausalPNCounter::new,
          Contributions::checkNumbers);

  private CausalPNCounter(Causal<DotFun<BigInteger>> causal) {
    super(causal);
  }

  /** Returns the initial counter, with value 0. */
  public static CausalPNCounter empty() {
    return TYPE.empty();
  }

  /**
   * Returns the type descriptor, used to nest counters in a map and to restore one from its state.
   */
  public static CausalType<CausalPNCounter> type() {
    return TYPE;
  }

  @Override
  CausalPNCounter wrap(Causal<DotFun<BigInteger>> state) {
    return new CausalPNCounter(state);
  }

  /**
   * Returns the delta that adds {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public CausalPNCounter increment(ReplicaId replica, long by) {
    return increment(replica, BigInteger.valueOf(by));
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, long)}. */
  public CausalPNCounter withIncrement(ReplicaId replica, long by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that adds {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public CausalPNCounter increment(ReplicaId replica, BigInteger by) {
    var whole = whole();
    return whole.delta(Contributions.add(whole.causal, replica, Contributions.positive(by)));
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, BigInteger)}. */
  public CausalPNCounter withIncrement(ReplicaId replica, BigInteger by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that subtracts {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public CausalPNCounter decrement(ReplicaId replica, long by) {
    return decrement(replica, BigInteger.valueOf(by));
  }

  /** Returns the whole counter after {@link #decrement(ReplicaId, long)}. */
  public CausalPNCounter withDecrement(ReplicaId replica, long by) {
    return merge(decrement(replica, by));
  }

  /**
   * Returns the delta that subtracts {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public CausalPNCounter decrement(ReplicaId replica, BigInteger by) {
    var whole = whole();
    return whole.delta(
        Contributions.add(whole.causal, replica, Contributions.positive(by).negate()));
  }

  /** Returns the whole counter after {@link #decrement(ReplicaId, BigInteger)}. */
  public CausalPNCounter withDecrement(ReplicaId replica, BigInteger by) {
    return merge(decrement(replica, by));
  }

  /** Returns the sum of all increments minus the sum of all decrements. */
  public BigInteger value() {
    return Contributions.total(store());
  }

  /** Returns the value. */
  @Override
  public String toString() {
    return value().toString();
  }
}
