package dev.converge.escrow;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.fold.EventContext;
import dev.converge.entity.internal.escrow.Distribution;
import dev.converge.entity.internal.escrow.HolderCommand.AtNode;
import dev.converge.entity.internal.escrow.HolderCommand.OnDevice;
import dev.converge.entity.internal.types.AuthorOnNode;
import dev.converge.entity.internal.types.BuiltInEntity;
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

  /** The code of the refusal to return a sale for the second time. */
  public static final String ALREADY_RETURNED = "already-returned";

  /** The code of the refusal to sell, acquire or transfer units of a closed escrow. */
  public static final String CLOSED = "closed";

  /** The code of the refusal of a command that concerns a home which is not a member. */
  public static final String UNKNOWN_HOME = "unknown-home";

  /** The code of the refusal of a command that 0.7.0 lacks, while a member may still run that. */
  public static final String NOT_UPGRADED = "not-upgraded";

  /** How many names of returned sales an escrow remembers. */
  public static final int REMEMBERED_RETURNS = 1_000;

  /** The type, for {@code Entities.get} and batches. */
  public static final EntityType<EscrowCommand, EscrowEvent, EscrowState> TYPE =
      new EntityType<EscrowCommand, EscrowEvent, EscrowState>(
              "escrow", new EscrowEvents(), Escrow::new)
          .withStates(new EscrowStates())
          .withDeleteEventsOnSnapshot();

  private static final String NODE = "node:";
  private static final Pattern HOLDER = Pattern.compile("(node|device):[A-Za-z0-9._-]{1,64}");

  private final String id;

  private Escrow(String id) {
    this.id = id;
  }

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
        ? Decisions.preview(state, local)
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
    return new Decisions(id, own, at).decide();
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
