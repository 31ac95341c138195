package dev.converge.engine.internal.fold;

import dev.converge.crdt.clock.Dot;
import dev.converge.engine.conflict.Conflict;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.conflict.Resolution;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.FoldException;
import java.util.Collections;
import java.util.Objects;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Calls user code, and reports a failure with the names of the code, the event and the entity. The
 * code fails if it throws, returns null or, when that is checked, gives a different result for the
 * same input.
 */
final class Caller<S, E> {
  private final EntityModel<S, E> model;
  private final ConflictResolver<S, E> resolver;
  private final FoldOptions options;

  Caller(EntityModel<S, E> model, FoldOptions options) {
    this.model = model;
    this.resolver = model.conflicts();
    this.options = options;
  }

  EntityModel<S, E> model() {
    return model;
  }

  ConflictResolver<S, E> resolver() {
    return resolver;
  }

  SortedSet<String> keys(ReplicatedEvent<E> event) {
    return Executions.keys(
        event,
        ask(event.dot(), "conflictKeys", () -> sorted(resolver.conflictKeys(event.payload()))));
  }

  /** Fails for a linearizable event of a model that commutes, which would apply the losers. */
  void requireOrdered(ReplicatedEvent<E> event) {
    if (model.commutes()) {
      throw FoldException.threw(
          options,
          event.dot(),
          handlerName(),
          new IllegalStateException(
              "the entity has linearizable events, so its commutes() must return false"));
    }
  }

  private static SortedSet<String> sorted(Set<String> keys) {
    return keys.isEmpty()
        ? Collections.emptySortedSet()
        : Collections.unmodifiableSortedSet(new TreeSet<>(keys));
  }

  Set<String> kinds(ReplicatedEvent<E> event) {
    return ask(event.dot(), "kinds", () -> Set.copyOf(resolver.kinds(event.payload())));
  }

  @Nullable Resolution resolution(ReplicatedEvent<E> event) {
    return event.fields().ruling() != null
        ? SetAside.resolution(event)
        : ask(event.dot(), "resolution", () -> resolver.resolution(event.payload())).orElse(null);
  }

  /**
   * Asks the resolver.
   *
   * @param conflict made anew for each call
   */
  Decision<E> decide(ReplicatedEvent<E> event, Supplier<? extends Conflict<S, E>> conflict) {
    try {
      return ask(event.dot(), "decide", () -> resolver.decide(conflict.get()));
    } catch (FoldException e) {
      throw e.inState();
    }
  }

  /**
   * Applies {@code effect}, the effect of an event.
   *
   * @param context made anew for each call
   */
  void apply(Lineage<S, E> lineage, E effect, Supplier<EventContext> context) {
    if (!options.checked() || lineage.isOpaque()) {
      applyOnce(lineage, effect, context.get());
      return;
    }
    S before = lineage.keep();
    int stateWas = before.hashCode();
    int effectWas = effect.hashCode();
    EventContext first = context.get();
    Dot event = first.dot();
    S after = applyOnce(lineage, effect, first).keep();
    S again = applyOnce(startAt(before), effect, context.get()).keep();
    if (before.hashCode() != stateWas) {
      throw impure(event, "modified its input state", "it is now " + before);
    }
    if (effect.hashCode() != effectWas) {
      throw impure(event, "modified its input event", "it is now " + effect);
    }
    if (!CopyingModel.areEqual(model, after, again)) {
      boolean looksAlike = after.toString().equals(again.toString());
      throw impure(
          event,
          "returned different states for the same input",
          after
              + " and "
              + again
              + (model instanceof CopyingModel<S, E> copying
                  ? "; they differ in " + copying.difference(after, again)
                  : looksAlike
                      ? "; if these should be equal, implement equals by value for the state"
                      : ""));
    }
  }

  Lineage<S, E> startAt(S state) {
    return Lineage.of(model, state);
  }

  /** Returns whether one state can stand for the other; {@code equals} may compare only an id. */
  boolean areInterchangeable(S one, S other) {
    return one.equals(other)
        && (!(model instanceof CopyingModel<S, E> copying)
            || copying.areInterchangeable(one, other));
  }

  private FoldException impure(Dot event, String did, String evidence) {
    return FoldException.impure(options, event, handlerName(), did, evidence);
  }

  private Lineage<S, E> applyOnce(Lineage<S, E> lineage, E effect, EventContext context) {
    try {
      lineage.apply(effect, context);
      return lineage;
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      throw FoldException.threw(options, context.dot(), handlerName(), e).inState();
    } finally {
      context.close();
    }
  }

  private <T> T ask(Dot dot, String method, Supplier<T> question) {
    T answer = askOnce(dot, method, question);
    if (options.checked()) {
      T again = askOnce(dot, method, question);
      if (!answer.equals(again)) {
        throw FoldException.impure(
            options,
            dot,
            resolverName(method),
            "returned different results for the same input",
            answer + " and " + again);
      }
    }
    return answer;
  }

  private <T> T askOnce(Dot dot, String method, Supplier<T> question) {
    try {
      return Objects.requireNonNull(question.get(), "the resolver returned null");
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      throw FoldException.threw(options, dot, resolverName(method), e);
    }
  }

  private String resolverName(String method) {
    return "the conflict resolver (" + method + " of " + resolver + ")";
  }

  private String handlerName() {
    return "the event handler (" + model + ")";
  }
}
