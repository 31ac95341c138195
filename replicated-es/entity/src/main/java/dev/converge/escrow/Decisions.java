package dev.converge.escrow;

import dev.converge.entity.internal.escrow.Bookkeeping;
import dev.converge.entity.internal.escrow.Distribution;
import dev.converge.entity.internal.escrow.HolderCommand;
import dev.converge.entity.internal.escrow.HolderCommand.AtNode;
import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.entity.internal.escrow.HolderCommand.Hold;
import dev.converge.entity.internal.escrow.HolderCommand.OnDevice;
import dev.converge.entity.internal.escrow.HolderCommand.Settle;
import dev.converge.escrow.EscrowCommand.Acquire;
import dev.converge.escrow.EscrowCommand.Add;
import dev.converge.escrow.EscrowCommand.Close;
import dev.converge.escrow.EscrowCommand.Deliver;
import dev.converge.escrow.EscrowCommand.Reclaim;
import dev.converge.escrow.EscrowCommand.Release;
import dev.converge.escrow.EscrowCommand.Reopen;
import dev.converge.escrow.EscrowCommand.Return;
import dev.converge.escrow.EscrowCommand.ReturnSale;
import dev.converge.escrow.EscrowCommand.SetHome;
import dev.converge.escrow.EscrowCommand.Take;
import dev.converge.escrow.EscrowCommand.Transfer;
import dev.converge.escrow.EscrowCommand.TransferSale;
import dev.converge.escrow.EscrowCommand.WriteOff;
import dev.converge.escrow.EscrowCommand.WriteOffSale;
import dev.converge.pekko.Effect;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Decides one command at a node, or previews it on a device. Pure. */
final class Decisions {
  /** Far enough below 2^53 that concurrent commands leave all numbers exact in JavaScript. */
  private static final long MAX_TOTAL = 1_000 * Escrow.MAX_AMOUNT;

  private static final int MAX_NAME = 512;

  private final String id;
  private final Distribution own;
  private final EscrowState state;
  private final AtNode at;
  private final String node;

  Decisions(String id, Distribution own, AtNode at) {
    this.id = id;
    this.own = own;
    this.state = own.state();
    this.at = at;
    this.node = at.node();
  }

  Effect<EscrowEvent> decide() {
    String device = at.device();
    return device == null ? ofNode(at.command()) : ofDevice(at.command(), device);
  }

  private Effect<EscrowEvent> ofNode(EscrowCommand command) {
    if (command instanceof Take it) {
      return sell(new EscrowEvent.Taken(node, it.amount()));
    } else if (command instanceof Distribute request) {
      return persistIfAny(own.decide(request));
    } else if (command instanceof Hold it) {
      return sell(new EscrowEvent.Held(node, it.take().amount(), it.hold()));
    } else if (command instanceof Settle it) {
      return settle(it);
    } else if (command instanceof Add it) {
      return add(within(state.added(), it.amount()));
    } else if (command instanceof Deliver it) {
      long amount = within(state.added(), it.amount());
      return atHome(name("home", it.home()), new EscrowEvent.Added(node, amount, false, it.home()));
    } else if (command instanceof SetHome it) {
      return atHome(it.home(), new EscrowEvent.HomeSet(node, it.home()));
    } else if (command instanceof WriteOff it) {
      return spend(new EscrowEvent.WrittenOff(node, it.amount()));
    } else if (command instanceof Transfer it) {
      return sell(new EscrowEvent.Transferred(node, it.amount(), destination(it.to())));
    } else if (command instanceof Close) {
      // Also if it is closed, because another node may be reopening it.
      return persist(new EscrowEvent.Closed(node));
    } else if (command instanceof Reopen) {
      long closures = state.bookkeeping().closures();
      return persistIfAny(state.closed() ? new EscrowEvent.Reopened(node, closures) : null);
    } else if (command instanceof Reclaim it) {
      return persistIfAny(
          state.isReclaimable(it.holder()) ? new EscrowEvent.Reclaimed(it.holder(), node) : null);
    } else if (isReturn(command)
        || command instanceof WriteOffSale
        || command instanceof TransferSale) {
      return takeBack(command, node);
    }
    return Effect.refuse(
        "only an enrolled device can acquire or release a share; shares of nodes move by themselves");
  }

