package dev.converge.engine.internal.fold;

import dev.converge.engine.fold.EntityModel;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.Objects;
import java.util.Set;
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
public record Base<S, E>(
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
        ? copying.reproducible(this::rebuild)
        : Objects.requireNonNull(state);
  }

  /** May run within a call of the handler or the resolver, whose failure this must not become. */
  private S rebuild() {
    try {
      return start().finish();
    } catch (RuntimeException e) {
      if (!hasFailedIn(e)) {
        e.addSuppressed(new RebuildMark());
      }
      throw e;
    }
  }

  /** Returns whether an exception or one of its causes comes from rebuilding a state. */
  public static boolean hasFailedIn(Throwable thrown) {
    Set<Throwable> seen = Collections.newSetFromMap(new IdentityHashMap<>());
    for (Throwable one = thrown; one != null && seen.add(one); one = one.getCause()) {
      if (Arrays.stream(one.getSuppressed()).anyMatch(RebuildMark.class::isInstance)) {
        return true;
      }
    }
    return false;
  }

  /** A mark rather than a wrapper, because callers tell failures apart by their classes. */
  private static final class RebuildMark extends RuntimeException {
    private static final long serialVersionUID = 1L;

    RebuildMark() {
      super("while a state that cannot be copied was rebuilt", null, false, false);
    }
  }
}
