package dev.converge.pekko.javadsl;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.UserCodeException;
import dev.converge.engine.internal.fold.UserCode;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.javadsl.EffectBuilder.Action;
import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import dev.converge.replica.entity.ActorLink;
import dev.converge.replica.entity.ActorLink.Request;
import dev.converge.replica.entity.command.WaitingLimit;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.Failures;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Future;
import java.util.function.Function;
import org.apache.pekko.actor.UnhandledMessage;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.DeathPactException;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.Terminated;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.internal.PoisonPill;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Adapter;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.japi.function.Procedure;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The Pekko actor of a {@link ReplicatedEventSourcedBehavior}, from one start to the next. It does
 * one thing at a time: connect to the node, recover, run a command, or deliver signals. It holds no
 * state, but borrows its entity for each command.
 */
final class BehaviorActor extends ExtensibleBehavior<Object> {
  private static final Logger LOG = Loggers.of(ReplicatedEventSourcedBehavior.class);

  private static final long MAX_PAUSE_MILLIS = 1_000;

  /** The number of pauses after which the actor logs that it waits: about ten seconds. */
  private static final int QUIET_PAUSES = 20;

  private final ActorContext<Object> context;
  private final ActorRef<Object> self;
  private final ActorSession session;
  private final Function<ReplicationContext, ActorInstance> factory;

  /** Null until the node has started, because a constructor may ask for its replica. */
  private final @Nullable ActorInstance instance;

  private @Nullable CommandRun command;
  private @Nullable Future<?> loan;
  private boolean isBusy;
  private boolean isRecovered;
  private boolean isStopped;
  private boolean hasJournalFailed;

  /** Lets commands and pages of signals take turns. */
  private boolean hasJustSignalled;

  private int pauses;

  /** A step for one start of the actor; the others ignore it. */
  record Task(BehaviorActor owner, org.apache.pekko.japi.function.Effect step) {}

  /** The exception for the strategy {@code onPersistFailure}. */
  private static final class JournalFailure extends RuntimeException {
    private static final long serialVersionUID = 1L;

    JournalFailure(PersistenceId id, Throwable cause) {
      super(id.id() + ": " + cause.getMessage(), cause);
    }
  }

  private BehaviorActor(
      ActorContext<Object> context,
      ActorSession session,
      Function<ReplicationContext, ActorInstance> factory,
      @Nullable ActorInstance instance) {
    this.context = context;
    this.self = context.getSelf();
    this.session = session;
    this.factory = factory;
    this.instance = instance;
    session.started(self);
  }

  static Behavior<Object> start(
      ActorContext<Object> context,
      ActorSession session,
      Function<ReplicationContext, ActorInstance> factory) {
    return new BehaviorActor(context, session, factory, null);
  }

  @Override
  public Behavior<Object> receive(TypedActorContext<Object> ignored, Object message)
      throws Exception {
    if (message instanceof ActorInbox.Wake wake) {
      session.inbox.arrived(wake);
      admit();
    } else {
      session.add(session.requestFor(message));
    }
    // Any message will do, because a full mailbox drops the task's own.
    for (Task task = session.inbox.nextTask(); task != null; task = session.inbox.nextTask()) {
      try {
        if (task.owner() == this) {
          task.step().apply();
        }
      } catch (Throwable e) {
        session.inbox.wake(); // for a supervisor that resumes
        throw e;
      }
    }
    session.isRunningCommand = command != null;
    Behavior<Object> next = next();
    TrackedTimers timers = session.timers;
    if (timers != null) {
      timers.refresh();
    }
    return next;
  }

  /** Accepts the node's commands. Those that follow a passivation are left to the successor. */
  private void admit() {
    Request request;
    while (!session.isPassivating && (request = session.inbox.nextCommand()) != null) {
      session.add(request);
      if (request.isActivity()) {
        resetReceiveTimeout();
      }
    }
  }

  private void resetReceiveTimeout() {
    var classic = context.classicActorContext();
    if (classic.receiveTimeout().isFinite()) {
      classic.setReceiveTimeout(classic.receiveTimeout());
    }
  }

  @Override
  public Behavior<Object> receiveSignal(TypedActorContext<Object> ignored, Signal signal) {
    switch (signal) {
      case PoisonPill _ -> { // from Cluster Sharding
        session.isPassivating = true;
        return next();
      }
      case Terminated _ -> {
        session.add(signal);
        return next();
      }
      case PreRestart _ -> {
        abandonCommand();
        session.keep(self);
        if (!hasJournalFailed) {
          session.clearStash();
        }
      }
      default -> {}
    }
    try {
      return instance != null && instance.signalNow(signal)
          ? Behaviors.same()
          : Behaviors.unhandled();
    } finally {
      if (signal instanceof PostStop) {
        abandonCommand();
        session.close();
      }
    }
  }

