package depot;

import dev.converge.node.entity.DerivedType;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.EventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import java.util.List;

/** An actor type whose commands have several events, and whose handler throws for an overdraft. */
public final class Wallet extends EventSourcedBehavior<Wallet.Command, Wallet.Event, Wallet.State> {
  public static final EntityType<Command, Event, State> TYPE =
      ReplicatedEventSourcing.actorType("wallet", Wallet::new).withStates().concurrentWriters();

  public sealed interface Command {}

  public record Deposit(long amount) implements Command {}

  /** Debits first. */
  public record Save(long amount) implements Command {}

  /** Debits last. */
  public record Sweep(long amount) implements Command {}

  public sealed interface Event {}

  public record Deposited(long amount) implements Event {}

  public record Debited(long amount) implements Event {}

  public record Saved(long amount) implements Event {}

  public record State(long current, long savings) {}

  /** The plugin. */
  public static final class Type extends DerivedType<Command, Event, State> {
    public Type() {
      super(TYPE);
    }
  }

  private Wallet(ReplicationContext context) {
    super(context.persistenceId());
  }

  @Override
  public State emptyState() {
    return new State(0, 0);
  }

  @Override
  public CommandHandler<Command, Event, State> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Deposit.class, it -> Effect().persist(new Deposited(it.amount())))
        .onCommand(
            Save.class,
            it -> Effect().persist(List.of(new Debited(it.amount()), new Saved(it.amount()))))
        .onCommand(
            Sweep.class,
            it -> Effect().persist(List.of(new Saved(it.amount()), new Debited(it.amount()))))
        .build();
  }

  @Override
  public EventHandler<State, Event> eventHandler() {
    return EventHandler.of(Wallet::apply);
  }

  private static State apply(State wallet, Event event) {
    if (event instanceof Deposited it) {
      return new State(wallet.current() + it.amount(), wallet.savings());
    }
    if (event instanceof Saved it) {
      return new State(wallet.current(), wallet.savings() + it.amount());
    }
    long rest = wallet.current() - ((Debited) event).amount();
    if (rest < 0) {
      throw new IllegalStateException("overdrawn");
    }
    return new State(rest, wallet.savings());
  }
}
