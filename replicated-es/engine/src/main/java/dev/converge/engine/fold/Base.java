package dev.converge.engine.fold;

import java.util.ArrayDeque;
import java.util.Objects;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The state before a fold's events in memory, or the way to rebuild it if it is {@linkplain
 * Lineage#isOpaque opaque}. Immutable.
 *
 * @param state null if it must be rebuilt
 * @param origin starts a lineage before the first of the steps
 * @param last the last step from there; null if there is none
 */
record Base<S, E>(
    @Nullable S state, Supplier<Lineage<S, E>> origin, Base.@Nullable Step<S, E> last) {
  record Step<S, E>(@Nullable Step<S, E> previous, Consumer<Lineage<S, E>> events) {}

  static <S, E> Base<S, E> of(EntityModel<S, E> model, S state) {
    return new Base<>(state, () -> Lineage.of(model, state), null);
  }

  static <S, E> Base<S, E> rebuiltBy(Supplier<Lineage<S, E>> origin) {
    return new Base<>(null, origin, null);
  }

  /** Returns the base after further events, which it retains. */
  Base<S, E> then(Consumer<Lineage<S, E>> events) {
    return new Base<>(null, origin, new Step<>(last, events));
  }

  /** Returns a new lineage at this base. */
  Lineage<S, E> start() {
    Lineage<S, E> lineage = origin.get();
    if (last != null) {
      ArrayDeque<Step<S, E>> steps = new ArrayDeque<>();
      for (Step<S, E> step = last; step != null; step = step.previous()) {
        steps.addFirst(step);
      }
      steps.forEach(step -> step.events().accept(lineage));
    }
    return lineage;
  }

  /** Returns a state from which any number of folds can start. */
  S stateFor(EntityModel<S, E> model) {
    return state == null && model instanceof CopyingModel<S, E> copying
        ? copying.reproducible(() -> start().finish())
        : Objects.requireNonNull(state);
  }
}
