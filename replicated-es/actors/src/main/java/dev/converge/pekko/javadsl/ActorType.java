package dev.converge.pekko.javadsl;

import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import dev.converge.entity.internal.ActorClasses;
import dev.converge.entity.internal.ExampleEntity;
import dev.converge.entity.internal.SingleWriter;
import dev.converge.entity.internal.TypeCodecs.EntityClasses;
import dev.converge.entity.internal.types.ActorSerializers;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.javadsl.internal.EntitiesExtension;
import dev.converge.replica.entity.ActorLink;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import org.apache.pekko.actor.ClassicActorSystemProvider;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.ActorContext;
import org.apache.pekko.actor.typed.javadsl.Behaviors;
import org.apache.pekko.actor.typed.javadsl.TimerScheduler;

/**
 * The entity factory of an actor type, which also creates its actors. The runtime treats commands,
 * events and states as objects; {@link ReplicatedEventSourcing} gives them their types.
 */
@SuppressWarnings("unchecked")
final class ActorType
    implements Function<String, ReplicatedEntity<Object, Object, Object>>, ActorLink.Spawner {
  private static final AtomicLong ACTORS = new AtomicLong();

  final String name;
  private final ActorFactory<Object, Object, Object> factory;
  private final boolean isNullable;
  private final ReplicatedEventSourcedBehavior<Object, Object, Object> example;
  private final SystemSerializers serializers;

  private ActorType(String name, ActorFactory<?, ?, ?> factory, boolean isNullable) {
    this.name = name;
    this.factory = (ActorFactory<Object, Object, Object>) factory;
    this.isNullable = isNullable;
    this.example = ExampleEntity.of(this::withoutActor);
    this.serializers = new SystemSerializers(example.getClass().getClassLoader());
    if (!isNullable && example.emptyState() == null) {
      throw new IllegalArgumentException(
          "emptyState() of entity type '%s' returns null; define it with nullableActorType"
              .formatted(name));
    }
  }

  static <C, E, S> EntityType<C, E, S> define(
      String name, ActorFactory<C, E, ?> factory, boolean isNullable) {
    ActorType actors = new ActorType(name, factory, isNullable);
    var type = new EntityType<>(name, actors.plain().events(), actors);
    return (EntityType<C, E, S>)
        SingleWriter.marked(actors.example.retentionCriteria().applyTo(type), actors.example);
  }

  static ActorType of(EntityType<?, ?, ?> type) {
    if (ActorClasses.of(type) instanceof ActorType actors) {
      return actors;
    }
    throw new IllegalArgumentException(
        "entity type '%s' has no actors; define it with ReplicatedEventSourcing.actorType"
            .formatted(type.name()));
  }

  private EntityType<Object, Object, Object> plain() {
    return EntityType.of(name, () -> ExampleEntity.of(this::withoutActor));
  }

  @Override
  public EntityClasses classes() {
    EntityClasses plain = EntityClasses.of(plain());
    return isNullable
        ? new EntityClasses(
            plain.commands(),
            plain.events(),
            ReferenceType.upgradeFrom(
                TypeFactory.defaultInstance()
                    .constructParametricType(Optional.class, plain.states()),
                plain.states()))
        : plain;
  }

  @Override
  public ReplicatedEntity<Object, Object, Object> apply(String id) {
    ReplicatedEntity<Object, Object, ?> entity =
        isNullable ? new NullableEntity<>(withoutActor(id)) : withoutActor(id);
    return (ReplicatedEntity<Object, Object, Object>) entity;
  }

  /** Returns an instance for folding events and previewing commands. */
  ReplicatedEventSourcedBehavior<Object, Object, Object> withoutActor(String id) {
    ReplicationContext replication = new ReplicationContext(PersistenceId.of(name, id), null);
    AbsentActor absent = new AbsentActor(replication);
    ReplicatedEventSourcedBehavior<Object, Object, Object> instance =
        factory.create(absent.as(ActorContext.class), absent.as(TimerScheduler.class), replication);
    instance.bind(replication);
    return instance;
  }

  /** Returns the state that handlers get for one of the entity; null for an empty one. */
  @SuppressWarnings("NullAway")
  Object unwrap(Object state) {
    return isNullable ? ((Optional<?>) state).orElse(null) : state;
  }

  /** Returns the behavior of an actor whose instance comes from the type's own factory. */
  Behavior<Object> behavior(Function<ActorContext<Object>, ActorSession> session) {
    return Behaviors.setup(
        context -> Behaviors.withTimers(timers -> start(context, timers, session.apply(context))));
  }

  private Behavior<Object> start(
      ActorContext<Object> context, TimerScheduler<Object> timers, ActorSession session) {
    TrackedTimers tracked = session.isManaged ? new TrackedTimers(timers) : null;
    session.timers = tracked;

    var ownTimers = tracked == null ? timers : tracked.timers();
    return BehaviorActor.start(
        context,
        session,
        replication ->
            new ActorInstance(
                this, replication, factory.create(context, ownTimers, replication), false));
  }

  @Override
  public ActorLink.Actor spawn(ActorSystem<?> system, String id, ActorLink link) {
    EntitiesExtension.get(system).lateMessages.watch(system);
    ActorSession session = new ActorSession(system, this, id, link);
    system.systemActorOf(behavior(_ -> session), actorName(name), Props.empty());
    return session;
  }

  @Override
  public ActorSerializers serializers() {
    return serializers;
  }

  @Override
  public void serializeWith(ClassicActorSystemProvider system, boolean isChosen) {
    serializers.use(system.classicSystem(), isChosen);
  }

  /** Returns an unused name for a system actor. */
  static String actorName(String purpose) {
    return "converge-" + purpose + "-actor-" + ACTORS.incrementAndGet();
  }
}
