package dev.converge.examples.actors;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Resolvers;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.javadsl.CommandHandler;
import dev.converge.pekko.javadsl.Effect;
import dev.converge.pekko.javadsl.EventHandler;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcedBehavior;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.apache.pekko.Done;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.pattern.StatusReply;

/** An entity that records its side effects. */
final class Meter extends ReplicatedEventSourcedBehavior<Meter.Command, Meter.Event, Meter.State> {
  static final EntityType<Command, Event, State> TYPE =
      ReplicatedEventSourcing.entityType("meter", Meter::new)
          .withStates()
          .timer("alarm", State::alarm, new Ring(ReplicatedEventSourcing.noReply()));

  /** The event handler throws for this amount. */
  static final long UNFOLDABLE = 13;

  static final Map<String, CompletableFuture<Boolean>> GATES = new ConcurrentHashMap<>();
  private static final Map<String, Queue<String>> EFFECTS = new ConcurrentHashMap<>();

  sealed interface Command {}

  record Add(long by, ActorRef<StatusReply<Long>> replyTo) implements Command {}

  record Reset(long to) implements Command {}

  record Read(ActorRef<Long> replyTo) implements Command {}

  record Arm(Instant at) implements Command {}

  record Ring(ActorRef<Done> replyTo) implements Command {}

  /** Blocks the entity until its gate opens. */
  record Pause() implements Command {}

  record Forbidden(ActorRef<Done> replyTo) implements Command {}

  record Unhandled() implements Command {}

  sealed interface Event {}

  record Added(long by) implements Event {}

  record WasReset(long to) implements Event {}

  record Armed(Optional<Instant> at) implements Event {}

  record State(long total, Optional<Instant> alarm) {}

  private Meter(PersistenceId id) {
    super(id);
  }

  static List<String> effectsOf(String id) {
    return List.copyOf(EFFECTS.getOrDefault(id, new ConcurrentLinkedQueue<>()));
  }

  private void note(String effect) {
    EFFECTS
        .computeIfAbsent(persistenceId().entityId(), id -> new ConcurrentLinkedQueue<>())
        .add(effect);
  }

  @Override
  public State emptyState() {
    return new State(0, Optional.empty());
  }

  @Override
  public CommandHandler<Command, Event, State> commandHandler() {
    return newCommandHandlerBuilder()
        .forAnyState()
        .onCommand(Add.class, this::onAdd)
        .onCommand(
            Reset.class,
            reset ->
                Effect()
                    .persist(new WasReset(reset.to()))
                    .thenRun(() -> note("reset " + reset.to())))
        .onCommand(Read.class, (state, read) -> Effect().reply(read.replyTo(), state.total()))
        .onCommand(Arm.class, arm -> Effect().persist(new Armed(Optional.of(arm.at()))))
        .onCommand(
            Ring.class,
            ring -> Effect().persist(new Armed(Optional.empty())).thenRun(() -> note("rang")))
        .onCommand(
            Pause.class,
            () ->
                Effect()
                    .none()
                    .thenRun(() -> note("paused"))
                    .thenRun(() -> GATES.get(persistenceId().entityId()).get()))
        .onCommand(Forbidden.class, () -> Effect().refuse("forbidden"))
        .build();
  }

  private Effect<Event, State> onAdd(Add add) {
    if (add.by() <= 0) {
      return Effect().reply(add.replyTo(), StatusReply.error("not positive"));
    }
    return Effect()
        .persist(new Added(add.by()))
        .thenRun(state -> {
          note("added " + add.by());
          if (add.by() == 99) {
            throw new IOException("a side effect fails on purpose");
          }
        })
        .thenReply(add.replyTo(), state -> StatusReply.success(state.total()));
  }

  @Override
  public EventHandler<State, Event> eventHandler() {
    return newEventHandlerBuilder()
        .forAnyState()
        .onEvent(
            Added.class,
            (state, added, context) -> {
              if (added.by() == UNFOLDABLE) {
                throw new IllegalStateException(context.dot() + " fails on purpose");
              }
              return new State(state.total() + added.by(), state.alarm());
            })
        .onEvent(WasReset.class, (state, reset) -> new State(reset.to(), state.alarm()))
        .onEvent(Armed.class, (state, armed) -> new State(state.total(), armed.at()))
        .build();
  }

  @Override
  public ConflictResolver<State, Event> conflicts() {
    return Resolvers.among(WasReset.class, Resolvers.firstWriterWins(reset -> "total"));
  }
}
