package dev.converge.entity.internal.escrow;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.escrow.EscrowEvent.Distributed;
import dev.converge.escrow.EscrowState;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Decides which units one node gives away, and which it asks for. Only availability depends on
 * these decisions: a node gives only what it may spend. Pure.
 *
 * @param node the deciding node, as a holder
 * @param finalTime its final time, packed
 * @param duplicates how many of its events the fold has discarded as duplicates since it last wrote
 *     that down; negative if some count again after a suspension
 */
public record Distribution(EscrowState state, String node, long finalTime, long duplicates) {
  /** The part of the stock that is divided equally, so that a quiet site can sell in isolation. */
  private static final double EQUAL_PART = 1.0 / 3;

  /** Returns what a node sees in a state with these events. */
  public static Distribution of(
      EscrowState state, VersionVector version, String node, String replica, long finalTime) {
    long duplicates = -state.bookkeeping().counted().getOrDefault(replica, 0L);
    for (Map.Entry<ReplicaId, Long> events : version.entries().entrySet()) {
      duplicates += events.getKey().name().equals(replica) ? events.getValue() : 0;
    }
    return new Distribution(state, node, finalTime, duplicates);
  }

  /** Returns the part of a share that is certain when a packed time is final. */
  private long spendable(String holder, long time) {
    long units = state.share(holder);
    for (Bookkeeping.Lot lot : state.bookkeeping().lots()) {
      units -= lot.node().equals(holder) && lot.time() > time ? lot.units() : 0;
    }
    return Math.max(0, units);
  }

  private long spendable() {
    return spendable(node, finalTime) - refunded();
  }

  /**
   * Returns a bound of the units that the node has regained from duplicates. They are not certain:
   * if it is suspended together with the node of the original, its own execution may count after
   * all. The event handler never sees a duplicate, but it has seen the original's equal amount.
   */
  private long refunded() {
    long units = spendable(node, finalTime);
    return duplicates <= 0
        ? 0
        : (long)
            Math.min((double) units, (double) duplicates * (double) state.bookkeeping().largest());
  }

  /**
   * Returns the event with which the node gives units away or settles lots; null if it has none.
   */
  public @Nullable Distributed decide(Distribute request) {
    long spare = spendable();
    Map<String, Long> covered = new TreeMap<>();
    for (Map.Entry<String, Long> share : state.shares().entrySet()) {
      spare -= put(covered, share.getKey(), Math.min(spare, -share.getValue()));
    }
    spare = Math.max(0, spare - feasible(request.waiting()));
    Map<String, Long> given = new TreeMap<>();
    String asker = request.asker();
    if (asker != null) {
      put(given, asker, Math.min(spare, request.missing()));
    } else if (covered.isEmpty()) {
      level(request.peers(), spare, given);
    }
    boolean settles =
        state.bookkeeping().lots().stream()
            .anyMatch(lot -> lot.node().equals(node) && lot.time() <= finalTime);
    return given.isEmpty() && covered.isEmpty() && !settles && duplicates == 0
        ? null
        : new Distributed(node, given, covered, finalTime, duplicates, refunded());
  }

  /**
   * Refills the peers that have less than half their target. All nodes do this at once, so each
   * contributes in proportion to its surplus.
   */
  private void level(Set<String> peers, long spare, Map<String, Long> given) {
    Map<String, Long> targets = targets(peers);
    double surplusOfAll = 0;
    for (Map.Entry<String, Long> target : targets.entrySet()) {
      surplusOfAll += Math.max(0, state.share(target.getKey()) - target.getValue());
    }
    long surplus = state.share(node) - targets.getOrDefault(node, 0L);
    long left = Math.min(spare, surplus);
    for (Map.Entry<String, Long> target : targets.entrySet()) {
      long share = state.share(target.getKey());
      if (left > 0 && share >= 0 && 2 * share < target.getValue()) {
        long part = (long) Math.ceil((target.getValue() - share) * (surplus / surplusOfAll));
        left -= put(given, target.getKey(), Math.min(left, part));
      }
    }
  }

  private Map<String, Long> targets(Set<String> peers) {
    Set<String> nodes = new TreeSet<>(peers);
    nodes.add(node);
    long units = 0;
    double demand = 0;
    for (String one : nodes) {
      units += Math.max(0, state.share(one));
      demand += state.bookkeeping().demand().getOrDefault(one, 0L);
    }
    double equal = 1.0 / nodes.size();
    Map<String, Long> targets = new TreeMap<>();
    for (String one : nodes) {
      double wanted =
          demand == 0 ? equal : state.bookkeeping().demand().getOrDefault(one, 0L) / demand;
      long target = Math.round(units * (EQUAL_PART * equal + (1 - EQUAL_PART) * wanted));
      targets.put(one, Math.max(1, target));
    }
    return targets;
  }

  private static long put(Map<String, Long> amounts, String holder, long units) {
    if (units > 0) {
      amounts.put(holder, units);
    }
    return Math.max(0, units);
  }

  /** Returns the sum of those amounts, in their order, for which the nodes have units. */
  private long feasible(List<Long> amounts) {
    long free = state.free();
    long sum = 0;
    for (long amount : amounts) {
      sum += sum + amount <= free ? amount : 0;
    }
    return sum;
  }

  /** Returns the units that the node lacks for its waiting commands. */
  public long missing(List<Long> waiting) {
    return Math.max(0, feasible(waiting) - spendable());
  }

  /** Returns whether the node can sell an amount now. */
  public boolean canSell(long amount) {
    return amount <= Math.min(spendable(), state.free());
  }

  /**
   * Returns whether the node could sell an amount if these peers gave it all that they have.
   *
   * @param canFinalize whether provisional units can become final
   */
  public boolean mayGet(long amount, Set<String> peers, boolean canFinalize) {
    long units = canFinalize ? Math.max(0, state.share(node)) : spendable();
    for (String peer : peers) {
      units += spendable(peer, canFinalize ? Long.MAX_VALUE : finalTime);
    }
    return amount <= Math.min(units, state.free());
  }

  /** Returns the packed time that must become final to settle all the node's lots; 0 if none. */
  public long awaitedTime() {
    long time = 0;
    for (Bookkeeping.Lot lot : state.bookkeeping().lots()) {
      time = lot.node().equals(node) && lot.time() > finalTime ? Math.max(time, lot.time()) : time;
    }
    return time;
  }
}