  private Effect<EscrowEvent> ofDevice(EscrowCommand command, String device) {
    if (command instanceof Take it) {
      // The device has acknowledged this sale, so it is recorded even if the share is gone.
      return persist(new EscrowEvent.Taken(device, within(state.sold(), it.amount())));
    } else if (command instanceof WriteOff it) {
      return persist(new EscrowEvent.WrittenOff(device, within(state.writtenOff(), it.amount())));
    } else if (command instanceof Acquire it) {
      // Every execution of the request credits the device alike, so that is not provisional.
      return sell(new EscrowEvent.Acquired(device, it.amount(), node));
    } else if (command instanceof Release it) {
      return persist(new EscrowEvent.Released(device, valid(it.amount()), node));
    }
    if (command instanceof WriteOffSale) {
      return Effect.refuse("a device can write off only its share; write off a sale at a node");
    }
    return isReturn(command) ? takeBack(command, device) : notForDevices();
  }

  /**
   * A node may still refuse to increase the share, so only decreases show before it has replied.
   */
  static Effect<EscrowEvent> preview(EscrowState state, OnDevice local) {
    String device = local.device();
    EscrowCommand command = local.command();
    long amount = command instanceof Release it ? it.amount() : HolderCommand.unitsOf(command);
    EscrowEvent event;
    if (command instanceof Take) {
      event = new EscrowEvent.Taken(device, amount);
    } else if (command instanceof WriteOff) {
      event = new EscrowEvent.WrittenOff(device, amount);
    } else if (command instanceof Release) {
      event = new EscrowEvent.Released(device, amount, Escrow.node(""));
    } else {
      return command instanceof Acquire || isReturn(command) ? Effect.none() : notForDevices();
    }
    long share = Math.max(0, state.share(device));
    if (local.isNew() && state.closed() && command instanceof Take) {
      return closed();
    } else if (local.isNew() && amount > share) {
      return refuse(
          state.added() > 0 && amount > state.available() ? Escrow.SOLD_OUT : Escrow.HELD_ELSEWHERE,
          ("this device holds " + share + " units, not " + amount)
              + "; acquire more while it is online");
    }
    return Effect.persist(event);
  }

  private static boolean isReturn(EscrowCommand command) {
    return command instanceof Return || command instanceof ReturnSale;
  }

  private static Effect<EscrowEvent> notForDevices() {
    return Effect.refuse(
        "a device can acquire, take, return, write off and release; add stock at a node");
  }

  private static Effect<EscrowEvent> closed() {
    return refuse(Escrow.CLOSED, "this escrow is closed; reopen it, or write its units off");
  }

  private Effect<EscrowEvent> sell(EscrowEvent event) {
    return state.closed() ? closed() : spend(event);
  }

  private Effect<EscrowEvent> spend(EscrowEvent event) {
    long amount = valid(HolderCommand.unitsOf(at.command()));
    if (own.canSell(amount) || isTooNew(event)) {
      return persist(event);
    } else if (state.added() == 0) {
      return refuse(Escrow.SOLD_OUT, "no stock was ever added to this escrow; check its id");
    }
    String left = Math.max(0, state.available()) + " units are left";
    return amount > state.available()
        ? refuse(Escrow.SOLD_OUT, left + ", not " + amount)
        : refuse(
            Escrow.HELD_ELSEWHERE,
            (left + ", but this node cannot get " + amount + " of them now; devices, unreachable")
                + " nodes or undecided batches hold them, or their addition is not final. Retry later");
  }

  private Effect<EscrowEvent> settle(Settle command) {
    Bookkeeping.Hold hold = state.bookkeeping().holds().get(command.hold());
    if (hold == null) {
      return Effect.none();
    }
    return Effect.persist(
        command.isSold()
            ? new EscrowEvent.Taken(hold.node(), hold.units(), command.hold())
            : new EscrowEvent.Freed(hold.node(), hold.units(), command.hold()));
  }

  private Effect<EscrowEvent> add(long amount) {
    Bookkeeping.Receiver receiver = state.bookkeeping().receiver();
    if (at.isKeyed() && receiver != null && !at.members().holders().contains(receiver.node())) {
      return refuse(
          Escrow.UNKNOWN_HOME,
          ("the units would go to " + receiver.node() + ", which is no longer a member;")
              + " reclaim its share, or name another home in the command");
    }
    return persist(new EscrowEvent.Added(node, amount, at.isKeyed() && !own.getsAllAdditions()));
  }

