package dev.converge.pekko.javadsl;

import org.apache.pekko.actor.typed.BackoffSupervisorStrategy;

/**
 * A behavior whose command handler does not compile if it forgets a reply.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public abstract class EventSourcedBehaviorWithEnforcedReplies<C, E, S>
    extends EventSourcedBehavior<C, E, S> {
  /** Creates an instance whose actor stops if the journal fails. */
  protected EventSourcedBehaviorWithEnforcedReplies(PersistenceId persistenceId) {
    super(persistenceId);
  }

  /** Creates an instance whose actor restarts if the journal fails. */
  protected EventSourcedBehaviorWithEnforcedReplies(
      PersistenceId persistenceId, BackoffSupervisorStrategy onPersistFailure) {
    super(persistenceId, onPersistFailure);
  }

  @Override
  protected abstract CommandHandlerWithReply<C, E, S> commandHandler();

  /** Returns an empty builder for {@link #commandHandler}. */
  protected final CommandHandlerWithReplyBuilder<C, E, S> newCommandHandlerWithReplyBuilder() {
    return new CommandHandlerWithReplyBuilder<>();
  }
}
