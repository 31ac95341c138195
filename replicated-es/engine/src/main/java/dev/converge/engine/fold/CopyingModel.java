package dev.converge.engine.fold;

import org.jspecify.annotations.Nullable;

/**
 * A model whose {@link #apply} is pure because it copies the state first. A fold avoids that copy
 * for states that it does not keep. For Converge's own modules; not part of the API.
 */
public interface CopyingModel<S, E> extends EntityModel<S, E> {
  /** Returns a state that may be modified without affecting this one. */
  S copy(S state);

  /** Works like {@link #apply}, but may modify the state. */
  S applyInPlace(S state, E event, EventContext context);

  /** Returns where two states differ, whatever their {@code equals} says; null if nowhere. */
  @Nullable String difference(S one, S other);

  /** Returns a state that may be given to an application's code. */
  static <S> S copy(EntityModel<S, ?> model, S state) {
    return model instanceof CopyingModel<S, ?> copying ? copying.copy(state) : state;
  }

  /**
   * Returns whether two states are equal, also if their class does not implement {@code equals}.
   */
  static <S> boolean areEqual(EntityModel<S, ?> model, S one, S other) {
    return one.equals(other)
        || (model instanceof CopyingModel<S, ?> copying && copying.difference(one, other) == null);
  }
}
