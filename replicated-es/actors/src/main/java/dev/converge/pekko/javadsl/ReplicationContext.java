package dev.converge.pekko.javadsl;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.EventContext;
import dev.converge.replica.entity.ActorLink;
import dev.converge.replica.logging.Loggers;
import java.time.Clock;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * What a behavior knows about its replica, and about the event that it is applying. Everything that
 * the event handler and {@code emptyState} can read here is the same on all replicas.
 */
public final class ReplicationContext {
  private static final Logger LOG = Loggers.of(ReplicationContext.class);
  private static final ReplicaId ANY_REPLICA = new ReplicaId("");
  private static final Set<String> REPORTED = ConcurrentHashMap.newKeySet();

  /** The clock of test kits and of instances without an actor. An actor has that of its node. */
  static final Clock WITHOUT_NODE = Clock.systemUTC();

  /** Not a field, because a background fold uses the same behavior as its live entity. */
  static final ScopedValue<EventContext> EVENT = ScopedValue.newInstance();

  /**
   * The origin of the event in {@code tagsFor}: one object, because programs compare it with ==.
   */
  static final ScopedValue<ReplicaId> TAGGING = ScopedValue.newInstance();

  private final PersistenceId persistenceId;

  /** Null outside an actor, and while the result must not depend on the replica. */
  @Nullable ActorLink link;

  private long lastMillis;

  ReplicationContext(PersistenceId persistenceId, @Nullable ActorLink link) {
    this.persistenceId = persistenceId;
    this.link = link;
  }

  /** Returns the entity's identity. */
  public PersistenceId persistenceId() {
    return persistenceId;
  }

  /** Returns the entity's id within its type. */
  public String entityId() {
    return persistenceId.entityId();
  }

  /**
   * Returns the actor's replica. In {@code emptyState} and without an actor, its name is empty. In
   * {@code tagsFor}, it is the event's {@link #origin}.
   */
  public ReplicaId replicaId() {
    if (TAGGING.isBound()) {
      return origin();
    }
    return rejectsInEventHandler("replicaId") || link == null
        ? ANY_REPLICA
        : new ReplicaId(link.replica());
  }

  /** Returns the present replicas; none in {@code emptyState} and without an actor. */
  public Set<ReplicaId> getAllReplicas() {
    return rejectsInEventHandler("getAllReplicas") || link == null
        ? Set.of()
        : link.replicas().stream().map(ReplicaId::new).collect(Collectors.toUnmodifiableSet());
  }

  /** Returns the replica that wrote the event. Only for the event handler and {@code tagsFor}. */
  public ReplicaId origin() {
    return TAGGING.isBound() ? TAGGING.get() : new ReplicaId(event("origin").replica().name());
  }

  /** Returns {@link EventContext#concurrent}. Only for the event handler and {@code tagsFor}. */
  public boolean concurrent() {
    return event("concurrent").concurrent();
  }

  /**
   * Returns the event and all that its author had seen. Only for the event handler and {@code
   * tagsFor}.
   */
  public VersionVector vectorClock() {
    EventContext event = event("vectorClock");
    return event.dependencies().vector().with(event.replica(), event.dot().sequence());
  }

  /** Returns a time that increases with each call; in the event handler, the time of the event. */
  public long currentTimeMillis() {
    if (EVENT.isBound()) {
      return EVENT.get().originalTime().millis();
    }
    lastMillis = Math.max(lastMillis + 1, link == null ? WITHOUT_NODE.millis() : link.nowMillis());
    return lastMillis;
  }

  private static EventContext event(String method) {
    if (!EVENT.isBound()) {
      throw new IllegalStateException(
          method + "() describes an event, so only the event handler and tagsFor can call it");
    }
    return EVENT.get();
  }

  /**
   * Reports a call that the event handler must not make, and returns whether this is one. It does
   * not throw, because a branch for concurrent events would then make the entity unreadable.
   */
  boolean rejectsInEventHandler(String method) {
    boolean rejects = EVENT.isBound() && !TAGGING.isBound();
    if (rejects && REPORTED.add(persistenceId.entityTypeHint() + " " + method)) {
      LOG.error(
          "the event handler of entity type '{}' calls {}(), which has no effect or an empty result there, because"
              + " the handler runs outside the actor, again for late events, and alike on all replicas; move the call to the signal EventApplied",
          persistenceId.entityTypeHint(),
          method);
    }
    return rejects;
  }
}
