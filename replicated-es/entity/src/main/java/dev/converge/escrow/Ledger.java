package dev.converge.escrow;

import dev.converge.entity.internal.escrow.Bookkeeping;
import dev.converge.entity.internal.escrow.Bookkeeping.Lot;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Applies one event to a state. No event is ever without effect for lack of units: a sale that a
 * share does not cover makes that share negative.
 */
final class Ledger {
  /** A node's further lots join its newest, so that a long network partition adds no state. */
  private static final int MAX_LOTS = 16;

  /** About this many recent sales make up the demand. */
  private static final int WINDOW = 32;

  private final Map<String, Long> shares;
  private final Map<String, Long> demand;
  private final List<Lot> lots;
  private final long time;
  private long added;
  private long sold;
  private long largest;

  private Ledger(EscrowState state, long time) {
    this.shares = new TreeMap<>(state.shares());
    this.demand = new TreeMap<>(state.bookkeeping().demand());
    this.lots = new ArrayList<>(state.bookkeeping().lots());
    this.time = time;
    this.added = state.added();
    this.sold = state.sold();
    this.largest = state.bookkeeping().largest();
  }

  /** Returns the state after the event that a replica wrote at a packed time. */
  static EscrowState after(EscrowState state, EscrowEvent event, String replica, long time) {
    Ledger it = new Ledger(state, time);
    it.apply(event);
    long duplicates = event instanceof EscrowEvent.Distributed noted ? noted.duplicates() : 0;
    Map<String, Long> counted = new TreeMap<>(state.bookkeeping().counted());
    counted.merge(replica, 1 + duplicates, Long::sum);
    return new EscrowState(
        it.added, it.sold, it.shares, new Bookkeeping(it.demand, it.lots, counted, it.largest));
  }

  private void apply(EscrowEvent event) {
    if (event instanceof EscrowEvent.Added it) {
      added += it.amount();
      credit(it.holder(), it.amount(), it.provisional());
    } else if (event instanceof EscrowEvent.Taken it) {
      sold += it.amount();
      spend(it.holder(), it.amount());
    } else if (event instanceof EscrowEvent.Returned it) {
      sold -= it.amount();
      credit(it.holder(), it.amount(), it.provisional());
    } else if (event instanceof EscrowEvent.Acquired it) {
      spend(it.node(), it.amount());
      change(it.holder(), it.amount());
    } else if (event instanceof EscrowEvent.Released it) {
      collect(it.holder(), it.amount(), it.node());
    } else if (event instanceof EscrowEvent.Reclaimed it) {
      lots.removeIf(lot -> lot.node().equals(it.holder()));
      demand.remove(it.holder());
      collect(it.holder(), Long.MAX_VALUE, it.node());
    } else {
      distribute((EscrowEvent.Distributed) event);
    }
  }

  private void distribute(EscrowEvent.Distributed event) {
    String from = event.holder();
    lots.removeIf(lot -> lot.node().equals(from) && lot.time() <= event.finalTime());
    if (event.refunded() > 0) {
      hold(from, event.refunded());
    }
    event.given().forEach((to, units) -> move(from, to, units));
    event
        .covered()
        .forEach((debtor, units) -> {
          move(from, debtor, units);
          // Another node may have covered the same debt, and the debtor may never return.
          collect(debtor, units, from);
        });
  }

  /** Moves at most what a holder has. That depends on the order of events, so it is provisional. */
  private void collect(String holder, long most, String node) {
    long units = Math.min(most, shares.getOrDefault(holder, 0L));
    if (units > 0) {
      change(holder, -units);
      credit(node, units, true);
    }
  }

  private void move(String from, String to, long units) {
    change(from, -units);
    change(to, units);
  }

  private void spend(String holder, long units) {
    change(holder, -units);
    if (Escrow.isNode(holder)) {
      largest = Math.max(largest, units);
      demand.replaceAll((node, sum) -> sum * (WINDOW - 1) / WINDOW);
      demand.merge(holder, units * WINDOW, Long::sum);
      demand.values().removeIf(sum -> sum == 0);
    }
  }

  private void credit(String holder, long units, boolean isProvisional) {
    change(holder, units);
    if (isProvisional) {
      hold(holder, units);
    }
  }

  private void hold(String holder, long units) {
    int count = 0;
    int newest = 0;
    for (int i = 0; i < lots.size(); i++) {
      if (lots.get(i).node().equals(holder)) {
        count++;
        newest = i;
      }
    }
    long joined = count < MAX_LOTS ? 0 : lots.remove(newest).units();
    lots.add(new Lot(holder, units + joined, time));
  }

  private void change(String holder, long units) {
    shares.merge(holder, units, (before, more) -> before + more == 0 ? null : before + more);
  }
}