  private void abandonCommand() {
    CommandRun run = command;
    command = null;
    if (run != null) {
      Objects.requireNonNull(loan).cancel(false);
      if (run.hasBegun) {
        session.fail(
            run.request,
            session.unavailable("stopped or restarted during the command, which may be committed"));
      } else {
        session.putBack(run.request);
      }
    }
  }

  /** Begins the next step, unless one is in progress. */
  private Behavior<Object> next() {
    ActorLink link = session.link();
    Duration grace = session.dismissal();
    if (isBusy) {
      return Behaviors.same();
    } else if (isStopped
        || (session.isPassivating && !session.hasWork())
        || (link == null && session.isManaged)) {
      return Behaviors.stopped();
    } else if (link == null) {
      await(EntitiesExtension.get(session.system).entities(), this::attach, this::cannotStart);
    } else if (link.hasPredecessor()) {
      return Behaviors.same();
    } else if (grace != null) {
      return DismissedActor.start(context, session, link, instance, grace);
    } else if (instance == null) {
      return instantiate(link);
    } else {
      instance.replication.link = link;
      begin(link, instance);
    }
    return Behaviors.same();
  }

  private void begin(ActorLink link, ActorInstance user) {
    session.unstashIfOutdated();
    if (!isRecovered) {
      await(link.read(null), read -> recovered(user, read), this::cannotStart);
    } else if (session.followsEvents
        && !session.isPassivating
        && !(hasJustSignalled && session.hasWork())
        && session.hasChanged.getAndSet(false)) {
      hasJustSignalled = true;
      await(link.read(session.seen), read -> signalEvents(user, read), this::cannotSignal);
    } else if (session.hasWork()) {
      hasJustSignalled = false;
      Object work = session.take();
      if (work instanceof Terminated signal) {
        await(
            link.read(null),
            read -> requireHandled(signal, user.signals.handle(stateOf(user, read), signal)),
            error -> {
              if (pausesFor(error)) {
                session.putBack(signal);
              } else {
                requireHandled(signal, user.signalNow(signal));
              }
            });
      } else {
        CommandRun run =
            new CommandRun(
                (Request) work,
                session,
                user,
                task -> session.inbox.add(new Task(this, task::run)));
        var result = link.run(run.request, run);
        command = run;
        session.isRunningCommand = true;
        loan = result;
        await(result, answer -> committed(run, answer), error -> failed(run, error));
      }
    }
  }

  private <T> void await(
      CompletionStage<T> stage, Procedure<T> onSuccess, Procedure<Throwable> onFailure) {
    isBusy = true;
    stage.whenComplete((value, error) ->
        session.inbox.add(
            new Task(
                this,
                () -> {
                  isBusy = false;
                  command = null;
                  loan = null;
                  if (error == null) {
                    onSuccess.apply(value);
                  } else {
                    onFailure.apply(Failures.cause(error));
                  }
                })));
  }

  /** Waits before the next attempt if the entity is only unavailable; returns whether it is. */
  private boolean pausesFor(Throwable error) {
    if (!(error instanceof EntityUnavailableException)) {
      return false;
    }
    if (++pauses == QUIET_PAUSES) {
      LOG.warn(
          "the actor of {} is waiting for its entity: {}", session.id.id(), error.getMessage());
    }
    session.shed(WaitingLimit.DEFAULT, error);
    isBusy = true;
    session.inbox.scheduler.later(
        Duration.ofMillis(Math.min(MAX_PAUSE_MILLIS, 50L * pauses)),
        () -> session.inbox.add(new Task(this, () -> isBusy = false)));
    return true;
  }

  private void attach(Entities entities) {
    try {
      session.attach(entities);
    } catch (RuntimeException e) {
      cannotStart(e);
    }
  }

  private Behavior<Object> instantiate(ActorLink link) {
    ActorInstance user;
    try {
      user = factory.apply(new ReplicationContext(session.id, link));
    } catch (RuntimeException e) {
      stop(e); // as in Pekko, an actor that cannot be created is not restarted
      return Behaviors.stopped();
    }
    session.followsEvents = user.signals.mayHandle(EventApplied.class);
    Behavior<Object> running =
        Behaviors.setup(_ -> new BehaviorActor(context, session, factory, user));
    return user.behavior
        .onPersistFailure
        .<Behavior<Object>>map(
            strategy -> Behaviors.supervise(running).onFailure(JournalFailure.class, strategy))
        .orElse(running);
  }

