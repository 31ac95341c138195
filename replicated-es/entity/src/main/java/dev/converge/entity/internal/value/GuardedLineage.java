package dev.converge.entity.internal.value;

import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.fold.Lineage;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Gives the results of a plain loop over an application's event handler, without modifying a state
 * that has been kept. A mutable state has a twin, to which each event is applied too, so that its
 * {@link Constants} are known before it is copied.
 */
final class GuardedLineage<S, E> implements Lineage<S, E> {
  private static final String MODIFIES_CONSTANT =
      "a handler modifies a static constant, which all entities share";

  private final GuardedModel<S, E> model;
  private S state;

  /** Null if the state is kept, or if there is no way to a second one. */
  private @Nullable S twin;

  /** What {@link #keep} returns; null if an event has been applied since. */
  private @Nullable S kept;

  /** The twin and a copy of the kept state, which finding its constants has left over. */
  private @Nullable SoftReference<List<S>> spare;

  private List<Object> constants = List.of();
  private boolean isImmutable;
  private boolean isOpaque;
  private boolean isUnchecked;

  GuardedLineage(GuardedModel<S, E> model, S start) {
    this.model = model;
    this.state = start;
    startAt(start);
  }

  private void startAt(S start) {
    state = start;
    kept = start;
    twin = null;
    spare = null;
    isImmutable = Immutability.isProved(start);
    if (!isImmutable) {
      Copy<S> copy = Copy.of(start);
      found(copy);
      isOpaque &= !Copies.hasSource(start);
    }
  }

  private void found(Copy<S> copy) {
    model.notice(copy);
    constants = copy.constants;
    isOpaque = copy.isOpaque();
    isUnchecked = copy.unchecked != null;
  }

  @Override
  public void apply(E event, EventContext context) {
    S before = model.isCheckDue(event) && !isOpaque() && !isUnchecked ? keep() : null;
    if (isImmutable) {
      S given = state;
      state = model.call(given, event, context);
      kept = state;
      isImmutable = Immutability.isProved(state);
      if (!isImmutable) {
        twin = given;
        applyToTwin(event, context);
        settle();
      }
    } else if (constants.isEmpty()) {
      applyToMutable(event, context);
    } else {
      // Another entity must not see a modification before it is undone.
      synchronized (Objects.requireNonNull(Constants.of(constants.get(0)))) {
        applyToMutable(event, context);
      }
    }
    if (before != null && !isOpaque() && !isUnchecked) {
      model.check(before, event, context, keep());
    }
  }

  private void applyToMutable(E event, EventContext context) {
    if (!constants.isEmpty() && !new Constants().areIntact(constants) && !isOpaque()) {
      startAt(state);
    }
    S earlier = isOpaque ? null : kept;
    if (earlier != null) {
      List<S> pair = spare == null ? null : spare.get();
      // The copy comes first: if the handler is not deterministic, callers have seen its values.
      state = pair == null ? Copies.of(earlier) : pair.get(1);
      twin = pair == null ? Copies.of(earlier) : pair.get(0);
      spare = null;
      isOpaque = Copies.hasSource(earlier);
    }
    kept = null;
    S given = state;
    try {
      state = model.call(given, event, context);
    } catch (Exception e) { // Kotlin and Scala handlers can throw checked ones
      new Constants().restoreIfModified(constants);
      throw e;
    }
    if (isUnchecked && state == given && Constants.of(given) != null) {
      model.report("the event handler seems to modify a state that all entities share");
    }
    Constants check = constants.isEmpty() ? null : new Constants();
    if (check != null && !check.areIntact(constants)) {
      if (applyToTemplates(event, context, check)) {
        return;
      }
    } else if (earlier != null || isOpaque) {
      Differences.noteModification(isOpaque ? null : earlier, given);
    }
    applyToTwin(event, context);
    if (state != given) {
      settle(); // it may be a constant, such as the empty state
    }
  }

  /** Repeats a call that has modified a constant with a copy of that, if possible. */
  private boolean applyToTemplates(E event, EventContext context, Constants modified) {
    S before = twin;
    if (isOpaque || before == null) {
      twin = null;
      constants = List.of();
      model.report(MODIFIES_CONSTANT);
      return false;
    }
    Copy<S> first = Copy.of(state, false);
    modified.restore();
    startAt(before);
    applyToMutable(event, context);
    String difference = first.isOpaque() ? null : model.difference(first.value(), keep());
    if (difference != null) {
      model.report(
          "the event handler modifies a static constant on whose identity "
              + difference
              + " depends");
    }
    return true;
  }

  private void applyToTwin(E event, EventContext context) {
    try {
      twin = twin == null ? null : model.call(twin, event, context);
    } catch (RuntimeException isNotDeterministic) {
      Copy<S> copy = Copy.of(state);
      twin = copy.isOpaque() ? null : copy.value();
    }
  }

  private S settle() {
    isImmutable = Immutability.isProved(state);
    if (isImmutable) {
      isOpaque = false;
      isUnchecked = false;
      constants = List.of();
    } else {
      Copy<S> copy = Copy.of(state);
      if (twin != null && copy.learnConstants(twin)) {
        copy = Copy.of(state);
      }
      found(copy);
      if (copy.hasLostChanges && Constants.of(state) == null) {
        model.report(
            MODIFIES_CONSTANT); // one event has put it into the state, and the next used it
      }
      if (twin == null || isOpaque) {
        isOpaque = true;
        kept = copy.value();
        return copy.value();
      }
      // The twin still holds the constants that have become templates.
      spare = copy.template == null ? new SoftReference<>(List.of(twin, copy.value())) : null;
    }
    twin = null;
    kept = state;
    return state;
  }

  @Override
  public S keep() {
    return kept != null ? kept : settle();
  }

  @Override
  public boolean isOpaque() {
    var unused = keep();
    return isOpaque;
  }

  @Override
  public S finish() {
    var unused = keep();
    return state;
  }
}
