package dev.converge.node.linearizable;

import dev.converge.engine.testkit.Linearizability.Step;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.EventApplied;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.EventSourcedBehavior;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.SignalHandler;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.actor.typed.ActorRef;

/** An account for one writer, whose commands write two events that fit only the state they saw. */
final class Account extends EventSourcedBehavior<Account.Add, Account.Event, Account.State> {
  /** The names of the commands whose side effects have run, on any node. */
  static final Queue<String> EFFECTS = new ConcurrentLinkedQueue<>();

  /** The events that an actor has been told of. */
  static final Queue<String> SIGNALS = new ConcurrentLinkedQueue<>();

  /** Adds an amount unless that overdraws the account; 0 only reads it. */
  record Add(String name, int amount, ActorRef<State> replyTo) {}

  /** The first of a command's two events has its amount. */
  record Event(String name, int amount, int after) {}

  record State(int balance, int events) {
    static final State EMPTY = new State(0, 0);

    Step<State, State> add(int amount) {
      State next = refuses(amount) ? this : new State(balance + amount, events + 2);
      return new Step<>(next, next);
    }

    boolean refuses(int amount) {
      return amount == 0 || balance + amount < 0;
    }
  }

  private final boolean hasActor;

  Account(PersistenceId id, boolean hasActor) {
    super(id);
    this.hasActor = hasActor;
  }

  @Override
  public State emptyState() {
    return State.EMPTY;
  }

  @Override
  protected CommandHandler<Add, Event, State> commandHandler() {
    return (state, add) ->
        state.refuses(add.amount())
            ? Effect().reply(add.replyTo(), state)
            : Effect()
                .persist(
                    List.of(
                        new Event(add.name(), add.amount(), state.events()),
                        new Event(add.name(), 0, state.events() + 1)))
                .thenRun(() -> EFFECTS.add(add.name()))
                .thenReply(add.replyTo(), after -> after);
  }

  @Override
  protected EventHandler<State, Event> eventHandler() {
    return (state, event, context) -> {
      if (event.after() != state.events()) {
        throw new IllegalStateException(event + " does not follow " + state);
      }
      return new State(state.balance() + event.amount(), state.events() + 1);
    };
  }

  @Override
  protected SignalHandler<State> signalHandler() {
    return hasActor
        ? newSignalHandlerBuilder()
            .onSignal(EventApplied.class, (state, it) -> SIGNALS.add(it.event().toString()))
            .build()
        : super.signalHandler();
  }
}
