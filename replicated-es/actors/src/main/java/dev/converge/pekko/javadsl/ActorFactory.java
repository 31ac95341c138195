package dev.converge.pekko.javadsl;

import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * Creates the instances of an {@linkplain ReplicatedEventSourcing#actorType actor type}.
 *
 * @param <C> the command type
 * @param <E> the event type
 * @param <S> the state type
 */
@FunctionalInterface
public interface ActorFactory<C, E, S> {
  /**
   * Creates an instance. Nodes also create instances without an actor, to fold events. Their
   * context and timers do nothing, so this must have side effects only through these two.
   */
  ReplicatedEventSourcedBehavior<C, E, S> create(
      ActorContext<C> context, TimerScheduler<C> timers, ReplicationContext replication);
}
