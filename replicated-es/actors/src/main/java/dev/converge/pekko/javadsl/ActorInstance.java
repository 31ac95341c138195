package dev.converge.pekko.javadsl;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.fold.Lineage;
import dev.converge.entity.internal.value.Copies;
import dev.converge.entity.internal.value.Differences;
import dev.converge.replica.entity.ActorLink;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.apache.pekko.actor.typed.PostStop;
import org.apache.pekko.actor.typed.PreRestart;
import org.apache.pekko.actor.typed.Signal;
import org.jspecify.annotations.Nullable;

/** The application's instance of a behavior in one actor. Confined to that actor. */
final class ActorInstance {
  final ReplicatedEventSourcedBehavior<Object, Object, Object> behavior;
  final ReplicationContext replication;
  final SignalHandler<Object> signals;

  /** The type's instance, if this one comes from another factory and so may fold differently. */
  private final @Nullable ReplicatedEventSourcedBehavior<Object, Object, Object> folding;

  private final boolean keepsState;

  /** The last state that the actor has seen, if a signal needs it at once; else the empty one. */
  private Object lastState;

  ActorInstance(
      ActorType type,
      ReplicationContext replication,
      ReplicatedEventSourcedBehavior<Object, Object, Object> behavior,
      boolean isCustom) {
    behavior.bind(replication);
    this.behavior = behavior;
    this.replication = replication;
    this.signals = behavior.signalHandler();
    this.keepsState =
        signals.mayHandle(PostStop.instance().getClass())
            || signals.mayHandle(PreRestart.instance().getClass());
    ActorLink link = replication.link;
    replication.link = null;
    this.lastState = behavior.emptyState();
    replication.link = link;
    this.folding = isCustom ? type.withoutActor(replication.entityId()) : null;
    if (folding != null) {
      requireEqual("emptyState()", lastState, folding.emptyState());
    }
  }

  void saw(Object state) {
    if (keepsState) {
      lastState = state;
    }
  }

  /** Delivers a signal that cannot wait for a read; returns whether it was handled. */
  boolean signalNow(Signal signal) {
    return signals.handle(lastState, signal);
  }

  /**
   * Returns a state that the command handler cannot modify, if {@link #requireSameFold} needs one.
   */
  Object before(Object state) {
    return folding == null ? state : Copies.of(state);
  }

  /**
   * Refuses events on which the actor's constructor arguments would have an effect that is lost.
   */
  void requireSameFold(Object before, VersionVector version, List<Object> events) {
    if (folding == null) {
      return;
    }
    var own = trial(behavior, before);
    var folded = trial(folding, before);
    var replica = new ReplicaId(replication.replicaId().id(), 1);
    for (Object event : events) {
      if (own.isOpaque()) {
        return; // the handlers would modify the entity's own state
      }
      EventContext context =
          EventContext.of(
              eventAfter(
                  version, replica, Objects.requireNonNull(replication.link).nowMillis(), event),
              Decision.apply(),
              List.of());
      own.apply(event, context);
      folded.apply(event, context);
      requireEqual(
          "the state after " + event.getClass().getSimpleName(), own.keep(), folded.keep());
    }
  }

  private static Lineage<Optional<Object>, Object> trial(
      ReplicatedEventSourcedBehavior<Object, Object, Object> behavior, Object state) {
    return Lineage.of(new NullableEntity<>(behavior).model(), Optional.ofNullable(state));
  }

  /** Returns an event that is not stored, for calling an event handler. */
  static ReplicatedEvent<Object> eventAfter(
      VersionVector version, ReplicaId replica, long millis, Object payload) {
    var time = new HybridTimestamp(millis, 0);
    return ReplicatedEvent.of(
        version.next(replica),
        time,
        CausalContext.of(version),
        1,
        null,
        EventFields.NONE,
        payload,
        new byte[0]);
  }

  private void requireEqual(String what, Object own, Object folded) {
    if (Differences.find(
            Differences.Mode.REPEATED, Optional.ofNullable(own), Optional.ofNullable(folded), true)
        != null) {
      throw new IllegalStateException(
          ("%s of %s differs between the actor's instance and that of its type, with which all replicas fold events."
                  + " It must not depend on the actor's arguments, fields or replica, or on a clock; put such values into an event")
              .formatted(what, replication.persistenceId().id()));
    }
  }
}
