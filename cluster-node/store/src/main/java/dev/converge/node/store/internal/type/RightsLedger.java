package dev.converge.node.store.internal.type;

import static java.math.BigInteger.ZERO;

import dev.converge.crdt.causal.DotFun;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.internal.type.RightsRow.Side;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * The accounts of a bounded counter, computed from its rows: the transfers between replicas, and
 * the rights taken over from retired nodes. Immutable.
 *
 * <p>A row is identified by its <em>birth</em>, the sequence number of its first dot. A takeover is
 * recorded in the taker's row, as amounts received under two births that no row has. {@link #TAKEN}
 * holds the rights. {@link #CLAIM} holds a number that is odd while a takeover is in progress; the
 * row decrements as much as it receives under it, so it moves no rights.
 *
 * <p>Writes of the retired node that arrive after a takeover can leave that node in debt. Transfers
 * that their receiver has not recorded are then cancelled, and the takers pay the rest.
 */
public final class RightsLedger {
  /** The birth under which a row records the rights that it took over. */
  public static final long TAKEN = 0;

  /** The birth under which a row counts the beginnings and ends of its takeovers. */
  public static final long CLAIM = Long.MAX_VALUE;

  /** A transfer from a giver's row to a receiver, as recorded by either. */
  private record Edge(ReplicaId giver, long birth, ReplicaId receiver) {
    boolean isTransfer() {
      return birth != TAKEN && birth != CLAIM;
    }
  }

  private final Map<Edge, BigInteger> edges = new HashMap<>();

  /** The part of each edge that its receiver has recorded, and may therefore have spent. */
  private final Map<Edge, BigInteger> recorded = new HashMap<>();

  private final Map<ReplicaId, BigInteger> balances = new TreeMap<>();

  /** The negative balances of replicas whose rights were taken over, as positive amounts. */
  private final Map<ReplicaId, BigInteger> debts = new HashMap<>();

  /** Computes the accounts in O(rows · edges). */
  public RightsLedger(DotFun<RightsRow> rows) {
    for (Map.Entry<Dot, RightsRow> e : rows) {
      ReplicaId writer = e.getKey().replica();
      e.getValue()
          .given()
          .forEach((to, n) ->
              edges.merge(new Edge(writer, to.birth(), to.replica()), n, BigInteger::max));
      e.getValue()
          .received()
          .forEach((from, n) ->
              recorded.merge(new Edge(from.replica(), from.birth(), writer), n, BigInteger::max));
    }
    recorded.forEach((edge, amount) -> edges.merge(edge, amount, BigInteger::max));
    Map<ReplicaId, BigInteger> income = new HashMap<>();
    for (Map.Entry<Dot, RightsRow> e : rows) {
      ReplicaId writer = e.getKey().replica();
      income.merge(writer, e.getValue().added(), BigInteger::add);
      balances.merge(
          writer, e.getValue().net().subtract(given(writer, e.getValue())), BigInteger::add);
    }
    Map<ReplicaId, BigInteger> taken = new HashMap<>();
    edges.forEach((edge, amount) -> {
      balances.merge(edge.receiver(), amount, BigInteger::add);
      if (edge.birth() != CLAIM) {
        income.merge(edge.receiver(), amount, BigInteger::add);
      }
      if (edge.birth() == TAKEN) {
        taken.merge(edge.giver(), amount, BigInteger::add);
      }
    });
    taken.forEach((replica, amount) -> {
      // Capped, because a removal may have deleted the rows that the rights came from.
      BigInteger charged = amount.min(income.getOrDefault(replica, ZERO));
      balances.merge(replica, charged.negate(), BigInteger::add);
      debts.put(replica, balance(replica).negate().max(ZERO));
    });
  }

  /** Returns what a row of {@code writer} has given, as far as it or a receiver records it. */
  public BigInteger given(ReplicaId writer, RightsRow row) {
    return sum(
        edge -> edge.giver().equals(writer) && row.births().contains(edge.birth()), this::amount);
  }

  private BigInteger amount(Edge edge) {
    return edges.getOrDefault(edge, ZERO);
  }

  private BigInteger sum(Predicate<Edge> which, Function<Edge, BigInteger> part) {
    return edges.keySet().stream().filter(which).map(part).reduce(ZERO, BigInteger::add);
  }

  /** Returns each replica's balance, which may be negative. */
  public Map<ReplicaId, BigInteger> balances() {
    return new TreeMap<>(balances);
  }

  public BigInteger balance(ReplicaId replica) {
    return balances.getOrDefault(replica, ZERO);
  }

  /** Returns the quantity; never below 0. */
  public BigInteger value() {
    BigInteger held = balances.values().stream().map(ZERO::max).reduce(ZERO, BigInteger::add);
    return debts.values().stream().reduce(held, BigInteger::subtract).max(ZERO);
  }

  /** Returns what a replica may spend if all of its own writes are here; may be negative. */
  public BigInteger spendable(ReplicaId replica) {
    if (!claimants(replica).isEmpty()) {
      return ZERO;
    }
    return balance(replica).subtract(sum(edge -> edge.receiver().equals(replica), this::withheld));
  }

  /** Limits rights that were computed from a replica's own rows, which show no takeover. */
  public BigInteger capAfterTakeover(ReplicaId replica, BigInteger rights) {
    boolean isAffected = debts.containsKey(replica) || !claimants(replica).isEmpty();
    return isAffected ? rights.min(spendable(replica)) : rights;
  }

  /** Returns the part of an edge that its receiver must not spend. */
  private BigInteger withheld(Edge edge) {
    BigInteger debt = debts.getOrDefault(edge.giver(), ZERO);
    if (edge.birth() == TAKEN) {
      BigInteger cancelled =
          sum(other -> other.isTransfer() && other.giver().equals(edge.giver()), this::unrecorded);
      return debt.subtract(cancelled).max(ZERO).min(amount(edge));
    }
    return claimants(edge.giver()).isEmpty() ? unrecorded(edge).min(debt) : unrecorded(edge);
  }

  private BigInteger unrecorded(Edge edge) {
    return amount(edge).subtract(recorded.getOrDefault(edge, ZERO));
  }

  /** Returns the transfers that a replica may record as received. */
  public Map<Side, BigInteger> receivable(ReplicaId replica) {
    Map<Side, BigInteger> receivable = new HashMap<>();
    edges.forEach((edge, amount) -> {
      if (edge.isTransfer() && edge.receiver().equals(replica)) {
        receivable.put(new Side(edge.giver(), edge.birth()), amount.subtract(withheld(edge)));
      }
    });
    receivable.values().removeIf(amount -> amount.signum() == 0);
    return receivable;
  }

  /** Returns the number of {@code taker}'s latest step in taking over from {@code retired}. */
  public BigInteger claim(ReplicaId taker, ReplicaId retired) {
    return amount(new Edge(retired, CLAIM, taker));
  }

  /** Returns the replicas that are in the middle of taking over from {@code retired}. */
  public List<ReplicaId> claimants(ReplicaId retired) {
    return edges.keySet().stream()
        .filter(edge ->
            edge.birth() == CLAIM && edge.giver().equals(retired) && amount(edge).testBit(0))
        .map(Edge::receiver)
        .toList();
  }
}
