package dev.converge.examples.ported;

import dev.converge.pekko.Effect;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.SupervisorStrategy;
import org.apache.pekko.pattern.StatusReply;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.javadsl.CommandHandlerWithReply;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehaviorWithEnforcedReplies;
import org.apache.pekko.persistence.typed.javadsl.ReplyEffect;
import org.apache.pekko.persistence.typed.javadsl.RetentionCriteria;

/** Enforced replies, a null state and a class for each other state. */
public final class BankAccount
    extends EventSourcedBehaviorWithEnforcedReplies<
        BankAccount.Command, BankAccount.Event, BankAccount.Account> {
  public static final String TYPE = "BankAccount";

  interface Command {
    ActorRef<StatusReply<Account>> replyTo();
  }

  record Open(ActorRef<StatusReply<Account>> replyTo) implements Command {}

  record Book(int amount, ActorRef<StatusReply<Account>> replyTo) implements Command {}

  record Close(ActorRef<StatusReply<Account>> replyTo) implements Command {}

  interface Event {}

  enum Opened implements Event {
    INSTANCE
  }

  record Booked(int amount) implements Event {}

  static final class Settled implements Event {}

  interface Account {}

  record Active(int balance) implements Account {}

  record Closed() implements Account {}

  static Behavior<Command> create(String id) {
    return new BankAccount(PersistenceId.of(TYPE, id));
  }

  private BankAccount(PersistenceId id) {
    super(
        id, SupervisorStrategy.restartWithBackoff(Duration.ofMillis(10), Duration.ofSeconds(1), 0));
  }

  @Override
  public Account emptyState() {
    return null;
  }

  @Override
  public RetentionCriteria retentionCriteria() {
    return RetentionCriteria.snapshotEvery(100, 2);
  }

  @Override
  public CommandHandlerWithReply<Command, Event, Account> commandHandler() {
    var cases = newCommandHandlerWithReplyBuilder();
    cases
        .forNullState()
        .onCommand(Open.class, open -> confirm(open, List.of(Opened.INSTANCE)))
        .onAnyCommand(any -> Effect().reply(any.replyTo(), StatusReply.error("it is null")));
    cases
        .forStateType(Active.class)
        .onCommand(
            Book.class,
            (account, book) ->
                account.balance() + book.amount() < 0
                    ? Effect().reply(book.replyTo(), StatusReply.error("no funds"))
                    : confirm(book, List.of(new Booked(book.amount()))))
        .onCommand(
            Close.class,
            (account, close) ->
                confirm(close, List.of(new Booked(-account.balance()), new Settled())));
    cases
        .forAnyState()
        .onAnyCommand((account, any) ->
            Effect().unhandled().thenReply(any.replyTo(), it -> StatusReply.error("it is " + it)));
    return cases.build();
  }

  private ReplyEffect<Event, Account> confirm(Command command, List<Event> events) {
    return Effect().persist(events).thenReply(command.replyTo(), StatusReply::success);
  }

  @Override
  public EventHandler<Account, Event> eventHandler() {
    var cases = newEventHandlerBuilder();
    cases.forNullState().onEvent(Opened.class, () -> new Active(0));
    cases
        .forStateType(Active.class)
        .onEvent(Booked.class, (account, it) -> new Active(account.balance() + it.amount()));
    cases.forNonNullState().onEvent(Settled.class, () -> new Closed());
    return cases.build();
  }

  public static void run(Stage stage) {
    ActorRef<StatusReply<Account>> out = stage.out();
    List.of(
            new Book(1, out),
            new Open(out),
            new Book(50, out),
            new Book(-70, out),
            new Close(out),
            new Open(out))
        .forEach(stage.spawn(0, site -> create("a1"))::tell);
    stage.receive(6);
  }
}
