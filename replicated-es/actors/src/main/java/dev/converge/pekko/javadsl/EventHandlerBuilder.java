package dev.converge.pekko.javadsl;

import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;

/**
 * Builds an {@link EventHandler} from cases for groups of states. The first case that matches is
 * used. Not thread-safe.
 *
 * @param <S> the state type
 * @param <E> the event type
 */
public final class EventHandlerBuilder<S, E> {
  private final List<EventHandlerBuilderByState<?, S, E>> groups = new ArrayList<>();

  EventHandlerBuilder() {}

  /** Begins the cases for all states. */
  public EventHandlerBuilderByState<S, S, E> forAnyState() {
    return forState(_ -> true);
  }

  /** Begins the cases for the null state; see {@link ReplicatedEventSourcing#nullableActorType}. */
  public EventHandlerBuilderByState<S, S, E> forNullState() {
    return forState(Objects::isNull);
  }

  /** Begins the cases for all states but null. */
  public EventHandlerBuilderByState<S, S, E> forNonNullState() {
    return forState(Objects::nonNull);
  }

  /** Begins the cases for the states that meet a condition. */
  public EventHandlerBuilderByState<S, S, E> forState(Predicate<S> condition) {
    return add(new EventHandlerBuilderByState<>(condition));
  }

  /** Begins the cases for the states of a class that meet a condition. */
  public <T extends S> EventHandlerBuilderByState<T, S, E> forState(
      Class<T> type, Predicate<T> condition) {
    return add(
        new EventHandlerBuilderByState<T, S, E>(
            state -> type.isInstance(state) && condition.test(type.cast(state))));
  }

  /** Begins the cases for the states of a class. */
  public <T extends S> EventHandlerBuilderByState<T, S, E> forStateType(Class<T> type) {
    return forState(type, _ -> true);
  }

  private <T extends S> EventHandlerBuilderByState<T, S, E> add(
      EventHandlerBuilderByState<T, S, E> group) {
    groups.add(group);
    return group;
  }

  /** Returns the handler of all groups. It throws for an event that matches no case. */
  public EventHandler<S, E> build() {
    EventHandlerBuilderByState<S, S, E> all = new EventHandlerBuilderByState<>(_ -> true);
    groups.forEach(all::orElse);
    return all.build();
  }
}