  private void cannotStart(Throwable error) {
    if (pausesFor(error)) {
      return;
    }
    if (instance != null) {
      isStopped = true; // also if the signal's handler throws
      instance.signalNow(new RecoveryFailed(error));
    }
    journalFailed(error);
  }

  private void journalFailed(Throwable error) {
    if (instance != null && instance.behavior.onPersistFailure.isPresent() && !session.isManaged) {
      hasJournalFailed = true;
      throw new JournalFailure(session.id, error);
    }
    stop(error);
  }

  private void stop(Throwable error) {
    ActorLink last = instance == null ? null : instance.replication.link;
    if (error instanceof EntityUnavailableException && last != null && last.isClosing()) {
      LOG.info("stopping the actor of {}: {}", session.id.id(), error.getMessage());
    } else {
      LOG.error("stopping the actor of {}: {}", session.id.id(), error.getMessage(), error);
    }
    session.shed(0, error);
    isStopped = true;
  }

  private Object stateOf(ActorInstance user, ActorLink.Update read) {
    pauses = 0;
    Object state = session.type.unwrap(read.state());
    user.saw(state);
    return state;
  }

  private void recovered(ActorInstance user, ActorLink.Update read) {
    isRecovered = true;
    if (session.seen == null) {
      session.seen = read.reached();
    }
    session.hasChanged.set(true);
    user.signals.handle(stateOf(user, read), RecoveryCompleted.instance());
  }

  private void signalEvents(ActorInstance user, ActorLink.Update read) {
    Object state = stateOf(user, read);
    boolean hasMore = true;
    try {
      for (Folded<Object> folded : read.events()) {
        ReplicatedEvent<Object> event = folded.event();
        VersionVector known = Objects.requireNonNull(session.seen);
        session.seen = known.with(event.replica(), event.dot().sequence());
        ReplicaId origin = new ReplicaId(event.replica().name());
        // After a suspension, this node writes the events again that only it had.
        boolean isRepeated =
            folded.duplicateOf() != null
                || (event.isRecovered() && origin.equals(user.replication.replicaId()));
        if (!isRepeated && folded.effect().isPresent()) {
          VersionVector clock =
              event.context().vector().with(event.replica(), event.dot().sequence());
          boolean isConcurrent =
              !event.fields().isLinearizable() && !clock.covers(known.meet(read.reached()));
          user.signals.handle(
              state, new EventApplied(folded.effect().get(), origin, isConcurrent, clock));
        }
      }
      session.seen = read.reached();
      hasMore = read.hasMore();
    } finally {
      if (hasMore) {
        session.hasChanged.set(true);
      }
    }
  }

  private void cannotSignal(Throwable error) {
    if (pausesFor(error)) {
      session.hasChanged.set(true);
    } else if (!(error instanceof EntityErasedException)) {
      LOG.warn(
          "the actor of {} gets no signals until its entity is readable: {}",
          session.id.id(),
          error.getMessage());
    }
  }

  private static void requireHandled(Terminated signal, boolean isHandled) {
    if (!isHandled) {
      throw new DeathPactException(signal.ref());
    }
  }

  private void committed(CommandRun run, EntityAnswer<Object> answer) throws Exception {
    pauses = 0;
    // As the responses of Pekko's journal do, so that an actor with a backlog does not time out.
    if (run.request.isActivity() || run.persists()) {
      resetReceiveTimeout();
    }
    if (run.has(Action.UNHANDLED)) {
      var classic = session.system.classicSystem();
      classic
          .eventStream()
          .publish(
              new UnhandledMessage(
                  run.request.command, classic.deadLetters(), Adapter.toClassic(self)));
    }
    run.complete(answer);
    isStopped = run.has(Action.STOP);
  }

  private void failed(CommandRun run, Throwable error) throws Exception {
    if (!run.hasBegun && run.request.isFromMailbox && pausesFor(error)) {
      session.putBack(run.request);
      return;
    }
    Throwable thrown = run.thrown;
    session.fail(
        run.request, thrown == null || thrown instanceof IllegalArgumentException ? error : thrown);
    if (thrown == null && error instanceof UserCodeException) {
      thrown = Objects.requireNonNullElse(error.getCause(), error);
    }
    if (thrown instanceof Exception exception) {
      throw exception;
    } else if (thrown != null) {
      throw UserCode.failure("a handler of " + session.id.id(), thrown);
    } else if (run.persists() && error instanceof EntityUnavailableException) {
      journalFailed(error);
    }
  }
}
