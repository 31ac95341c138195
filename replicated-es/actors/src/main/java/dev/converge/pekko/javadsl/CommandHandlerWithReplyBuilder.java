package dev.converge.pekko.javadsl;

import java.util.function.Predicate;

/**
 * A {@link CommandHandlerBuilder} whose cases must return a {@link ReplyEffect}.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public final class CommandHandlerWithReplyBuilder<C, E, S> {
  private final CommandHandlerBuilder<C, E, S> cases = new CommandHandlerBuilder<>();

  CommandHandlerWithReplyBuilder() {}

  /** See {@link CommandHandlerBuilder#forAnyState}. */
  public CommandHandlerWithReplyBuilderByState<C, E, S, S> forAnyState() {
    return new CommandHandlerWithReplyBuilderByState<>(cases.forAnyState());
  }

  /** See {@link CommandHandlerBuilder#forNullState}. */
  public CommandHandlerWithReplyBuilderByState<C, E, S, S> forNullState() {
    return new CommandHandlerWithReplyBuilderByState<>(cases.forNullState());
  }

  /** See {@link CommandHandlerBuilder#forNonNullState}. */
  public CommandHandlerWithReplyBuilderByState<C, E, S, S> forNonNullState() {
    return new CommandHandlerWithReplyBuilderByState<>(cases.forNonNullState());
  }

  /** See {@link CommandHandlerBuilder#forState(Predicate)}. */
  public CommandHandlerWithReplyBuilderByState<C, E, S, S> forState(Predicate<S> condition) {
    return new CommandHandlerWithReplyBuilderByState<>(cases.forState(condition));
  }

  /** See {@link CommandHandlerBuilder#forState(Class, Predicate)}. */
  public <T extends S> CommandHandlerWithReplyBuilderByState<C, E, T, S> forState(
      Class<T> type, Predicate<T> condition) {
    return new CommandHandlerWithReplyBuilderByState<>(cases.forState(type, condition));
  }

  /** See {@link CommandHandlerBuilder#forStateType}. */
  public <T extends S> CommandHandlerWithReplyBuilderByState<C, E, T, S> forStateType(
      Class<T> type) {
    return new CommandHandlerWithReplyBuilderByState<>(cases.forStateType(type));
  }

  /** Returns the handler of all groups. It rejects a command that matches no case. */
  public CommandHandlerWithReply<C, E, S> build() {
    return replying(cases.build());
  }

  static <C, E, S> CommandHandlerWithReply<C, E, S> replying(CommandHandler<C, E, S> handler) {
    return (state, command) -> (ReplyEffect<E, S>) handler.apply(state, command);
  }
}
