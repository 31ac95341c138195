package dev.converge.escrow;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.internal.Sha256;
import dev.converge.entity.internal.escrow.Bookkeeping;
import dev.converge.entity.internal.escrow.Bookkeeping.Hold;
import dev.converge.entity.internal.escrow.Bookkeeping.Lot;
import dev.converge.entity.internal.escrow.Bookkeeping.Receiver;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Applies one event to a state. No event is ever without effect for lack of units: a sale that a
 * share does not cover makes that share negative.
 */
final class Ledger {
  /** A node's further lots join its newest, so that a long network partition adds no state. */
  private static final int MAX_LOTS = 16;

  /** About this many recent sales make up the demand. */
  private static final int WINDOW = 32;

  private final Bookkeeping before;
  private final Map<String, Long> shares;
  private final Map<String, Long> demand;
  private final Map<String, Hold> holds;
  private final List<Lot> lots;
  private final long time;
  private List<Long> returns;
  private long added;
  private long sold;
  private long writtenOff;
  private long transferred;
  private long largest;
  private long closures;
  private boolean isClosed;
  private @Nullable String home;
  private @Nullable Receiver receiver;

  private Ledger(EscrowState state, long time) {
    this.before = state.bookkeeping();
    this.shares = new TreeMap<>(state.shares());
    this.demand = new TreeMap<>(before.demand());
    this.holds = new TreeMap<>(before.holds());
    this.lots = new ArrayList<>(before.lots());
    this.time = time;
    this.returns = before.returns();
    this.added = state.added();
    this.sold = state.sold();
    this.writtenOff = state.writtenOff();
    this.transferred = state.transferred();
    this.largest = before.largest();
    this.closures = before.closures();
    this.isClosed = state.closed();
    this.home = state.home();
    this.receiver = before.receiver();
  }

  /** Returns the state after the event that a replica wrote at a packed time. */
  static EscrowState after(EscrowState state, EscrowEvent event, String replica, long time) {
    Ledger it = new Ledger(state, time);
    it.apply(event);
    // An event without effect counts too, or its node would take it for a duplicate.
    long duplicates = event instanceof EscrowEvent.Distributed noted ? noted.duplicates() : 0;
    Map<String, Long> counted = new TreeMap<>(state.bookkeeping().counted());
    counted.merge(replica, 1 + duplicates, Long::sum);
    return it.state(counted);
  }

  /** Returns what a state remembers of the name of a sale. */
  static long hashOf(String sale) {
    return ByteBuffer.wrap(Sha256.of(sale.getBytes(UTF_8))).getLong();
  }

  private EscrowState state(Map<String, Long> counted) {
    Bookkeeping books =
        new Bookkeeping(demand, lots, counted, largest, holds, returns, closures, receiver);
    return new EscrowState(added, sold, writtenOff, transferred, isClosed, home, shares, books);
  }

  private void apply(EscrowEvent event) {
    String holder = event.holder();
    if (event instanceof EscrowEvent.Taken it) {
      if (it.hold() == null) {
        sell(holder, it.amount());
      } else {
        sellHeld(it.hold());
      }
    } else if (event instanceof EscrowEvent.Distributed it) {
      distribute(it);
    } else if (event instanceof EscrowEvent.Added it) {
      add(it);
    } else if (event instanceof EscrowEvent.Returned it) {
      takeBack(it);
    } else if (event instanceof EscrowEvent.Acquired it) {
      spend(it.node(), it.amount());
      change(holder, it.amount());
    } else if (event instanceof EscrowEvent.Released it) {
      collect(holder, it.amount(), it.node());
    } else if (event instanceof EscrowEvent.Reclaimed it) {
      reclaim(holder, it.node());
    } else if (event instanceof EscrowEvent.Held it) {
      holds.put(it.hold(), new Hold(holder, it.amount(), time));
    } else if (event instanceof EscrowEvent.Freed it) {
      holds.remove(it.hold());
    } else if (event instanceof EscrowEvent.WrittenOff it) {
      writtenOff += it.amount();
      remove(holder, it.amount());
    } else if (event instanceof EscrowEvent.Transferred it) {
      transferred += it.amount();
      remove(holder, it.amount());
    } else if (event instanceof EscrowEvent.Unsold it) {
      unsell(it);
    } else if (event instanceof EscrowEvent.Closed) {
      closures++;
      isClosed = true;
    } else if (event instanceof EscrowEvent.Reopened it) {
      isClosed &= closures > it.closures();
    } else if (event instanceof EscrowEvent.HomeSet it) {
      setHome(it.home());
    } else {
      handOver(((EscrowEvent.HandedOver) event).holder());
    }
  }

