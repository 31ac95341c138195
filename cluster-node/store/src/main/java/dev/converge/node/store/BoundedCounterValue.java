package dev.converge.node.store;

import dev.converge.crdt.Deltas;
import dev.converge.crdt.causal.Causal;
import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.causal.CausalType;
import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.internal.InternalApi;
import dev.converge.node.store.internal.Takeover;
import dev.converge.node.store.internal.type.RightsLedger;
import dev.converge.node.store.internal.type.RightsRow;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A counter in the store that never falls below 0. It is a variant of {@link
 * dev.converge.crdt.BoundedCounter} that can be deleted and that tolerates writers losing their
 * state.
 *
 * <p>Each writer has one dot with a self-contained {@linkplain RightsRow row}, which records the
 * origin of the rights that the writer has spent. Each writer therefore contributes at least 0 to
 * the value, regardless of which rows have arrived and which rows a deletion has observed.
 *
 * <p><b>Restarts.</b> A node that has restarted may have lost its latest decrements. Until it has
 * recovered the updates of its earlier process runs from its peers, it can spend only what it has
 * added since the restart. It then regains its earlier rights and those transferred to it. It does
 * not wait for retired nodes. So if a node has lost decrements or transfers (a restart without
 * store durability, a power failure, a lost disk) and every node that had received them is retired,
 * they are undone, even if a majority had acknowledged them, and those rights can be spent again.
 *
 * <p>A deletion removes the rows that it has observed. As with any counter in the store, a
 * concurrent update survives with its writer's entire row.
 *
 * <p>Immutable and thread-safe. The {@code with} methods return the whole value, and mutators
 * return deltas. With {@code r} rows, of which {@code t} pairs have made transfers, all operations
 * take O(r + t · log t). Values are exact beyond 64 bits.
 */
public final class BoundedCounterValue implements CausalCrdt<BoundedCounterValue> {
  private static final CausalType<BoundedCounterValue> TYPE =
      CausalType.of(
          "boundedcounter",
          DotFun.<RightsRow>none(),
          BoundedCounterValue::new,
          BoundedCounterValue::check);

  private final Causal<DotFun<RightsRow>> causal;

  private BoundedCounterValue(Causal<DotFun<RightsRow>> causal) {
    this.causal = causal;
  }

  static CausalType<BoundedCounterValue> type() {
    return TYPE;
  }

  private static void check(DotFun<?> store) {
    for (Map.Entry<Dot, ?> e : store) {
      if (!(e.getValue() instanceof RightsRow row) || row.births().last() > e.getKey().sequence()) {
        throw new IllegalArgumentException(
            "the value at " + e.getKey() + " is not a bounded counter row");
      }
    }
  }

  @Override
  @InternalApi
  public Causal<DotFun<RightsRow>> causal() {
    return causal;
  }

  @Override
  public BoundedCounterValue merge(BoundedCounterValue other) {
    Causal<DotFun<RightsRow>> merged = causal.merge(other.causal);
    return Deltas.merged(this, other, merged == causal ? this : new BoundedCounterValue(merged));
  }

  // Reading

  @InternalApi
  public RightsLedger ledger() {
    return new RightsLedger(causal.store());
  }

  /**
   * Returns each replica's balance, which may be negative while some of its updates are missing, or
   * if it spent rights that were taken over.
   */
  public Map<ReplicaId, BigInteger> balances() {
    return ledger().balances();
  }

  /** Returns the value according to the updates observed so far; never negative. */
  public BigInteger value() {
    return ledger().value();
  }

  /** Returns the amount that {@code replica} itself may decrement or transfer; never negative. */
  public BigInteger rights(ReplicaId replica) {
    RightsLedger ledger = ledger();
    if (hasAllUpdatesOf(replica)) {
      return ledger.spendable(replica).max(BigInteger.ZERO);
    }
    BigInteger rights = BigInteger.ZERO;
    for (Map.Entry<Dot, RightsRow> e : own(replica)) {
      RightsRow row = e.getValue();
      rights = rights.add(row.net()).add(row.receivedInAll()).subtract(ledger.given(replica, row));
    }
    return ledger.capAfterTakeover(replica, rights).max(BigInteger.ZERO);
  }

  /** Returns whether every update that {@code replica} can have made has been observed. */
  @InternalApi
  public boolean hasAllUpdatesOf(ReplicaId replica) {
    long next = causal.next(replica).sequence();
    return causal.context().containsRange(replica, 1, next - 1);
  }

  /** Returns the rows of {@code replica} after which all of its updates have been observed. */
  private List<Map.Entry<Dot, RightsRow>> own(ReplicaId replica) {
    long next = causal.next(replica).sequence();
    List<Map.Entry<Dot, RightsRow>> own = new ArrayList<>(1);
    for (Map.Entry<Dot, RightsRow> e : causal.store()) {
      Dot dot = e.getKey();
      if (dot.replica().equals(replica)
          && causal.context().containsRange(replica, dot.sequence(), next - 1)) {
        own.add(e);
      }
    }
    return own;
  }

