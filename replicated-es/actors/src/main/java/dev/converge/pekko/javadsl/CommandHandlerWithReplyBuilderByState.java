package dev.converge.pekko.javadsl;

import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * A {@link CommandHandlerBuilderByState} whose cases must return a {@link ReplyEffect}.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <T> the class of the group's states
 * @param <S> the state type
 */
public final class CommandHandlerWithReplyBuilderByState<C, E, T extends S, S> {
  private final CommandHandlerBuilderByState<C, E, T, S> cases;

  CommandHandlerWithReplyBuilderByState(CommandHandlerBuilderByState<C, E, T, S> cases) {
    this.cases = cases;
  }

  /** Handles the commands that meet a condition. */
  public CommandHandlerWithReplyBuilderByState<C, E, T, S> onCommand(
      Predicate<C> condition, BiFunction<T, C, ReplyEffect<E, S>> handler) {
    cases.onCommand(condition, handler::apply);
    return this;
  }

  /** Handles the commands that meet a condition, without the state. */
  public CommandHandlerWithReplyBuilderByState<C, E, T, S> onCommand(
      Predicate<C> condition, Function<C, ReplyEffect<E, S>> handler) {
    cases.onCommand(condition, handler::apply);
    return this;
  }

  /** Handles the commands of a class. */
  public <X extends C> CommandHandlerWithReplyBuilderByState<C, E, T, S> onCommand(
      Class<X> type, BiFunction<T, X, ReplyEffect<E, S>> handler) {
    cases.onCommand(type, handler::apply);
    return this;
  }

  /** Handles the commands of a class, without the state. */
  public <X extends C> CommandHandlerWithReplyBuilderByState<C, E, T, S> onCommand(
      Class<X> type, Function<X, ReplyEffect<E, S>> handler) {
    cases.onCommand(type, handler::apply);
    return this;
  }

  /** Handles the commands of a class, without the state and the command. */
  public <X extends C> CommandHandlerWithReplyBuilderByState<C, E, T, S> onCommand(
      Class<X> type, Supplier<ReplyEffect<E, S>> handler) {
    cases.onCommand(type, handler::get);
    return this;
  }

  /** Handles all remaining commands, and builds the handler. */
  public CommandHandlerWithReply<C, E, S> onAnyCommand(
      BiFunction<T, C, ReplyEffect<E, S>> handler) {
    return CommandHandlerWithReplyBuilder.replying(cases.onAnyCommand(handler::apply));
  }

  /** Handles all remaining commands, without the state, and builds the handler. */
  public CommandHandlerWithReply<C, E, S> onAnyCommand(Function<C, ReplyEffect<E, S>> handler) {
    return CommandHandlerWithReplyBuilder.replying(cases.onAnyCommand(handler::apply));
  }

  /** Handles all remaining commands, without the state and the command, and builds the handler. */
  public CommandHandlerWithReply<C, E, S> onAnyCommand(Supplier<ReplyEffect<E, S>> handler) {
    return CommandHandlerWithReplyBuilder.replying(cases.onAnyCommand(handler::get));
  }

  /** Appends the cases of another group. */
  public CommandHandlerWithReplyBuilderByState<C, E, T, S> orElse(
      CommandHandlerWithReplyBuilderByState<C, E, ?, S> other) {
    cases.orElse(other.cases);
    return this;
  }

  /** Returns the handler of this group. It rejects a command that matches no case. */
  public CommandHandlerWithReply<C, E, S> build() {
    return CommandHandlerWithReplyBuilder.replying(cases.build());
  }
}
