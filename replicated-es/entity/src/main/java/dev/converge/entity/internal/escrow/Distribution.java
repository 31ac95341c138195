package dev.converge.entity.internal.escrow;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.escrow.Bookkeeping.Lot;
import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowEvent;
import dev.converge.escrow.EscrowState;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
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

  /** No escrow has more units. */
  private static final long MOST_REFUNDED = 1_000 * Escrow.MAX_AMOUNT;

  /** Returns what a node sees in a state with these events. */
  public static Distribution of(
      EscrowState state, VersionVector version, String node, String replica, long finalTime) {
    long duplicates = -state.bookkeeping().counted().getOrDefault(replica, 0L);
    for (Map.Entry<ReplicaId, Long> events : version.entries().entrySet()) {
      duplicates += events.getKey().name().equals(replica) ? events.getValue() : 0;
    }
    return new Distribution(state, node, finalTime, duplicates);
  }

  /**
   * Returns the part of a share that is certain and not held when a packed time is final. It may be
   * negative.
   */
  private long certain(String holder, long time) {
    long units = state.share(holder) - state.bookkeeping().held(holder);
    for (Lot lot : state.bookkeeping().lots()) {
      units -= lot.node().equals(holder) && lot.time() > time ? lot.units() : 0;
    }
    return units;
  }

  /** Leaves out the units that devices have returned, and are about to get. */
  private long spendable(String holder, long time) {
    long units = certain(holder, time);
    for (Lot lot : state.bookkeeping().lots()) {
      units -= isDue(lot, holder, time) && lot.device() != null ? lot.units() : 0;
    }
    return Math.max(0, units);
  }

  private static boolean isDue(Lot lot, String holder, long time) {
    return lot.node().equals(holder) && lot.time() <= time;
  }

  private long spendable() {
    return Math.max(0, spendable(node, finalTime) - refunded());
  }

  /**
   * Returns a bound of the units that the node has regained from duplicates. They are not certain:
   * if it is suspended together with the node of the original, its own execution may count after
   * all. The event handler never sees a duplicate, but it has seen the original's equal amount. The
   * share is no bound, because it may lack units for a while that the node has spent.
   */
  private long refunded() {
    double units = (double) Math.max(0, duplicates) * (double) state.bookkeeping().largest();
    return (long) Math.min(units, (double) MOST_REFUNDED);
  }

  /** Returns the units that the nodes can sell together. */
  private long free() {
    long units = state.free();
    for (Bookkeeping.Hold hold : state.bookkeeping().holds().values()) {
      units -= hold.units();
    }
    return units;
  }

  /** Returns when the node became the escrow's receiver; empty if it is not. */
  private OptionalLong receiverSince() {
    Bookkeeping.Receiver receiver = state.bookkeeping().receiver();
    return receiver != null && receiver.node().equals(node)
        ? OptionalLong.of(receiver.since())
        : OptionalLong.empty();
  }

  /** Returns whether every execution of an addition that the node accepts now would credit it. */
  public boolean getsAllAdditions() {
    return receiverSince().orElse(Long.MAX_VALUE) <= finalTime;
  }

  /**
   * Returns the event with which the node gives units away, settles lots or hands over to another
   * home; null if it has none.
   */
  public @Nullable EscrowEvent decide(Distribute request) {
    String asker = request.asker();
    if (asker == null
        && duplicates == 0
        && receiverSince().isPresent()
        && !node.equals(state.home())) {
      return new EscrowEvent.HandedOver(node);
    }
    long spare = Math.max(0, certain(node, finalTime) - refunded());
    Map<String, Long> covered = new TreeMap<>();
    for (Map.Entry<String, Long> share : state.shares().entrySet()) {
      spare -= put(covered, share.getKey(), Math.min(spare, -share.getValue()));
    }
    Map<String, Long> given = new TreeMap<>();
    boolean settles = getsAllAdditions() && receiverSince().orElse(0) != 0;
    for (Lot lot : state.bookkeeping().lots()) {
      settles |= isDue(lot, node, finalTime);
      if (isDue(lot, node, finalTime) && lot.device() != null && !state.closed()) {
        spare -= put(given, lot.device(), Math.min(spare, lot.units()));
      }
    }
    spare = Math.max(0, spare - feasible(request.waiting()));
    String home = state.home();
    if (asker != null) {
      put(given, asker, Math.min(spare, request.missing()));
    } else if (covered.isEmpty() && home == null) {
      level(request.peers(), spare, given);
    } else if (covered.isEmpty() && home != null && request.peers().contains(home)) {
      put(given, home, spare);
    }
    return given.isEmpty() && covered.isEmpty() && !settles && duplicates == 0
        ? null
        : new EscrowEvent.Distributed(node, given, covered, finalTime, duplicates, refunded());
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
      amounts.merge(holder, units, Long::sum);
    }
    return Math.max(0, units);
  }

  /** Returns the sum of those amounts, in their order, for which the nodes have units. */
  private long feasible(List<Long> amounts) {
    long free = free();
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
    return amount <= Math.min(spendable(), free());
  }

  /**
   * Returns whether the node could sell an amount if these peers gave it all that they have.
   *
   * @param canFinalize whether provisional units can become final
   */
  public boolean mayGet(long amount, Set<String> peers, boolean canFinalize) {
    long units = canFinalize ? spendable(node, Long.MAX_VALUE) : spendable();
    for (String peer : peers) {
      units += spendable(peer, canFinalize ? Long.MAX_VALUE : finalTime);
    }
    return amount <= Math.min(units, free());
  }

  /**
   * Returns the packed time that must become final for the node's lots and its role as the
   * receiver; 0 if none.
   */
  public long awaitedTime() {
    long time = getsAllAdditions() ? 0 : receiverSince().orElse(0);
    for (Lot lot : state.bookkeeping().lots()) {
      time = lot.node().equals(node) && lot.time() > finalTime ? Math.max(time, lot.time()) : time;
    }
    return time;
  }
}
