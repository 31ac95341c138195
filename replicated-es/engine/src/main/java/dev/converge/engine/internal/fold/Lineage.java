package dev.converge.engine.internal.fold;

import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import java.util.Objects;

/**
 * A state while consecutive events are applied to it. A mutable state is copied only after it has
 * been kept, because a copy for each event would make the replay of a growing state quadratic.
 * Single-threaded.
 */
public interface Lineage<S, E> {
  /** Calls the event handler. If that throws, the lineage must not be used again. */
  void apply(E event, EventContext context);

  /** Returns the state. Later events do not modify it, except for its opaque parts. */
  S keep();

  /**
   * Returns whether the state has parts that cannot be copied. Such a state cannot serve as an
   * earlier state: whoever needs that must apply the events again from the start.
   */
  default boolean isOpaque() {
    return false;
  }

  /** Returns the state itself, even if it is opaque. The lineage must not be used again. */
  default S finish() {
    return keep();
  }

  /** Starts a lineage of any model. */
  static <S, E> Lineage<S, E> of(EntityModel<S, E> model, S start) {
    if (model instanceof CopyingModel<S, E> copying) {
      return copying.startAt(start);
    }
    return new Lineage<>() {
      private S state = start;

      @Override
      public void apply(E event, EventContext context) {
        state =
            Objects.requireNonNull(
                model.apply(state, event, context), "the event handler returned null");
      }

      @Override
      public S keep() {
        return state;
      }
    };
  }
}
