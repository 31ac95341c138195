package dev.converge.examples.bankaccount;

import dev.converge.examples.bankaccount.Account.Balance;
import dev.converge.examples.bankaccount.Account.Command;
import dev.converge.examples.bankaccount.Account.Event;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.EventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import dev.converge.pekko.javadsl.ReplicationContext;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/** An account as it is written for one writer: only its command handler refuses an overdraft. */
public final class Account extends EventSourcedBehavior<Command, Event, Balance> {
  public static final EntityType<Command, Event, Balance> AVAILABLE =
      ReplicatedEventSourcing.actorType("available-account", Account::new).concurrentWriters();

  public static final EntityType<Command, Event, Balance> LINEARIZABLE =
      ReplicatedEventSourcing.actorType("linearizable-account", Account::new).linearizable();

  /** A command, which replies with the new balance. */
  public sealed interface Command {}

  /** A command that is always accepted. */
  public record Deposit(long amount, ActorRef<StatusReply<Balance>> replyTo) implements Command {}

  /** A command that is refused if it exceeds the balance. */
  public record Withdraw(long amount, ActorRef<StatusReply<Balance>> replyTo) implements Command {}

  /** A change of the balance. */
  public sealed interface Event {}

  /** An increase. */
  public record Deposited(long amount) implements Event {}

  /** A decrease. */
  public record Withdrawn(long amount) implements Event {}

  /** The state. */
  public record Balance(long amount) {}

  private Account(ReplicationContext replication) {
    super(replication.persistenceId());
  }

  @Override
  public Balance emptyState() {
    return new Balance(0);
  }

  @Override
  protected CommandHandler<Command, Event, Balance> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Deposit.class, this::deposit)
        .onCommand(Withdraw.class, this::withdraw)
        .build();
  }

  private Effect<Event, Balance> deposit(Deposit deposit) {
    return Effect()
        .persist(new Deposited(deposit.amount()))
        .thenReply(deposit.replyTo(), StatusReply::success);
  }

  private Effect<Event, Balance> withdraw(Balance balance, Withdraw withdraw) {
    if (withdraw.amount() > balance.amount()) {
      return Effect().reply(withdraw.replyTo(), StatusReply.error("insufficient funds"));
    }
    return Effect()
        .persist(new Withdrawn(withdraw.amount()))
        .thenReply(withdraw.replyTo(), StatusReply::success);
  }

  @Override
  protected EventHandler<Balance, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(Deposited.class, (balance, it) -> new Balance(balance.amount() + it.amount()))
        .onEvent(Withdrawn.class, (balance, it) -> new Balance(balance.amount() - it.amount()))
        .build();
  }
}
