package dev.converge.escrow;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.escrow.Distribution;
import dev.converge.entity.internal.escrow.HolderCommand.AtNode;
import dev.converge.entity.internal.escrow.HolderCommand.Distribute;
import dev.converge.entity.internal.escrow.HolderCommand.OnDevice;
import dev.converge.entity.internal.types.AuthorOnNode;
import dev.converge.entity.internal.types.BuiltInEntity;
import dev.converge.escrow.EscrowCommand.Acquire;
import dev.converge.escrow.EscrowCommand.Add;
import dev.converge.escrow.EscrowCommand.Reclaim;
import dev.converge.escrow.EscrowCommand.Release;
import dev.converge.escrow.EscrowCommand.Return;
import dev.converge.escrow.EscrowCommand.Take;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.regex.Pattern;

/**
 * {@code escrow}: a quantity that is divided into shares, after O'Neil (1986) and Balegas et al.
 * (2015). Each node and each enrolled device spends only its own share, so a sale is certain as
 * soon as it is accepted, even in a network partition or offline.
 *
 * <pre>{@code
 * var tea = node.entities().get(Escrow.TYPE, "tea");
 * tea.run(new EscrowCommand.Add(100)).thenCompose(added -> tea.run(new EscrowCommand.Take(2)));
 * }</pre>
 */
