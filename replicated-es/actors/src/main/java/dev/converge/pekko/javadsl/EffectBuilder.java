package dev.converge.pekko.javadsl;

import dev.converge.engine.internal.fold.UserCode;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.pekko.RefusalCodes;
import dev.converge.replica.logging.Loggers;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.japi.function.Function;
import org.apache.pekko.japi.function.Procedure;
import org.apache.pekko.pattern.StatusReply;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An effect to which side effects can be added. They run in order, on the node that executed the
 * command, once its events are committed to that node's journal. They run at most once: not for a
 * command that fails or is a duplicate, and never when events are replayed, replicated or folded
 * again. They must not block. In an actor, an exception goes to its supervisor. Otherwise it is
 * logged, and the remaining ones still run. Immutable.
 *
 * @param <E> the event type
 * @param <S> the state type
 */
public final class EffectBuilder<E, S> implements Effect<E, S> {
  private static final Logger LOG = Loggers.of(EffectBuilder.class);

  private final dev.converge.pekko.Effect<E> outcome;
  private final List<Procedure<S>> sideEffects;

  /** The reply to a caller who has no {@code ActorRef}, or null. */
  private final @Nullable Function<S, ?> unsentReply;

  private final Set<Action> actions;

  /** What an effect tells its actor to do. */
  enum Action {
    STASH,
    UNSTASH,
    STOP,
    UNHANDLED
  }

  EffectBuilder(dev.converge.pekko.Effect<E> outcome) {
    this(outcome, List.of(), null, Set.of());
  }

  private EffectBuilder(
      dev.converge.pekko.Effect<E> outcome,
      List<Procedure<S>> sideEffects,
      @Nullable Function<S, ?> unsentReply,
      Set<Action> actions) {
    this.actions = actions;
    this.outcome = outcome;
    this.sideEffects = sideEffects;
    this.unsentReply = unsentReply;
  }

  /** Adds a side effect that gets the state after the command. */
  @SuppressWarnings("unchecked") // as in Pekko, the handler knows the class of the new state
  public <N extends S> EffectBuilder<E, S> thenRun(Procedure<N> callback) {
    List<Procedure<S>> more = new ArrayList<>(sideEffects.size() + 1);
    more.addAll(sideEffects);
    more.add((Procedure<S>) callback);
    return new EffectBuilder<>(outcome, more, unsentReply, actions);
  }

  /** Adds a side effect. */
  public EffectBuilder<E, S> thenRun(org.apache.pekko.japi.function.Effect callback) {
    return this.<S>thenRun(_ -> callback.apply());
  }

  /**
   * Replies after the side effects.
   *
   * @param message a pure function of the state after the command
   */
  public <R> ReplyEffect<E, S> thenReply(ActorRef<R> replyTo, Function<S, R> message) {
    return new ReplyEffect<>(
        ReplyRefs.isNone(replyTo)
            ? new EffectBuilder<>(outcome, sideEffects, message, actions)
            : this.<S>thenRun(state -> replyTo.tell(message.apply(state))));
  }

  /** Stops the actor after the side effects. Its entity is not affected. */
  public EffectBuilder<E, S> thenStop() {
    return with(Action.STOP);
  }

  /** Runs the actor's stashed commands next, before any other. */
  public Effect<E, S> thenUnstashAll() {
    return with(Action.UNSTASH);
  }

  EffectBuilder<E, S> with(Action action) {
    Set<Action> more = EnumSet.of(action);
    more.addAll(actions);
    return new EffectBuilder<>(outcome, sideEffects, unsentReply, more);
  }

  boolean has(Action action) {
    return actions.contains(action);
  }

  List<Procedure<S>> sideEffects() {
    return sideEffects;
  }

  /** Declares that the command has no reply. */
  public ReplyEffect<E, S> thenNoReply() {
    return new ReplyEffect<>(this);
  }

  /**
   * Returns what to store for a command that was handled in {@code state}. An error that nobody
   * would receive becomes a refusal, so that the caller is not told of a success.
   */
  dev.converge.pekko.Effect<E> outcome(S state) {
    if (unsentReply != null && outcome instanceof dev.converge.pekko.Effect.None) {
      Object reply;
      try {
        reply = unsentReply.apply(state);
      } catch (Exception e) {
        throw UserCode.failure("the reply to a command", e);
      }
      if (reply instanceof StatusReply<?> status && status.isError()) {
        Throwable error = status.getError();
        return dev.converge.pekko.Effect.refuse(
            RefusalCodes.of(error), String.valueOf(error.getMessage()));
      }
    }
    return outcome;
  }

  void runSideEffects(S state, PersistenceId of) {
    for (Procedure<S> sideEffect : sideEffects) {
      try {
        sideEffect.apply(state);
      } catch (Throwable e) {
        UserCode.rethrowIfFatal(e);
        LOG.error("a side effect of {} failed; its command remains committed", of.id(), e);
      }
    }
  }
}