  // Writing

  @InternalApi
  public interface Change {
    RightsRow of(RightsRow row);
  }

  @InternalApi
  public BoundedCounterValue write(ReplicaId replica, Change change) {
    Dot next = causal.next(replica);
    List<Dot> replaced = new ArrayList<>(1);
    RightsRow row = null;
    for (Map.Entry<Dot, RightsRow> e : own(replica)) {
      replaced.add(e.getKey());
      row = row == null ? e.getValue() : row.and(e.getValue());
    }
    if (row == null) {
      row = RightsRow.begun(next.sequence());
    }
    if (hasAllUpdatesOf(replica)) {
      row = row.receiving(ledger().receivable(replica));
    }
    return Deltas.mutated(
        this,
        new BoundedCounterValue(Causal.delta(DotFun.of(next, change.of(row)), next, replaced)));
  }

  private static void requirePositive(BigInteger by) {
    if (by.signum() <= 0) {
      throw new IllegalArgumentException("the amount must be positive, but was " + by);
    }
  }

  private void requireRights(ReplicaId replica, BigInteger wanted) {
    requirePositive(wanted);
    BigInteger rights = rights(replica);
    if (rights.compareTo(wanted) < 0) {
      throw new NoRightsException(replica, wanted, rights, value(), hasAllUpdatesOf(replica));
    }
  }

  /**
   * Returns the delta that adds {@code by} and gives {@code replica} the rights to that amount.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   */
  public BoundedCounterValue increment(ReplicaId replica, BigInteger by) {
    requirePositive(by);
    return Deltas.whole(this).write(replica, row -> row.adding(by));
  }

  /** Returns the whole counter after {@link #increment}. */
  public BoundedCounterValue withIncrement(ReplicaId replica, BigInteger by) {
    return merge(increment(replica, by));
  }

  /**
   * Returns the delta that subtracts {@code by}, using the rights of {@code replica}.
   *
   * @throws IllegalArgumentException if {@code by} is not positive
   * @throws NoRightsException if {@code replica} has insufficient rights
   */
  public BoundedCounterValue decrement(ReplicaId replica, BigInteger by) {
    var whole = Deltas.whole(this);
    whole.requireRights(replica, by);
    return whole.write(replica, row -> row.taking(by));
  }

  /** Returns the whole counter after {@link #decrement}. */
  public BoundedCounterValue withDecrement(ReplicaId replica, BigInteger by) {
    return merge(decrement(replica, by));
  }

  /**
   * Returns the delta that transfers rights from one replica to another. The caller must be writing
   * as {@code from}. The store refuses the update unless {@code to} is a member of the replica set.
   *
   * @throws IllegalArgumentException if {@code by} is not positive, or the replicas are the same
   * @throws NoRightsException if {@code from} has insufficient rights
   */
  public BoundedCounterValue transfer(ReplicaId from, ReplicaId to, BigInteger by) {
    if (from.equals(to)) {
      throw new IllegalArgumentException(
          "rights must be transferred to another replica, but both replicas are " + to);
    }
    var whole = Deltas.whole(this);
    whole.requireRights(from, by);
    return whole.write(from, row -> row.giving(to, by));
  }

  /** Returns the whole counter after {@link #transfer}. */
  public BoundedCounterValue withTransfer(ReplicaId from, ReplicaId to, BigInteger by) {
    return merge(transfer(from, to, by));
  }

  /**
   * Returns the operation with which a node takes over all rights of a retired node. Pass it to
   * {@link DistributedData#update} unchanged. Every member must respond within the timeout of the
   * consistency level, or within 5 s at the level local.
   *
   * <p>The update fails with a {@link NoRightsException} if that node is not retired or has no
   * rights, or if another node is taking them over. If a member does not respond, it fails with a
   * {@link QuorumNotReachedException} that is not {@linkplain QuorumNotReachedException#stands
   * committed}. It is safe to retry.
   *
   * <p>Rights can be spent twice only if the retired node made decrements that no member had
   * received at the time of the takeover, and only up to the amount of those decrements.
   *
   * @param retired the name of the retired node
   * @throws IllegalArgumentException if the name is not valid
   */
  public static Mutation<BoundedCounterValue> takeOver(String retired) {
    return new Takeover<BoundedCounterValue>(ReplicaId.of(retired), step -> step);
  }

  @Override
  public boolean equals(@Nullable Object o) {
    return o instanceof BoundedCounterValue other && causal.equals(other.causal);
  }

  @Override
  public int hashCode() {
    return causal.hashCode();
  }

  /** Returns the value and each replica's share, such as {@code 7 {node-1=6, node-2=1}}. */
  @Override
  public String toString() {
    return value() + " " + balances();
  }
}
