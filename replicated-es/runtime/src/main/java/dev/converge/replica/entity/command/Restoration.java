package dev.converge.replica.entity.command;

import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.Effect;
import dev.converge.pekko.ReplicatedEntity;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A request to give an entity an exported state. It takes the path of a command, but only within
 * the process that hosts the entity, and never reaches the type's command handler.
 */
public final class Restoration<S> {
  private final S wanted;

  private final Predicate<S> isExportedAlike;

  private Restoration(S wanted, Predicate<S> isExportedAlike) {
    this.isExportedAlike = isExportedAlike;
    this.wanted = wanted;
  }

  /**
   * Returns what to run on a local reference, without a context, to restore that state.
   *
   * @param isExportedAlike tells a state that has the same export, and so is left as it is
   */
  @SuppressWarnings({"unchecked", "TypeParameterUnusedInFormals"}) // CommandDecider takes it out
  public static <C, S> C asCommand(S state, Predicate<S> isExportedAlike) {
    return (C) new Restoration<>(state, isExportedAlike);
  }

  @SuppressWarnings("unchecked") // the state is one of the entity's type
  static <S> @Nullable Restoration<S> in(@Nullable Object command) {
    return command instanceof Restoration<?> ? (Restoration<S>) command : null;
  }

  /** Returns whether an entity overrides {@link ReplicatedEntity#onRestore}. */
  public static boolean isSupportedBy(ReplicatedEntity<?, ?, ?> entity) {
    try {
      Class<?> declaring =
          entity.getClass().getMethod("onRestore", Object.class, Object.class).getDeclaringClass();
      return declaring != ReplicatedEntity.class;
    } catch (NoSuchMethodException e) {
      throw new IllegalStateException("ReplicatedEntity has no method onRestore", e);
    }
  }

  <E> Effect<E> decide(ReplicatedEntity<?, E, S> entity, S state) {
    return isNeedless(state) ? Effect.none() : entity.onRestore(state, wanted);
  }

  boolean isNeedless(S state) {
    return state.equals(wanted) || isExportedAlike.test(state);
  }

  /** Checks the state that the events lead to, before they exist. */
  void requireReached(S state, String type) {
    if (!state.equals(wanted)) {
      throw new CommandRefusedException(
          ("the events of onRestore in type '" + type + "' do not lead to the imported state, so")
              + " nothing was written; correct onRestore or onEvent, and check that the state"
              + " implements equals by value");
    }
  }
}
