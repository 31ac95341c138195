package dev.converge.entity.internal.value;

import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.fold.CopyingModel;
import dev.converge.engine.internal.fold.Lineage;
import dev.converge.engine.internal.fold.UserCode;
import java.lang.ref.SoftReference;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * An application's model, whose handler may modify its arguments. It can also check that the
 * handler is deterministic. Used by one thread at a time, as the entity is.
 */
public final class GuardedModel<S, E> implements CopyingModel<S, E> {
  private final EntityModel<S, E> plain;
  private final @Nullable HandlerChecks checks;
  private final Consumer<String> alarms;
  private final Consumer<String> warnings;

  /** The last check. It is repeated with the next event, when a clock will have moved on. */
  private volatile @Nullable SoftReference<Runnable> earlier;

  private GuardedModel(
      EntityModel<S, E> plain,
      @Nullable HandlerChecks checks,
      Consumer<String> alarms,
      Consumer<String> warnings) {
    this.plain = plain;
    this.checks = checks;
    this.alarms = alarms;
    this.warnings = warnings;
  }

  /** Guards the model of an entity, unless that is a built-in one. */
  public static <S, E> EntityModel<S, E> of(Object entity, EntityModel<S, E> plain) {
    return entity instanceof BuiltInCode
        ? plain
        : new GuardedModel<>(plain, null, it -> {}, it -> {});
  }

  /** Returns a model that reports causes of divergence as alarms, and of cost as warnings. */
  public static <S, E> EntityModel<S, E> checking(
      EntityModel<S, E> model,
      HandlerChecks checks,
      Consumer<String> alarms,
      Consumer<String> warnings) {
    return model instanceof GuardedModel<S, E> guarded
        ? new GuardedModel<>(guarded.plain, checks, alarms, warnings)
        : model;
  }

  @Override
  public S copy(S state) {
    return Copies.of(state);
  }

  @Override
  public Lineage<S, E> startAt(S state) {
    return new GuardedLineage<>(this, state);
  }

  @Override
  public S reproducible(Supplier<S> source) {
    S state = source.get();
    return Immutability.isProved(state)
        ? state
        : Copies.reproducible(state, Copy.of(state), source);
  }

  @Override
  public void reportIfOpaque(S state) {
    Optional.ofNullable(Copies.obstacle(state)).ifPresent(alarms);
  }

  @Override
  public @Nullable String difference(S one, S other) {
    return Differences.find(Differences.Mode.REPEATED, one, other);
  }

  @Override
  public boolean areInterchangeable(S one, S other) {
    // Mutable states can also differ in their constants, and in which parts are one object.
    return Immutability.isProved(one)
        && Immutability.isProved(other)
        && Differences.find(Differences.Mode.ORDERED, one, other) == null;
  }

  @Override
  public S apply(S state, E event, EventContext context) {
    Lineage<S, E> lineage = startAt(state);
    lineage.apply(event, context);
    return lineage.finish();
  }

  @Override
  public S emptyState() {
    S state = reproducible(plain::emptyState);
    if (checks != null && checks.isDue(this)) {
      check(state, plain::emptyState, "emptyState()", "");
    }
    return state;
  }

  S call(S state, E event, EventContext context) {
    return Objects.requireNonNull(
        plain.apply(state, Copies.of(event), context),
        "the event handler returned null; for an actor, define the type with nullableActorType");
  }

  /** Repeats the last check, and returns whether an event is due for one. */
  boolean isCheckDue(E event) {
    SoftReference<Runnable> pending = earlier;
    if (pending != null) {
      earlier = null;
      Optional.ofNullable(pending.get()).ifPresent(Runnable::run);
    }
    return checks != null && checks.isDue(event);
  }

  void check(S before, E event, EventContext context, S after) {
    String input = " with the same " + event.getClass().getName();
    check(after, () -> call(copy(before), event, context), "the event handler", input);
  }

  private void check(S result, Supplier<S> again, String code, String input) {
    Runnable repeat =
        () -> {
          String difference;
          try {
            difference = difference(result, again.get());
          } catch (Throwable e) {
            UserCode.rethrowIfFatal(e);
            return; // a part of the context has expired; a check must not fail the fold
          }
          if (difference != null) {
            alarms.accept(
                (code
                        + " is not deterministic: "
                        + difference
                        + " differs between two calls"
                        + input)
                    + ", so the state differs between nodes and after a restart. Read clocks and"
                    + " random values in the command handler, and put them into the event");
          }
        };
    repeat.run();
    earlier = new SoftReference<>(repeat);
  }

  void report(String misuse) {
    alarms.accept(misuse + "; give each state objects of its own, starting in emptyState()");
  }

  void notice(Copy<S> copy) {
    Optional.ofNullable(copy.obstacle()).ifPresent(warnings);
    if (copy.unchecked != null) {
      warnings.accept(
          (copy.unchecked + " holds an object that all entities share, and that cannot be checked")
              + " for modifications. If it is a service, mark its field transient");
    }
    if (copy.template != null) {
      warnings.accept(
          (copy.template + " is a constant that has been modified, so states get copies of it,")
              + " which == does not recognize. Give each state objects of its own, starting in"
              + " emptyState(), and mark caches transient");
    }
  }

  @Override
  public ConflictResolver<S, E> conflicts() {
    return new GuardedResolver<>(plain.conflicts());
  }

  @Override
  public long rememberRequestsMillis() {
    return plain.rememberRequestsMillis();
  }

  @Override
  public boolean commutes() {
    return plain.commutes();
  }

  @Override
  public String toString() {
    return plain.toString();
  }
}