  private Effect<EscrowEvent> atHome(@Nullable String home, EscrowEvent event) {
    return home == null || at.members().holders().contains(home)
        ? persist(event)
        : refuse(
            Escrow.UNKNOWN_HOME,
            ("'" + home + "' is not a member of the cluster; use one of ")
                + new TreeSet<>(at.members().holders()));
  }

  /** Whether a return counts depends on the order of events, so its units are provisional. */
  private Effect<EscrowEvent> takeBack(EscrowCommand command, String by) {
    if (command instanceof WriteOffSale it) {
      return ifSold(
          it.amount(),
          it.sale(),
          new EscrowEvent.Unsold(by, it.amount(), name("sale", it.sale()), null));
    } else if (command instanceof TransferSale it) {
      return ifSold(
          it.amount(),
          it.sale(),
          new EscrowEvent.Unsold(by, it.amount(), name("sale", it.sale()), destination(it.to())));
    }
    String sale = command instanceof ReturnSale it ? name("sale", it.sale()) : null;
    long amount = command instanceof ReturnSale it ? it.amount() : ((Return) command).amount();
    return ifSold(
        amount,
        sale,
        sale == null && hasOutdatedMember()
            ? new EscrowEvent.Returned(by, amount, at.isKeyed() && Escrow.isNode(by))
            : new EscrowEvent.Returned(node, amount, true, by, sale));
  }

  private String destination(String to) {
    if (name("to", to).equals(id) || Escrow.isHolder(to)) {
      throw new IllegalArgumentException(
          "'to' must be the id of another escrow, but is '"
              + to
              + "'; to move units to a node, use setHome");
    }
    return to;
  }

  private Effect<EscrowEvent> ifSold(long amount, @Nullable String sale, EscrowEvent event) {
    if (sale != null && state.bookkeeping().returns().contains(Ledger.hashOf(sale))) {
      return refuse(
          Escrow.ALREADY_RETURNED,
          "the sale '" + sale + "' has been returned; give a further part of it another name");
    } else if (valid(amount) > state.sold()) {
      return Effect.refuse(
          Escrow.NOT_SOLD,
          ("cannot return " + amount + " units, because this node knows of " + state.sold())
              + " that are sold; use add for new stock");
    }
    return persist(event);
  }

  /** An extended state shows that some node has found all members upgraded. */
  private boolean hasOutdatedMember() {
    return at.members().outdated() != null && !state.isExtended();
  }

  private boolean isTooNew(EscrowEvent event) {
    return hasOutdatedMember() && !EscrowEvents.isOfFirstVersion(event);
  }

  private Effect<EscrowEvent> persist(EscrowEvent event) {
    return isTooNew(event)
        ? refuse(
            Escrow.NOT_UPGRADED,
            ("this command needs 0.8.0 on all members, but " + at.members().outdated())
                + " runs an older version or has not been reached yet; upgrade, start or retire it")
        : Effect.persist(event);
  }

  private static Effect<EscrowEvent> persistIfAny(@Nullable EscrowEvent event) {
    return event == null ? Effect.none() : Effect.persist(event);
  }

  private static Effect<EscrowEvent> refuse(String code, String reason) {
    return Effect.refuse(code, code + ": " + reason);
  }

  private static String name(String field, @Nullable String name) {
    int length = name == null ? 0 : name.length();
    if (length < 1 || length > MAX_NAME) {
      throw new IllegalArgumentException(
          "'" + field + "' must have 1 to " + MAX_NAME + " characters, but has " + length);
    }
    return Objects.requireNonNull(name);
  }

  private static long valid(long amount) {
    if (amount < 1 || amount > Escrow.MAX_AMOUNT) {
      throw new IllegalArgumentException(
          "an amount must be from 1 to " + Escrow.MAX_AMOUNT + ", but was " + amount);
    }
    return amount;
  }

  private static long within(long total, long amount) {
    if (total + valid(amount) > MAX_TOTAL) {
      throw new IllegalArgumentException(
          "an escrow counts at most " + MAX_TOTAL + " units; continue with another id");
    }
    return amount;
  }
}
