package dev.converge.pekko.javadsl;

import dev.converge.engine.fold.EventContext;
import dev.converge.pekko.CommandAuthor;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.entity.command.SideEffects;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ReplicatedEntity} that is written like Pekko's class of the same name: with handler
 * builders, commands that have a {@code replyTo}, and side effects. {@link ReplicatedEventSourcing}
 * defines its type and addresses it as an actor.
 *
 * <p>All replicas apply the events in one order, so the event handler need not commute. States must
 * not be null. Override {@link #conflicts} to resolve concurrent events.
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

  /** Creates an instance. Nodes create many for one entity, so this must have no side effects. */
  protected ReplicatedEventSourcedBehavior(PersistenceId persistenceId) {
    this.persistenceId = persistenceId;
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
    return handle(state, command).outcome(state);
  }

  @Override
  @SuppressWarnings("unchecked") // the author is for the same state type
  public final dev.converge.pekko.Effect<E> onCommand(S state, C command, CommandAuthor<S> author) {
    parked = author.parkedEventCount();
    EffectBuilder<E, S> effect = handle(state, command);
    if (author instanceof SideEffects<?> executed) {
      ((SideEffects<S>) executed).afterCommit(after -> effect.runSideEffects(after, persistenceId));
    }
    return effect.outcome(state);
  }

  private EffectBuilder<E, S> handle(S state, C command) {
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
    EventHandler<S, E> handler = events;
    if (handler == null) {
      handler = eventHandler();
      events = handler;
    }
    return handler.apply(state, event, context);
  }
}
