package dev.converge.pekko.javadsl;

import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The command cases for a group of states. The first case that matches is used. Not thread-safe.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <T> the class of the group's states
 * @param <S> the state type
 */
public final class CommandHandlerBuilderByState<C, E, T extends S, S> {
  private final Predicate<S> inGroup;
  private final List<Case<C, E, S>> cases = new ArrayList<>();

  private record Case<C, E, S>(BiPredicate<S, C> matches, CommandHandler<C, E, S> handler) {}

  CommandHandlerBuilderByState(Predicate<S> inGroup) {
    this.inGroup = inGroup;
  }

  /** Handles the commands that meet a condition. */
  @SuppressWarnings("unchecked") // the group has only states of that class
  public CommandHandlerBuilderByState<C, E, T, S> onCommand(
      Predicate<C> condition, BiFunction<T, C, Effect<E, S>> handler) {
    cases.add(
        new Case<>(
            (state, command) -> inGroup.test(state) && condition.test(command),
            (state, command) -> handler.apply((T) state, command)));
    return this;
  }

  /** Handles the commands that meet a condition, without the state. */
  public CommandHandlerBuilderByState<C, E, T, S> onCommand(
      Predicate<C> condition, Function<C, Effect<E, S>> handler) {
    return onCommand(condition, (_, command) -> handler.apply(command));
  }

  /** Handles the commands of a class. */
  public <X extends C> CommandHandlerBuilderByState<C, E, T, S> onCommand(
      Class<X> type, BiFunction<T, X, Effect<E, S>> handler) {
    return onCommand(
        type::isInstance, (state, command) -> handler.apply(state, type.cast(command)));
  }

  /** Handles the commands of a class, without the state. */
  public <X extends C> CommandHandlerBuilderByState<C, E, T, S> onCommand(
      Class<X> type, Function<X, Effect<E, S>> handler) {
    return onCommand(type, (_, command) -> handler.apply(command));
  }

  /** Handles the commands of a class, without the state and the command. */
  public <X extends C> CommandHandlerBuilderByState<C, E, T, S> onCommand(
      Class<X> type, Supplier<Effect<E, S>> handler) {
    return onCommand(type, (_, _) -> handler.get());
  }

  /** Handles all remaining commands, and builds the handler. */
  public CommandHandler<C, E, S> onAnyCommand(BiFunction<T, C, Effect<E, S>> handler) {
    return onCommand(_ -> true, handler).build();
  }

  /** Handles all remaining commands without the state, and builds the handler. */
  public CommandHandler<C, E, S> onAnyCommand(Function<C, Effect<E, S>> handler) {
    return onAnyCommand((_, command) -> handler.apply(command));
  }

  /** Handles all remaining commands alike, and builds the handler. */
  public CommandHandler<C, E, S> onAnyCommand(Supplier<Effect<E, S>> handler) {
    return onAnyCommand((_, _) -> handler.get());
  }

  /** Appends the cases of another group. */
  public CommandHandlerBuilderByState<C, E, T, S> orElse(
      CommandHandlerBuilderByState<C, E, ?, S> other) {
    cases.addAll(other.cases);
    return this;
  }

  /** Returns the handler of this group. It rejects a command that matches no case. */
  public CommandHandler<C, E, S> build() {
    List<Case<C, E, S>> all = List.copyOf(cases);
    return (state, command) -> {
      for (Case<C, E, S> one : all) {
        if (one.matches().test(state, command)) {
          return one.handler().apply(state, command);
        }
      }
      return new EffectFactories<E, S>()
          .refuse(
              "the command handler has no case for %s in the state %s"
                  .formatted(
                      command.getClass().getSimpleName(),
                      state == null ? "null" : state.getClass().getSimpleName()));
    };
  }
}
