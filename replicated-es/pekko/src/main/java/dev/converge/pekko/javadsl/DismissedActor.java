package dev.converge.pekko.javadsl;

import dev.converge.pekko.entity.ActorLink;
import java.time.Duration;
import java.util.Objects;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.ExtensibleBehavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.Signal;
import org.apache.pekko.actor.typed.TypedActorContext;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * An actor of the node that has given up its entity. It runs no more commands, but passes its
 * messages to the entity's present actor, for a grace period and until all its results have
 * arrived.
 */
final class DismissedActor extends ExtensibleBehavior<Object> {
  /** Well within the longest delay of Pekko's scheduler. */
  private static final Duration MAX_GRACE = Duration.ofDays(1);

  private record GraceEnded() implements DeadLetterSuppression, NoSerializationVerificationNeeded {}

  private final ActorContext<Object> context;
  private final ActorSession session;
  private final ActorLink link;
  private final PendingWork pending;

  /** Null once it has had {@code PostStop}, which could close what a result still needs. */
  private @Nullable ActorInstance instance;

  private boolean hasGraceEnded;

  private DismissedActor(
      ActorContext<Object> context,
      ActorSession session,
      ActorLink link,
      @Nullable ActorInstance instance) {
    this.context = context;
    this.session = session;
    this.link = link;
    this.pending = Objects.requireNonNull(session.pending);
    this.instance = instance;
  }

  static Behavior<Object> start(
      ActorContext<Object> context,
      ActorSession session,
      ActorLink link,
      @Nullable ActorInstance instance,
      Duration grace) {
    DismissedActor actor = new DismissedActor(context, session, link, instance);
    actor.pending.dismiss(session.id);
    // Unlike a cancellation, this also disarms a timeout that is already in the mailbox.
    context.setReceiveTimeout(MAX_GRACE, ActorInbox.Wake.PLAIN);
    context.scheduleOnce(
        grace.compareTo(MAX_GRACE) < 0 ? grace : MAX_GRACE, context.getSelf(), new GraceEnded());
    if (!actor.pending.awaitsResults()) {
      actor.stopInstance();
    }
    session.handOver(link);
    return actor;
  }

  @Override
  public Behavior<Object> receive(TypedActorContext<Object> ignored, Object message) {
    if (message instanceof GraceEnded) {
      hasGraceEnded = true;
    } else if (!(message instanceof ActorInbox.Wake)) {
      link.forward(session.requestFor(message));
    }
    if (pending.awaitsResults()) {
      return Behaviors.same();
    }
    stopInstance();
    return hasGraceEnded ? Behaviors.stopped() : Behaviors.same();
  }

  @Override
  public Behavior<Object> receiveSignal(TypedActorContext<Object> ignored, Signal signal) {
    if (signal instanceof PostStop) {
      stopInstance();
    }
    return Behaviors.same();
  }

  private void stopInstance() {
    ActorInstance user = instance;
    instance = null;
    try {
      if (user != null) {
        user.signalNow(PostStop.instance());
      }
    } catch (RuntimeException e) {
      context.getLog().error("the PostStop handler of {} failed", session.id.id(), e);
    }
  }
}
