package dev.converge.pekko.javadsl;

import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import dev.converge.replica.entity.ActorLink;
import java.time.Duration;
import java.util.Objects;
import java.util.function.Consumer;
import org.apache.pekko.actor.DeadLetterSuppression;
import org.apache.pekko.actor.NoSerializationVerificationNeeded;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.jspecify.annotations.Nullable;

/**
 * An actor of the node that has given up its entity. It runs no more commands, but passes its
 * messages to the entity's present actor for a grace period.
 */
final class DismissedActor {
  /** Well within the longest delay of Pekko's scheduler. */
  private static final Duration MAX_GRACE = Duration.ofDays(1);

  private record GraceEnded() implements DeadLetterSuppression, NoSerializationVerificationNeeded {}

  private DismissedActor() {}

  static Behavior<Object> start(
      ActorContext<Object> context,
      ActorSession session,
      ActorLink link,
      @Nullable ActorInstance instance,
      Duration grace) {
    Objects.requireNonNull(session.timers).cancelAll();
    // Unlike a cancellation, this also disarms a timeout that is already in the mailbox.
    context.setReceiveTimeout(MAX_GRACE, ActorInbox.Wake.PLAIN);
    context.scheduleOnce(
        grace.compareTo(MAX_GRACE) < 0 ? grace : MAX_GRACE, context.getSelf(), new GraceEnded());
    try {
      if (instance != null) {
        instance.signalNow(PostStop.instance());
      }
    } catch (RuntimeException e) {
      context.getLog().error("the PostStop handler of {} failed", session.id.id(), e);
    }
    session.handOver(link);
    Consumer<Object> entity = forwarder(context.getSystem(), session.id, link.forwarder());
    EntitiesExtension.get(context.getSystem()).lateMessages.redirect(context.getSelf(), entity);
    return Behaviors.receive(
        (_, message) -> {
          if (message instanceof GraceEnded) {
            return Behaviors.stopped();
          } else if (!(message instanceof ActorInbox.Wake)) {
            entity.accept(message);
          }
          return Behaviors.same();
        },
        (_, _) -> Behaviors.same());
  }

  private static Consumer<Object> forwarder(
      ActorSystem<?> system, PersistenceId id, Consumer<ActorLink.Request> entity) {
    return message -> entity.accept(ActorSession.requestFor(system, id, message));
  }
}