public final class Escrow extends ReplicatedEntity<EscrowCommand, EscrowEvent, EscrowState>
    implements BuiltInEntity {
  /** The greatest amount of a command. */
  public static final long MAX_AMOUNT = 1_000_000_000_000L;

  /** The code of the refusal of an amount that is greater than all that is left. */
  public static final String SOLD_OUT = "sold-out";

  /** The code of the refusal of an amount that is left, but that this holder cannot get now. */
  public static final String HELD_ELSEWHERE = "held-elsewhere";

  /** The code of the refusal to return more than is sold. */
  public static final String NOT_SOLD = "not-sold";

  /** The type, for {@code Entities.get} and batches. */
  public static final EntityType<EscrowCommand, EscrowEvent, EscrowState> TYPE =
      EntityType.<EscrowCommand, EscrowEvent, EscrowState>of(
              "escrow", EscrowEvent.class, id -> new Escrow())
          .withStates(new EscrowStates())
          .withDeleteEventsOnSnapshot();

  /** Far enough below 2^53 that concurrent commands leave all numbers exact in JavaScript. */
  private static final long MAX_TOTAL = 1_000 * MAX_AMOUNT;

  private static final String NODE = "node:";
  private static final Pattern HOLDER = Pattern.compile("(node|device):[A-Za-z0-9._-]{1,64}");

  private Escrow() {}

  /** Returns the name of a node or a region as a holder. */
  public static String node(String name) {
    return NODE + name;
  }

  /** Returns the name of a device as a holder. */
  public static String device(String name) {
    return "device:" + name;
  }

  /** Returns whether a string has the format of a holder. */
  @InternalApi
  public static boolean isHolder(String name) {
    return HOLDER.matcher(name).matches();
  }

  static boolean isNode(String holder) {
    return holder.startsWith(NODE);
  }

  /** Returns whether a type is this one, and not a custom one of its name. */
  @InternalApi
  public static boolean is(EntityType<?, ?, ?> type) {
    return type.events() == TYPE.events();
  }

  @Override
  public EscrowState emptyState() {
    return EscrowState.EMPTY;
  }

  @Override
  public Effect<EscrowEvent> onCommand(EscrowState state, EscrowCommand command) {
    return command instanceof OnDevice local
        ? preview(state, local)
        : Effect.refuse(
            "an escrow's command needs a holder; send it to a node, or use ClusterTestKit");
  }

  @Override
  public Effect<EscrowEvent> onCommand(
      EscrowState state, EscrowCommand command, CommandAuthor<EscrowState> author) {
    if (!(command instanceof AtNode at && author instanceof AuthorOnNode here)) {
      return onCommand(state, command);
    }
    Distribution own =
        Distribution.of(state, here.version(), at.node(), at.replica(), at.finalTime());
    String device = at.device();
    return device == null ? ofNode(own, at) : ofDevice(own, at, device);
  }

  private static Effect<EscrowEvent> ofNode(Distribution own, AtNode at) {
    EscrowState state = own.state();
    String node = at.node();
    EscrowCommand command = at.command();
    if (command instanceof Take take) {
      return spend(own, take.amount(), new EscrowEvent.Taken(node, take.amount()));
    } else if (command instanceof Add add) {
      return Effect.persist(
          new EscrowEvent.Added(node, within(state.added(), add.amount()), at.isKeyed()));
    } else if (command instanceof Return it) {
      return giveBack(state, node, it.amount(), at.isKeyed());
    } else if (command instanceof Reclaim it) {
      return state.share(it.holder()) > 0
          ? Effect.persist(new EscrowEvent.Reclaimed(it.holder(), node))
          : Effect.none();
    } else if (command instanceof Distribute request) {
      EscrowEvent event = own.decide(request);
      return event == null ? Effect.none() : Effect.persist(event);
    }
    return Effect.refuse(
        "only an enrolled device can acquire or release a share; shares of nodes move by themselves");
  }

  /**
   * Every execution of a device's request credits that device alike, so that is not provisional.
   */
  private static Effect<EscrowEvent> ofDevice(Distribution own, AtNode at, String device) {
    EscrowState state = own.state();
    EscrowCommand command = at.command();
    if (command instanceof Take take) {
      // The device has acknowledged this sale, so it is recorded even if the share is gone.
      return Effect.persist(new EscrowEvent.Taken(device, within(state.sold(), take.amount())));
    } else if (command instanceof Acquire it) {
      return spend(own, it.amount(), new EscrowEvent.Acquired(device, it.amount(), at.node()));
    } else if (command instanceof Release it) {
      return Effect.persist(new EscrowEvent.Released(device, valid(it.amount()), at.node()));
    } else if (command instanceof Return it) {
      return giveBack(state, device, it.amount(), false);
    }
    return notForDevices();
  }

  /**
   * A node may still refuse to increase the share, so only decreases show before it has replied.
   */
  private static Effect<EscrowEvent> preview(EscrowState state, OnDevice local) {
    String device = local.device();
    EscrowCommand command = local.command();
    if (command instanceof Acquire || command instanceof Return) {
      return Effect.none();
    } else if (!(command instanceof Take || command instanceof Release)) {
      return notForDevices();
    }
    long amount = command instanceof Take take ? take.amount() : ((Release) command).amount();
    long share = Math.max(0, state.share(device));
    if (local.isNew() && amount > share) {
      return lacking(
          state.added() > 0 && amount > state.available() ? SOLD_OUT : HELD_ELSEWHERE,
          ("this device holds " + share + " units, not " + amount)
              + "; acquire more while it is online");
    }
    return Effect.persist(
        command instanceof Take
            ? new EscrowEvent.Taken(device, amount)
            : new EscrowEvent.Released(device, amount, NODE));
  }

  private static Effect<EscrowEvent> notForDevices() {
    return Effect.refuse("a device can acquire, take, return and release; add stock at a node");
  }

  private static Effect<EscrowEvent> spend(Distribution own, long amount, EscrowEvent event) {
    if (own.canSell(valid(amount))) {
      return Effect.persist(event);
    }
    EscrowState state = own.state();
    if (state.added() == 0) {
      return lacking(SOLD_OUT, "no stock was ever added to this escrow; check its id");
    }
    String left = Math.max(0, state.available()) + " units are left";
    return amount > state.available()
        ? lacking(SOLD_OUT, left + ", not " + amount)
        : lacking(
            HELD_ELSEWHERE,
            (left + ", but this node cannot get " + amount + " of them now; devices or")
                + " unreachable nodes hold them, or their addition is not final. Retry later");
  }

  private static Effect<EscrowEvent> lacking(String code, String reason) {
    return Effect.refuse(code, code + ": " + reason);
  }

  private static Effect<EscrowEvent> giveBack(
      EscrowState state, String holder, long amount, boolean isProvisional) {
    return valid(amount) > state.sold()
        ? Effect.refuse(
            NOT_SOLD,
            ("cannot return " + amount + " units, because this node knows of " + state.sold())
                + " that are sold; use add for new stock")
        : Effect.persist(new EscrowEvent.Returned(holder, amount, isProvisional));
  }

  private static long valid(long amount) {
    if (amount < 1 || amount > MAX_AMOUNT) {
      throw new IllegalArgumentException(
          "an amount must be from 1 to " + MAX_AMOUNT + ", but was " + amount);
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

  @Override
  public EscrowState onEvent(EscrowState state, EscrowEvent event, EventContext context) {
    return Ledger.after(state, event, context.replica().name(), context.time().packed());
  }

  @Override
  public boolean usesContext() {
    return false;
  }

  @Override
  public boolean mayReplyFromHandler() {
    return false;
  }
}
