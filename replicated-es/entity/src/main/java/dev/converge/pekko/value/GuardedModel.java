package dev.converge.pekko.value;

import dev.converge.crdt.platform.Backports;
import dev.converge.engine.conflict.ConflictResolver;
import dev.converge.engine.fold.CopyingModel;
import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.UserCode;
import java.lang.ref.SoftReference;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * An application's model, whose handler may modify its arguments because it gets copies. It can
 * also check that the handler is deterministic. Used by one thread at a time, as the entity is.
 */
public final class GuardedModel<S, E> implements CopyingModel<S, E> {
  private final EntityModel<S, E> plain;
  private final @Nullable HandlerChecks checks;
  private final Consumer<String> report;

  /** The last checked call. It is repeated with the next event, when a clock will have moved on. */
  private volatile @Nullable SoftReference<Call<S, E>> earlier;

  private record Call<S, E>(S before, E event, EventContext context, S after) {}

  private GuardedModel(
      EntityModel<S, E> plain, @Nullable HandlerChecks checks, Consumer<String> report) {
    this.plain = plain;
    this.checks = checks;
    this.report = report;
  }

  /** Guards the model of an entity class, unless that is a built-in one. */
  public static <S, E> EntityModel<S, E> of(Class<?> entity, EntityModel<S, E> plain) {
    String name = entity.getName();
    if (name.startsWith("dev.converge.node.entity.")
        || name.startsWith("dev.converge.telemetry.")) {
      return plain;
    }
    ComparedConstants.findIn(entity);
    return new GuardedModel<>(plain, null, finding -> {});
  }

  /** Returns a model that also reports a handler that is not deterministic. */
  public static <S, E> EntityModel<S, E> checking(
      EntityModel<S, E> model, HandlerChecks checks, Consumer<String> report) {
    return model instanceof GuardedModel<S, E> guarded
        ? new GuardedModel<>(guarded.plain, checks, report)
        : model;
  }

  @Override
  public S copy(S state) {
    return Copies.of(state);
  }

  @Override
  public @Nullable String difference(S one, S other) {
    return Differences.find(Differences.Mode.REPEATED, one, other);
  }

  @Override
  public S apply(S state, E event, EventContext context) {
    return applyInPlace(copy(state), event, context);
  }

  @Override
  public S applyInPlace(S state, E event, EventContext context) {
    SoftReference<Call<S, E>> pending = earlier;
    if (pending != null) {
      earlier = null;
      repeat(pending.get());
    }
    return checks != null && checks.isDue(event)
        ? applyChecked(state, event, context)
        : plain.apply(state, Copies.of(event), context);
  }

  private S applyChecked(S state, E event, EventContext context) {
    Copies copies = new Copies();
    S before;
    E given;
    try {
      before = copies.whole(state);
      given = copies.whole(event);
    } catch (RuntimeException | LinkageError | StackOverflowError e) {
      S after = plain.apply(state, Copies.of(event), context);
      if (after == state) {
        report.accept(
            ("the event handler seems to modify its state, which cannot be copied: "
                    + e.getMessage())
                + ". A late event would then be applied to the wrong state; return a new state instead");
      }
      return after;
    }
    List<Object> constants = Backports.listOf(copies.constants.stream().map(Copies::ofConstant));
    S after = plain.apply(state, given, context);
    String modified = Differences.find(Differences.Mode.REPEATED, constants, copies.constants);
    if (modified != null) {
      report.accept(
          "the event handler modifies "
              + modified
              + " of a static constant, which all entities share; give each state an object of its own");
      return after;
    }
    // A second call could modify a shared object again.
    if (after != null && !copies.sharesForeignObjects()) {
      Call<S, E> call = new Call<>(before, event, context, copy(after));
      repeat(call);
      earlier = new SoftReference<>(call);
    }
    return after;
  }

  private void repeat(@Nullable Call<S, E> call) {
    if (call == null) {
      return;
    }
    String difference;
    try {
      difference =
          difference(
              call.after(),
              plain.apply(copy(call.before()), Copies.of(call.event()), call.context()));
    } catch (Throwable e) {
      UserCode.rethrowIfFatal(e);
      return; // a part of the context has expired; a check must not fail the fold
    }
    if (difference != null) {
      report.accept(
          ("the event handler is not deterministic: " + difference + " differs between two calls")
              + (" with the same " + call.event().getClass().getName())
              + ", so the state differs between nodes and after a restart. Read clocks and"
              + " random values in the command handler, and put them into the event");
    }
  }

  @Override
  public S emptyState() {
    return plain.emptyState();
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
