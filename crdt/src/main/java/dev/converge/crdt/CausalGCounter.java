package dev.converge.crdt;

import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import java.math.BigInteger;
import java.util.Map;

/**
 * A grow-only counter that can be nested in a map. After its key is removed, it restarts at 0.
 *
 * <p>Each writer stores its total under one dot and replaces that dot on each increment. A removal
 * therefore deletes the totals that it has observed, and a delayed delta for one of those
 * increments has no effect. If an increment is concurrent with the removal, that writer's
 * <em>entire</em> total survives. For a standalone counter, {@link GCounter} is smaller.
 *
 * <pre>{@code
 * ORMap<String, CausalGCounter> hits = ORMap.empty(CausalGCounter.type());
 * ORMap<String, CausalGCounter> late = hits.update("/home", c -> c.increment(phone, 5));
 * hits = hits.merge(late);
 * hits = hits.without("/home");
 * hits = hits.withUpdate("/home", c -> c.withIncrement(phone, 1));
 * hits = hits.merge(late);                                // still 1
 * }</pre>
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas. With {@code r} writers, all operations cost O(r). Values have arbitrary precision.
 */
public final class CausalGCounter extends CausalValue<CausalGCounter, DotFun<BigInteger>> {
  private static final CausalType<CausalGCounter> TYPE =
      CausalType.of(
          "gcounter", DotFun.<BigInteger>none(), CausalGCounter::new, CausalGCounter::check);

  private CausalGCounter(Causal<DotFun<BigInteger>> causal) {
    super(causal);
  }

  /** Returns the initial counter, with value 0. */
  public static CausalGCounter empty() {
    return TYPE.empty();
  }

  /**
   * Returns the type descriptor, used to nest counters in a map and to restore one from its state.
   */
  public static CausalType<CausalGCounter> type() {
    return TYPE;
  }

  private static void check(DotFun<BigInteger> store) {
    Contributions.checkNumbers(store);
    for (Map.Entry<Dot, BigInteger> e : store) {
      Shapes.require(e.getValue().signum() > 0, () -> "the contribution " + e + " is not positive");
    }
  }

  @Override
  CausalGCounter wrap(Causal<DotFun<BigInteger>> state) {
    return new CausalGCounter(state);
  }

  /**
   * Returns the delta that adds {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public CausalGCounter increment(ReplicaId replica, long by) {
    return increment(replica, BigInteger.valueOf(by));
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, long)}. */
  public CausalGCounter withIncrement(ReplicaId replica, long by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that adds {@code by}, on behalf of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public CausalGCounter increment(ReplicaId replica, BigInteger by) {
    var whole = whole();
    return whole.delta(Contributions.add(whole.causal, replica, Contributions.positive(by)));
  }

  /** Returns the whole counter after {@link #increment(ReplicaId, BigInteger)}. */
  public CausalGCounter withIncrement(ReplicaId replica, BigInteger by) {
    return merge(increment(replica, by));
  }

  /** Returns the sum of all increments. */
  public BigInteger value() {
    return Contributions.total(store());
  }

  /** Returns the value. */
  @Override
  public String toString() {
    return value().toString();
  }
}
