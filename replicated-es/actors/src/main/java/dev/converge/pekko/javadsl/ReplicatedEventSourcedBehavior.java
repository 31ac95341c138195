package dev.converge.pekko.javadsl;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.entity.command.SideEffects;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ReplicatedEntity} that is written like Pekko's class of the same name: with handler
 * builders, commands that have a {@code replyTo}, and side effects. {@link ReplicatedEventSourcing}
 * defines its type and addresses it as an actor.
 *
 * <p>All replicas apply the events in one order, so the event handler need not commute. Override
 * {@link #conflicts} to resolve concurrent events.
 *
 * <p>An {@code ActorRef} in a command is not part of its JSON. For commands from HTTP clients,
 * devices and timers, it is {@link ReplicatedEventSourcing#noReply}.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public abstract class ReplicatedEventSourcedBehavior<C, E, S> extends ReplicatedEntity<C, E, S> {
  private final PersistenceId persistenceId;
  private final EffectFactories<E, S> effects = new EffectFactories<>();

  // Built on first use, because a subclass's fields are not set during this class's constructor.
  private volatile @Nullable CommandHandler<C, E, S> commands;
  private volatile @Nullable EventHandler<S, E> events;

  private long parked;
  private ReplicationContext replication;

  /** Whether only an instance in an actor may execute the type's commands. */
  private boolean needsActor;

  final Optional<BackoffSupervisorStrategy> onPersistFailure;

  /** Creates an instance. Nodes create many for one entity, so this must have no side effects. */
  protected ReplicatedEventSourcedBehavior(PersistenceId persistenceId) {
    this(new ReplicationContext(persistenceId, null));
  }

  /** Creates an instance whose actor stops if the journal fails. */
  protected ReplicatedEventSourcedBehavior(ReplicationContext replication) {
    this(replication, Optional.empty());
  }

  /** Creates an instance whose actor restarts with the given strategy if the journal fails. */
  protected ReplicatedEventSourcedBehavior(
      ReplicationContext replication, Optional<BackoffSupervisorStrategy> onPersistFailure) {
    this.persistenceId = replication.persistenceId();
    this.replication = replication;
    this.onPersistFailure = onPersistFailure;
  }

  /** Makes this an instance of an {@linkplain ReplicatedEventSourcing#actorType actor type}. */
  final void bind(ReplicationContext context) {
    if (!persistenceId.equals(context.persistenceId())
        && !persistenceId.id().equals(context.entityId())) {
      throw new IllegalArgumentException(
          "the behavior of %s was created with the persistence id %s; pass it replication.persistenceId(), and put all that identifies the entity into its id"
              .formatted(context.persistenceId().id(), persistenceId.id()));
    }
    replication = context;
    needsActor = true;
  }

  /** Returns the replica, and the origin and vector clock of the event that is being applied. */
  protected ReplicationContext getReplicationContext() {
    return replication;
  }

  /** Returns the actor's reactions to signals; see {@link #newSignalHandlerBuilder}. */
  protected SignalHandler<S> signalHandler() {
    return newSignalHandlerBuilder().build();
  }

  /** Returns an empty builder for {@link #signalHandler}. */
  protected final SignalHandlerBuilder<S> newSignalHandlerBuilder() {
    return new SignalHandlerBuilder<>();
  }

  /** Returns the most commands that the actor stashes; 4,096 if empty. Further ones fail. */
  protected Optional<Integer> stashCapacity() {
    return Optional.empty();
  }

  /** Returns whether the type stores snapshots. It is read once, when the type is defined. */
  protected RetentionCriteria retentionCriteria() {
    return RetentionCriteria.disabled();
  }

  /**
   * Returns the tags of an event for {@code eventsByTag}. Must be pure, because queries call it.
   */
  protected Set<String> tagsFor(E event) {
    return Set.of();
  }

  /** Returns the entity's identity. */
  public final PersistenceId persistenceId() {
    return persistenceId;
  }

  /** Returns the command handler; see {@link #newCommandHandlerBuilder}. */
  protected abstract CommandHandler<C, E, S> commandHandler();

  /** Returns the event handler; see {@link #newEventHandlerBuilder}. */
  protected abstract EventHandler<S, E> eventHandler();

  /**
   * Returns {@link CommandAuthor#parkedEventCount} for the current command. Call it only from the
   * command handler: it differs between replicas, so the event handler must not depend on it.
   */
  protected final long parkedEventCount() {
    return parked;
  }

  /** Returns the factories of effects. */
  protected final EffectFactories<E, S> Effect() {
    return effects;
  }

  /** Returns an empty builder for {@link #commandHandler}. */
  protected final CommandHandlerBuilder<C, E, S> newCommandHandlerBuilder() {
    return new CommandHandlerBuilder<>();
  }

  /** Returns an empty builder for {@link #eventHandler}. */
  protected final EventHandlerBuilder<S, E> newEventHandlerBuilder() {
    return new EventHandlerBuilder<>();
  }

  /** Calls the command handler, and omits the side effects. */
  @Override
  public final dev.converge.pekko.Effect<E> onCommand(S state, C command) {
    return handle(state, command, parked).outcome(state);
  }

  @Override
  @SuppressWarnings("unchecked") // the author is for the same state type
  public final dev.converge.pekko.Effect<E> onCommand(S state, C command, CommandAuthor<S> author) {
    if (needsActor && author instanceof SideEffects) {
      return dev.converge.pekko.Effect.refuse(
          "the commands of entity type '%s' run in an actor, so they cannot be part of a batch; send each on its own"
              .formatted(persistenceId.entityTypeHint()));
    }
    EffectBuilder<E, S> effect = handle(state, command, author.parkedEventCount());
    if (!needsActor && effect.has(EffectBuilder.Action.STASH)) {
      throw needsActorType("stash()");
    }
    if (author instanceof SideEffects<?> executed) {
      ((SideEffects<S>) executed).afterCommit(after -> effect.runSideEffects(after, persistenceId));
    }
    return effect.outcome(state);
  }

  final IllegalArgumentException needsActorType(String feature) {
    return new IllegalArgumentException(
        "entity type '%s' uses %s, which needs an actor; define it with ReplicatedEventSourcing.actorType"
            .formatted(persistenceId.entityTypeHint(), feature));
  }

  final EffectBuilder<E, S> handle(S state, C command, long parkedEvents) {
    parked = parkedEvents;
    CommandHandler<C, E, S> handler = commands;
    if (handler == null) {
      handler = commandHandler();
      commands = handler;
    }
    Effect<E, S> effect =
        Objects.requireNonNull(
            handler.apply(state, command),
            "the command handler has returned null; return Effect().none() instead");
    return effect instanceof ReplyEffect<E, S> reply ? reply.steps : (EffectBuilder<E, S>) effect;
  }

  @Override
  public final S onEvent(S state, E event, EventContext context) {
    if (events == null) {
      events = eventHandler();
    }
    EventHandler<S, E> handler = events;
    return ScopedValue.where(ReplicationContext.EVENT, context)
        .call(() -> handler.apply(state, event, context));
  }
}
