package dev.converge.engine.internal.membership;

import java.util.List;

/**
 * The result of a state machine's step: the next state and the effects.
 *
 * <p>The caller's duty: where the state differs from the one before, it is durable before the first
 * effect is carried out. Effects are carried out in their order.
 *
 * @param state the state from now on
 * @param effects what to do
 * @param <S> the type of states
 * @param <F> the type of effects
 */
public record Step<S, F>(S state, List<F> effects) {
  public Step {
    effects = List.copyOf(effects);
  }

  static <S, F> Step<S, F> of(S state) {
    return new Step<>(state, List.of());
  }

  static <S, F> Step<S, F> of(S state, List<? extends F> effects) {
    return new Step<>(state, List.copyOf(effects));
  }
}
