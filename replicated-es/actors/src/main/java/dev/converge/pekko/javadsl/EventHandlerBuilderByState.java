package dev.converge.pekko.javadsl;

import dev.converge.engine.fold.EventContext;
import dev.converge.replica.entity.MissingCase;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;

/**
 * The event cases for a group of states. The first case that matches is used. Not thread-safe.
 *
 * @param <T> the class of the group's states
 * @param <S> the state type
 * @param <E> the event type
 */
public final class EventHandlerBuilderByState<T extends S, S, E> {
  private final Predicate<S> inGroup;
  private final List<Case<S, E>> cases = new ArrayList<>();

  private record Case<S, E>(BiPredicate<S, E> matches, EventHandler<S, E> handler) {}

  /** A case that needs the event's origin, time or concurrent events. */
  @FunctionalInterface
  public interface WithContext<T, X, S> {
    /** Returns the state after an event. */
    S apply(T state, X event, EventContext context);
  }

  EventHandlerBuilderByState(Predicate<S> inGroup) {
    this.inGroup = inGroup;
  }

  /** Handles the events of a class, with their context. */
  @SuppressWarnings("unchecked") // the group has only states of that class
  public <X extends E> EventHandlerBuilderByState<T, S, E> onEvent(
      Class<X> type, WithContext<T, X, S> handler) {
    cases.add(
        new Case<>(
            (state, event) -> type.isInstance(event) && inGroup.test(state),
            (state, event, context) -> handler.apply((T) state, type.cast(event), context)));
    return this;
  }

  /** Handles the events of a class. */
  public <X extends E> EventHandlerBuilderByState<T, S, E> onEvent(
      Class<X> type, BiFunction<T, X, S> handler) {
    return onEvent(type, (state, event, _) -> handler.apply(state, event));
  }

  /** Handles the events of a class, without the state. */
  public <X extends E> EventHandlerBuilderByState<T, S, E> onEvent(
      Class<X> type, Function<X, S> handler) {
    return onEvent(type, (_, event, _) -> handler.apply(event));
  }

  /** Handles the events of a class, without the state and the event. */
  public <X extends E> EventHandlerBuilderByState<T, S, E> onEvent(
      Class<X> type, Supplier<S> handler) {
    return onEvent(type, (_, _, _) -> handler.get());
  }

  /** Handles all remaining events, and builds the handler. */
  public EventHandler<S, E> onAnyEvent(BiFunction<S, E, S> handler) {
    cases.add(
        new Case<>(
            (state, _) -> inGroup.test(state), (state, event, _) -> handler.apply(state, event)));
    return build();
  }

  /** Handles all remaining events without the state, and builds the handler. */
  public EventHandler<S, E> onAnyEvent(Function<E, S> handler) {
    return onAnyEvent((_, event) -> handler.apply(event));
  }

  /** Appends the cases of another group. */
  public EventHandlerBuilderByState<T, S, E> orElse(EventHandlerBuilderByState<?, S, E> other) {
    cases.addAll(other.cases);
    return this;
  }

  /**
   * Returns the handler of this group. It throws for an event that matches no case, which fails its
   * command. Unless the type is linearizable, a concurrent event can meet any state, and is set
   * aside if it has no case there.
   */
  public EventHandler<S, E> build() {
    List<Case<S, E>> all = List.copyOf(cases);
    return (state, event, context) -> {
      for (Case<S, E> one : all) {
        if (one.matches().test(state, event)) {
          return one.handler().apply(state, event, context);
        }
      }
      throw MissingCase.of(event, state);
    };
  }
}
