package dev.converge.examples.ported;

import dev.converge.examples.ported.Script.Command;
import dev.converge.examples.ported.Script.Do;
import dev.converge.examples.ported.Script.Ping;
import java.time.Duration;
import java.util.Collections;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;
import org.apache.pekko.persistence.typed.PersistenceId;
import org.apache.pekko.persistence.typed.RecoveryCompleted;
import org.apache.pekko.persistence.typed.javadsl.CommandHandler;
import org.apache.pekko.persistence.typed.javadsl.Effect;
import org.apache.pekko.persistence.typed.javadsl.EffectBuilder;
import org.apache.pekko.persistence.typed.javadsl.EventHandler;
import org.apache.pekko.persistence.typed.javadsl.EventSourcedBehavior;
import org.apache.pekko.persistence.typed.javadsl.SignalHandler;

/** An entity that does what the commands of a {@link Script} say, and records it. */
public final class Scripted extends EventSourcedBehavior<Command, Scripted.Done, Integer> {
  public static final String TYPE = "Scripted";

  record Done(int id) {}

  private final ActorContext<Command> context;
  private final TimerScheduler<Command> timers;
  private int handled;
  private boolean isOpen;

  static Behavior<Command> create(String id) {
    return Behaviors.setup(context ->
        Behaviors.withTimers(timers -> new Scripted(context, timers, PersistenceId.of(TYPE, id))));
  }

  private Scripted(
      ActorContext<Command> context, TimerScheduler<Command> timers, PersistenceId id) {
    super(id);
    this.context = context;
    this.timers = timers;
  }

  private ScriptRun run() {
    return ScriptRun.of(persistenceId().entityId());
  }

  @Override
  public Integer emptyState() {
    return 0;
  }

  @Override
  public CommandHandler<Command, Done, Integer> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Ping.class, ping -> Effect().none().thenRun(() -> ping.reply().run()))
        .onCommand(Do.class, this::handle)
        .build();
  }

  private Effect<Done, Integer> handle(int state, Do command) {
    if (!isOpen && state % 3 == command.stashedAt()) {
      run().record("stashed " + command.id());
      return Effect().stash();
    }
    run()
        .record(
            "%s %s at %s, number %s".formatted(command.action(), command.id(), state, ++handled));
    EffectBuilder<Done, Integer> effect =
        Effect()
            .persist(Collections.nCopies(command.events(), new Done(command.id())))
            .thenRun(after -> run().record("done " + command.id() + " at " + after));
    Do next = command.next();
    int key = command.number() % 2;
    // Timers and receive timeouts have different delays, by which VirtualTime orders them.
    Duration delay = Duration.ofMillis(2L * command.number());
    return switch (command.action()) {
      case NONE -> effect;
      case UNSTASH -> effect.thenUnstashAll();
      case UNHANDLED -> Effect().unhandled().thenRun(() -> run().record("ignored"));
      case TELL_SELF -> effect.thenRun(() -> context.getSelf().tell(next));
      case PIPE ->
          effect.thenRun(
              () -> context.pipeToSelf(run().future(), (value, error) -> piped(next, error)));
      case SINGLE_TIMER -> effect.thenRun(() -> timers.startSingleTimer(key, next, delay));
      case PERIODIC_TIMER ->
          effect.thenRun(() -> timers.startTimerWithFixedDelay(key, next, delay, delay));
      case CANCEL_TIMER -> effect.thenRun(() -> timers.cancel(key));
      case RECEIVE_TIMEOUT ->
          effect.thenRun(() -> context.setReceiveTimeout(delay.plusMillis(1), next));
      case CANCEL_RECEIVE_TIMEOUT -> effect.thenRun(() -> context.cancelReceiveTimeout());
      case OPEN -> effect.thenRun(() -> isOpen = true).thenUnstashAll();
      case BLOCK -> effect.thenRun(() -> run().block());
      case STOP -> effect.thenStop();
      case THROW_AND_RESUME -> throw new ArithmeticException("expected");
      case THROW_IN_HANDLER -> throw new IllegalStateException("expected");
      case THROW_IN_EVENT_HANDLER -> Effect().persist(new Done(-1));
      case THROW_IN_SIDE_EFFECT -> effect.thenRun(() -> fail());
    };
  }

  private Command piped(Do next, Throwable error) {
    run().record("piped " + error);
    return next;
  }

  private static int fail() {
    throw new IllegalStateException("expected");
  }

  @Override
  public EventHandler<Integer, Done> eventHandler() {
    return (state, done) -> after(state, done);
  }

  /** Returns a hash of the events and their order. */
  private static int after(int state, Done done) {
    return done.id() < 0 ? fail() : (31 * state + done.id()) % 1_000_003;
  }

  @Override
  public SignalHandler<Integer> signalHandler() {
    return newSignalHandlerBuilder()
        .onSignal(RecoveryCompleted.instance(), state -> run().recovered(context.getSelf(), state))
        .onSignal(PreRestart.instance(), state -> run().record("restarting at " + state))
        .onSignal(PostStop.instance(), state -> run().record("stopped at " + state))
        .build();
  }
}
