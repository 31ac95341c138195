package dev.converge.pekko.javadsl;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.Folded;
import dev.converge.replica.threads.ScalaStages;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;
import org.apache.pekko.actor.PoisonPill;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Runs the actor of an {@linkplain ReplicatedEventSourcing#actorType actor type} without a node,
 * one command at a time, like Pekko's class of this name. Events and snapshots pass through the
 * type's codecs. For concurrent events, use {@link dev.converge.pekko.EntityTestKit}. Not
 * thread-safe.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
@SuppressWarnings("unchecked") // as in Pekko, the caller names the classes
public final class EventSourcedBehaviorTestKit<C, E, S> {
  private static final String TIMEOUT = "pekko.actor.testkit.typed.default-timeout";

  private final ActorSystem<?> system;
  private final Behavior<C> behavior;
  private final Duration timeout;
  private Run run;

  private record Run(ActorRef<Object> actor, TestJournal journal) {}

  private EventSourcedBehaviorTestKit(ActorSystem<?> system, Behavior<C> behavior) {
    Config config = system.settings().config();
    this.system = system;
    this.behavior = behavior;
    this.timeout = config.hasPath(TIMEOUT) ? config.getDuration(TIMEOUT) : Duration.ofSeconds(5);
    this.run = start(List.of());
  }

  /** Returns the settings that the kit's actor system needs, which are none. */
  public static Config config() {
    return ConfigFactory.empty();
  }

  /**
   * Starts a behavior that contains one from {@code ReplicatedEventSourcing.behavior(type, id)}.
   */
  public static <C, E, S> EventSourcedBehaviorTestKit<C, E, S> create(
      ActorSystem<?> system, Behavior<C> behavior) {
    return new EventSourcedBehaviorTestKit<>(system, behavior);
  }

  private Run start(List<Folded<Object>> events) {
    var starter = new TestJournal.Starter(events, new CompletableFuture<>());
    Behavior<C> prepared =
        Behaviors.setup(context -> {
          TestJournal.STARTING.put(context.getSelf(), starter);
          return behavior;
        });
    ActorRef<C> actor = system.systemActorOf(prepared, ActorType.actorName("test"), Props.empty());
    try {
      return new Run(
          actor.unsafeUpcast(),
          await(starter.opened(), "the behavior did not start the actor of an actorType"));
    } finally {
      TestJournal.STARTING.remove(actor);
    }
  }

  private <T> T await(CompletableFuture<T> result, String failure) {
    try {
      return result.copy().orTimeout(timeout.toMillis(), TimeUnit.MILLISECONDS).join();
    } catch (CompletionException e) {
      if (!(e.getCause() instanceof TimeoutException)) {
        throw new AssertionError(failure + ": " + e.getCause(), e.getCause());
      }
      throw new AssertionError(failure + " within " + timeout.toMillis() + " ms", e.getCause());
    }
  }

  /** Returns the state, after the actor has handled its present messages. */
  public S getState() {
    var barrier = new TestJournal.Barrier(new CompletableFuture<>());
    run.actor.tell(barrier);
    var unused =
        await(
            CompletableFuture.anyOf(barrier.reached(), run.journal.stopped),
            "the actor did not finish its commands");
    return (S) run.journal.state();
  }

  /**
   * Runs a command with its side effects.
   *
   * @throws AssertionError if the actor has stopped before, or fails and is not supervised
   */
  public CommandResult<C, E, S> runCommand(C command) {
    return run(command, CompletableFuture.allOf());
  }

  private CommandResult<C, E, S> run(C command, CompletableFuture<?> reply) {
    S unused = getState();
    if (run.journal.stopped.isDone()) {
      throw new AssertionError("the actor has stopped; see its log, or call restart()");
    }
    int before = run.journal.size();
    run.actor.tell(command);
    unused = getState();
    // A reply may follow a message of the actor to itself. A stashed one needs another command.
    if (!reply.isDone() && !run.journal.hasStashed()) {
      CompletableFuture.anyOf(reply, run.journal.stopped)
          .exceptionally(_ -> false)
          .completeOnTimeout(false, timeout.toMillis(), TimeUnit.MILLISECONDS)
          .join();
    }
    S state = getState();
    if (run.journal.stopped.isDone() && run.journal.lastFailure != null) {
      throw new AssertionError("the actor failed on " + command, run.journal.lastFailure);
    }
    return new CommandResult<>(
        command,
        run.journal.eventsFrom(before).stream().map(it -> (E) it.event().payload()).toList(),
        state);
  }

  /** Runs a command that is created from its {@code replyTo}, and waits for its reply, if any. */
  public <R> CommandResultWithReply<C, E, S, R> runCommand(Function<ActorRef<R>, C> command) {
    CompletableFuture<ActorRef<R>> replyTo = new CompletableFuture<>();
    CompletableFuture<R> reply =
        ScalaStages.plain(
            AskPattern.<Boolean, R>ask(
                system.ignoreRef(),
                replyTo::complete,
                timeout.multipliedBy(2),
                system.scheduler()));
    return new CommandResultWithReply<>(run(command.apply(replyTo.join()), reply), reply);
  }

  /** Stops the actor, and starts a new one from the events. */
  public RestartResult<S> restart() {
    stop();
    run = start(run.journal.eventsFrom(0));
    return new RestartResult<>(getState());
  }

  /** Stops the actor, and starts a new one without events. */
  public void clear() {
    stop();
    run = start(List.of());
  }

  /** Stops the actor, and starts a new one that has only these events. */
  @SafeVarargs
  @SuppressWarnings("varargs")
  public final void initialize(E... events) {
    stop();
    run = start(run.journal.stored(Arrays.asList(events), VersionVector.empty()));
  }

  private void stop() {
    Adapter.toClassic(run.actor)
        .tell(PoisonPill.getInstance(), system.classicSystem().deadLetters());
    var unused = await(run.journal.stopped, "the actor did not stop");
  }

  private static <T> T ofType(Object value, Class<T> type) {
    if (!type.isInstance(value)) {
      throw new AssertionError("expected a " + type.getName() + ", but was " + value);
    }
    return type.cast(value);
  }

  /** The state that a restart has recovered. */
  public record RestartResult<S>(S state) {}

  /**
   * The events of a command, and the state after them. Accessors throw an {@code AssertionError}
   * for what is missing.
   */
  public static class CommandResult<C, E, S> {
    private final C command;
    private final List<E> events;
    private final S state;

    private CommandResult(C command, List<E> events, S state) {
      this.command = command;
      this.events = events;
      this.state = state;
    }

    public C command() {
      return command;
    }

    public List<E> events() {
      return events;
    }

    public boolean hasNoEvents() {
      return events.isEmpty();
    }

    /** Returns the first event. */
    public E event() {
      if (events.isEmpty()) {
        throw new AssertionError(command + " has persisted no event");
      }
      return events.get(0);
    }

    public <X extends E> X eventOfType(Class<X> type) {
      return ofType(event(), type);
    }

    public S state() {
      return state;
    }

    public <X extends S> X stateOfType(Class<X> type) {
      return ofType(state, type);
    }
  }

  /** The result of a command that has a {@code replyTo}. */
  public static final class CommandResultWithReply<C, E, S, R> extends CommandResult<C, E, S> {
    private final CompletableFuture<R> reply;

    private CommandResultWithReply(CommandResult<C, E, S> result, CompletableFuture<R> reply) {
      super(result.command(), result.events(), result.state());
      this.reply = reply;
    }

    /** Waits for the reply. */
    public R reply() {
      try {
        return reply.join();
      } catch (CompletionException e) {
        throw new AssertionError(command() + " got no reply", e.getCause());
      }
    }

    public <X extends R> X replyOfType(Class<X> type) {
      return ofType(reply(), type);
    }

    /** Returns whether no reply has been sent so far. */
    public boolean hasNoReply() {
      return !reply.isDone() || reply.isCompletedExceptionally();
    }
  }
}
