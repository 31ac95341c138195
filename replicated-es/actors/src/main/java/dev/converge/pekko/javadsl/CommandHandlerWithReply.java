package dev.converge.pekko.javadsl;

/**
 * A command handler that cannot forget its reply.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
@FunctionalInterface
public interface CommandHandlerWithReply<C, E, S> extends CommandHandler<C, E, S> {
  @Override
  ReplyEffect<E, S> apply(S state, C command);
}
