package dev.converge.node.entity;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridLogicalClock;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.EventFields;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.internal.fold.FoldRules;
import dev.converge.engine.internal.membership.EventRecoveryPlan;
import dev.converge.engine.internal.replica.EntityReplica;
import dev.converge.engine.internal.sync.SyncLimits;
import dev.converge.pekko.Choice;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EventCodec;
import dev.converge.pekko.OpenConflict;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.SessionToken;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One entity at one replica, with a clock that a test turns by hand. */
public final class Rig<C, E, S> {
  private final ReplicatedEntity<C, E, S> entity;
  private final EventCodec<E> codec;
  private final EntityReplica<S, E> replica;

  public Rig(String name, ReplicatedEntity<C, E, S> entity, EventCodec<E> codec) {
    this.entity = entity;
    this.codec = codec;
    this.replica =
        new EntityReplica<>(ReplicaId.of(name), entity.model(), 100, SyncLimits.events(1_000));
  }

  /** Runs a command at wall time {@code millis}; false if the entity refuses. */
  public boolean run(long millis, C command) {
    return run(millis, command, null, replica.context());
  }

  /** Works like {@link #run(long, Object)}, with a request name and the author's context. */
  boolean run(long millis, C command, @Nullable String request, CausalContext seen) {
    Effect<E> effect =
        entity.onCommand(replica.state(), command, () -> replica.fold().stateSeenBy(seen));
    return perform(millis, effect, request == null ? null : new OriginId(request), seen);
  }

  /** Decides the first open conflict; returns false if the decision is refused. */
  boolean decide(long millis, Choice<C> choice) {
    return perform(
        millis,
        entity.onDecision(replica.state(), conflicts().get(0), choice),
        null,
        replica.context());
  }

  /**
   * Chooses the side of the first conflict at whose dot stands this text, such as {@code "b:2"}.
   */
  boolean choose(long millis, String side) {
    return decide(millis, new Choice.Side<>(Dot.parse(side)));
  }

  /** Returns the conflicts that await a human decision. */
  List<OpenConflict<E>> conflicts() {
    SessionToken token = SessionToken.of(VersionVector.empty());
    return replica.openConflicts().stream()
        .map(one -> new OpenConflict<>("type", "id", one, replica.sides(one.id()), token))
        .toList();
  }

  private boolean perform(
      long millis, Effect<E> effect, @Nullable OriginId request, CausalContext seen) {
    if (effect instanceof Effect.Persist<E> persist) {
      for (E event : persist.events()) {
        byte[] bytes = codec.encode(event);
        E read = codec.decode(bytes);
        replica.applied(
            List.of(
                replica.mint(
                    read,
                    bytes,
                    new HybridLogicalClock(replica.latestTime()).tick(millis).last(),
                    1,
                    request,
                    EventFields.of(FoldRules.NEWEST, null),
                    seen)));
      }
    }
    return !(effect instanceof Effect.Refuse<E>);
  }

  /** Writes the events that only a former incarnation has again, after all events here. */
  void recover(Rig<C, E, S> former) {
    EventRecoveryPlan plan = new EventRecoveryPlan(replica.vector());
    for (ReplicatedEvent<E> old :
        former.replica.missingFor(replica.vector(), SyncLimits.events(1_000)).events()) {
      ReplicatedEvent<E> again =
          replica.mint(
              old.payload(),
              codec.encode(old.payload()),
              replica.latestTime().max(old.time()).next(),
              1,
              EventRecoveryPlan.originOf(old),
              old.fields().withOriginalTime(old.originalTime()),
              plan.contextOf(old));
      replica.applied(List.of(again));
      plan.cameBack(old, again.dot());
    }
  }

  /** Takes in all that {@code other} holds. */
  public void pull(Rig<C, E, S> other) {
    List<ReplicatedEvent<E>> missing =
        other.replica.missingFor(replica.vector(), SyncLimits.events(1_000)).events();
    replica.applied(replica.admit(missing).toPersist());
  }

  /** Returns all that is here. */
  CausalContext context() {
    return replica.context();
  }

  public S state() {
    return replica.state();
  }

  /** Returns the decisions in the order of the fold: the kind, and the reason if there is one. */
  List<String> decisions() {
    return replica.history(0, 1_000).events().stream()
        .map(folded ->
            folded.decision().getClass().getSimpleName()
                + folded.decision().why().map(why -> ": " + why).orElse(""))
        .toList();
  }

  /** Exchanges all events between two replicas. */
  public static <C, E, S> void meet(Rig<C, E, S> a, Rig<C, E, S> b) {
    a.pull(b);
    b.pull(a);
  }
}
