package dev.converge.pekko.javadsl;

import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.apache.pekko.actor.typed.Signal;

/**
 * The reactions of an actor to signals, from a {@link SignalHandlerBuilder}. Immutable.
 *
 * @param <S> the state type
 */
public final class SignalHandler<S> {
  private final List<Case<S>> cases;

  record Case<S>(Class<?> type, Predicate<Signal> matches, BiConsumer<S, Signal> handler) {}

  SignalHandler(List<Case<S>> cases) {
    this.cases = List.copyOf(cases);
  }

  boolean isEmpty() {
    return cases.isEmpty();
  }

  boolean mayHandle(Class<? extends Signal> type) {
    return cases.stream().anyMatch(it -> it.type().isAssignableFrom(type));
  }

  /** Runs the first case that matches; returns false if there is none. */
  boolean handle(S state, Signal signal) {
    for (Case<S> one : cases) {
      if (one.matches().test(signal)) {
        one.handler().accept(state, signal);
        return true;
      }
    }
    return false;
  }
}