  private void add(EscrowEvent.Added event) {
    added += event.amount();
    if (event.home() != null) {
      setHome(event.home());
      change(event.home(), event.amount());
    } else if (event.provisional()) {
      credit(receiver == null ? event.holder() : receiver.node(), event.amount(), null);
    } else {
      change(event.holder(), event.amount());
    }
  }

  private void setHome(@Nullable String node) {
    home = node;
    if (receiver == null && node != null) {
      receiver = new Receiver(node, time);
    }
  }

  private void handOver(String node) {
    if (receiver != null && receiver.node().equals(node)) {
      receiver = null;
      setHome(home);
    }
  }

  private void sell(String holder, long units) {
    sold += units;
    spend(holder, units);
  }

  private void sellHeld(String name) {
    Hold hold = holds.remove(name);
    if (hold != null) {
      sell(hold.node(), hold.units());
    }
  }

  private void takeBack(EscrowEvent.Returned event) {
    String by = event.by();
    if (by != null && (event.amount() > sold || !isFirstReturn(event.sale()))) {
      return;
    }
    sold -= event.amount();
    if (event.provisional()) {
      credit(event.holder(), event.amount(), by == null || Escrow.isNode(by) ? null : by);
    } else {
      change(event.holder(), event.amount());
    }
  }

  private void unsell(EscrowEvent.Unsold event) {
    if (event.amount() <= sold && isFirstReturn(event.sale())) {
      sold -= event.amount();
      writtenOff += event.to() == null ? event.amount() : 0;
      transferred += event.to() == null ? 0 : event.amount();
    }
  }

  /** Remembers a sale as returned; false if it was already. */
  private boolean isFirstReturn(@Nullable String sale) {
    if (sale == null) {
      return true;
    }
    long hash = hashOf(sale);
    if (returns.contains(hash)) {
      return false;
    }
    int forgotten = Math.max(0, returns.size() + 1 - Escrow.REMEMBERED_RETURNS);
    returns = new ArrayList<>(returns.subList(forgotten, returns.size()));
    return returns.add(hash);
  }

  /** Leaves the held units, which a settlement may still sell. */
  private void reclaim(String holder, String node) {
    lots.removeIf(lot -> lot.node().equals(holder));
    lots.replaceAll(lot ->
        holder.equals(lot.device()) ? new Lot(lot.node(), lot.units(), lot.time(), null) : lot);
    demand.remove(holder);
    collect(holder, shares.getOrDefault(holder, 0L) - before.held(holder), node);
    home = holder.equals(home) ? null : home;
    handOver(holder);
  }

  private void distribute(EscrowEvent.Distributed event) {
    String from = event.holder();
    lots.removeIf(lot -> lot.node().equals(from) && lot.time() <= event.finalTime());
    if (receiver != null && receiver.node().equals(from) && receiver.since() <= event.finalTime()) {
      receiver = new Receiver(from, 0);
    }
    if (event.refunded() > 0) {
      addLot(from, event.refunded(), null);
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
      credit(node, units, null);
    }
  }

  private void move(String from, String to, long units) {
    change(from, -units);
    change(to, units);
  }

  private void spend(String holder, long units) {
    remove(holder, units);
    if (Escrow.isNode(holder)) {
      demand.replaceAll((node, sum) -> sum * (WINDOW - 1) / WINDOW);
      demand.merge(holder, units * WINDOW, Long::sum);
      demand.values().removeIf(sum -> sum == 0);
    }
  }

  private void remove(String holder, long units) {
    change(holder, -units);
    largest = Escrow.isNode(holder) ? Math.max(largest, units) : largest;
  }

  /** Gives a node provisional units. */
  private void credit(String node, long units, @Nullable String device) {
    change(node, units);
    addLot(node, units, device);
  }

  private void addLot(String node, long units, @Nullable String device) {
    int count = 0;
    int newest = 0;
    for (int i = 0; i < lots.size(); i++) {
      if (lots.get(i).node().equals(node) && Objects.equals(lots.get(i).device(), device)) {
        count++;
        newest = i;
      }
    }
    long joined = count < MAX_LOTS ? 0 : lots.remove(newest).units();
    lots.add(new Lot(node, units + joined, time, device));
  }

  private void change(String holder, long units) {
    shares.merge(holder, units, (share, more) -> share + more == 0 ? null : share + more);
  }
}
