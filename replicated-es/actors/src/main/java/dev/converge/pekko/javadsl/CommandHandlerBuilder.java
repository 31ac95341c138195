package dev.converge.pekko.javadsl;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Builds a {@link CommandHandler} from cases for groups of states. The first case that matches is
 * used. Not thread-safe.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
public final class CommandHandlerBuilder<C, E, S> {
  private final List<CommandHandlerBuilderByState<C, E, ?, S>> groups = new ArrayList<>();

  CommandHandlerBuilder() {}

  /** Begins the cases for all states. */
  public CommandHandlerBuilderByState<C, E, S, S> forAnyState() {
    return forState(_ -> true);
  }

  /** Begins the cases for the null state; see {@link ReplicatedEventSourcing#nullableActorType}. */
  public CommandHandlerBuilderByState<C, E, S, S> forNullState() {
    return forState(Objects::isNull);
  }

  /** Begins the cases for all states but null. */
  public CommandHandlerBuilderByState<C, E, S, S> forNonNullState() {
    return forState(Objects::nonNull);
  }

  /** Begins the cases for the states that meet a condition. */
  public CommandHandlerBuilderByState<C, E, S, S> forState(Predicate<S> condition) {
    return add(new CommandHandlerBuilderByState<>(condition));
  }

  /** Begins the cases for the states of a class that meet a condition. */
  public <T extends S> CommandHandlerBuilderByState<C, E, T, S> forState(
      Class<T> type, Predicate<T> condition) {
    return add(
        new CommandHandlerBuilderByState<C, E, T, S>(
            state -> type.isInstance(state) && condition.test(type.cast(state))));
  }

  /** Begins the cases for the states of a class. */
  public <T extends S> CommandHandlerBuilderByState<C, E, T, S> forStateType(Class<T> type) {
    return forState(type, _ -> true);
  }

  private <T extends S> CommandHandlerBuilderByState<C, E, T, S> add(
      CommandHandlerBuilderByState<C, E, T, S> group) {
    groups.add(group);
    return group;
  }

  /** Returns the handler of all groups. It rejects a command that matches no case. */
  public CommandHandler<C, E, S> build() {
    CommandHandlerBuilderByState<C, E, S, S> all = new CommandHandlerBuilderByState<>(_ -> true);
    groups.forEach(all::orElse);
    return all.build();
  }
}
