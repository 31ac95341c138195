package dev.converge.engine.internal.fold;

import dev.converge.engine.fold.EntityModel;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * A model whose handler may modify its state. {@link #apply} is pure because it copies the state
 * first, unless that is {@linkplain Lineage#isOpaque opaque}.
 */
public interface CopyingModel<S, E> extends EntityModel<S, E> {
  /** Returns a state that may be modified without affecting this one, unless it is opaque. */
  S copy(S state);

  /** Starts a lineage. If the state is opaque, the lineage takes it over and modifies it. */
  Lineage<S, E> startAt(S state);

  /** Returns a state from which lineages can start even if it is opaque, by asking for it again. */
  S reproducible(Supplier<S> source);

  /** Tells a test if a state cannot be copied, unless only exempt fields prevent that. */
  void reportIfOpaque(S state);

  /** Returns where two states differ, whatever their {@code equals} says; null if nowhere. */
  @Nullable String difference(S one, S other);

  /** Returns whether all later events have the same effect on two equal states. */
  boolean areInterchangeable(S one, S other);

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

  /** Reports an opaque state to a test kit, which fails only if its type is strict. */
  static <S> void checkCopyable(EntityModel<S, ?> model, S state) {
    if (model instanceof CopyingModel<S, ?> copying) {
      copying.reportIfOpaque(state);
    }
  }
}
