package dev.converge.pekko.javadsl;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.RefusalCodes;
import dev.converge.pekko.javadsl.EffectBuilder.Action;
import dev.converge.replica.entity.ActorLink;
import dev.converge.replica.entity.ActorLink.Request;
import dev.converge.replica.entity.command.WaitingLimit;
import java.util.concurrent.Executor;
import org.apache.pekko.japi.function.Procedure;
import org.jspecify.annotations.Nullable;

/** One command in an actor, from the request for its entity to its side effects. */
final class CommandRun implements ActorLink.Borrower {
  final Request request;
  private final ActorSession session;
  private final ActorInstance instance;
  private final Executor actor;

  /** Whether the actor has had the entity, so that the command may have taken effect. */
  boolean hasBegun;

  /** The handler's exception. */
  @Nullable Throwable thrown;

  private @Nullable Decision decision;

  /** False if the last attempt needed no handler, as for a duplicate request. */
  private boolean isDecisionUsed;

  private record Decision(
      VersionVector version, EffectBuilder<Object, Object> effect, Effect<Object> outcome) {}

  CommandRun(Request request, ActorSession session, ActorInstance instance, Executor actor) {
    this.request = request;
    this.session = session;
    this.instance = instance;
    this.actor = actor;
  }

  @Override
  public void execute(Runnable task) {
    actor.execute(() -> {
      hasBegun = true;
      isDecisionUsed = false;
      thrown = null;
      task.run();
    });
  }

  @Override
  public Effect<Object> handle(Object state, VersionVector version, long parked) {
    try {
      // The handler may have side effects, so a reload alone must not repeat it.
      if (decision == null || !decision.version().equals(version)) {
        decision = decide(session.type.unwrap(state), version, parked);
      }
      isDecisionUsed = true;
      return decision.outcome();
    } catch (Throwable e) {
      thrown = e;
      return Effect.refuse(RefusalCodes.of(e), String.valueOf(e.getMessage()));
    }
  }

  private Decision decide(Object state, VersionVector version, long parked) {
    instance.saw(state);
    Object before = instance.before(state);
    var effect = instance.behavior.handle(state, request.command, parked);
    boolean isIgnored = effect.has(Action.UNHANDLED) && request.options == null;
    Effect<Object> outcome = isIgnored ? Effect.none() : effect.outcome(state);
    if (outcome instanceof Effect.Persist<Object> persist) {
      instance.requireSameFold(before, version, persist.events());
    }
    return new Decision(version, effect, outcome);
  }

  boolean persists() {
    return decision != null && decision.outcome() instanceof Effect.Persist;
  }

  /** Returns whether the effect of a completed command has an action. */
  boolean has(Action action) {
    return isDecisionUsed && decision != null && decision.effect().has(action);
  }

  /** Runs the side effects of a committed command, and then responds, also if one throws. */
  void complete(EntityAnswer<Object> answer) throws Exception {
    isDecisionUsed &= answer.lost() == null;
    Object state = session.type.unwrap(answer.state());
    instance.saw(state);
    if (has(Action.STASH)) {
      session.stash(request, instance.behavior.stashCapacity().orElse(WaitingLimit.DEFAULT));
      return;
    }
    try {
      if (isDecisionUsed && decision != null) {
        for (Procedure<Object> sideEffect : decision.effect().sideEffects()) {
          sideEffect.apply(state);
        }
      }
    } finally {
      request.response.complete(answer);
    }
    if (has(Action.UNSTASH)) {
      session.unstashAll();
    }
  }
}
