package dev.converge.pekko.javadsl;

import dev.converge.crdt.internal.InternalApi;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.ExampleEntity;
import dev.converge.entity.internal.SingleWriter;
import dev.converge.entity.internal.types.ReplyRefs;
import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Defines the type of a {@link ReplicatedEventSourcedBehavior}, and addresses its entities.
 *
 * <pre>{@code
 * EntityType<Command, Event, State> type = ReplicatedEventSourcing.actorType("lot", Lot::new);
 * ConvergeNode node = ConvergeNode.builder(config).serve(type).start();
 * node.attach(system);
 * ActorRef<Command> lot = context.spawn(ReplicatedEventSourcing.behavior(type, "7"), "lot-7");
 * }</pre>
 */
public final class ReplicatedEventSourcing {
  private static final ActorRef<?> NO_REPLY = ReplyRefs.none(ActorRef.class);

  private ReplicatedEventSourcing() {}

  /**
   * Defines an entity type whose commands run in Pekko actors. If the application has not spawned
   * one for an entity, the node starts it for a command, and stops it when it is idle and has no
   * pending single timer.
   *
   * @throws IllegalArgumentException if the name is invalid, or the empty state is null
   */
  public static <C, E, S> EntityType<C, E, S> actorType(
      String name, ActorFactory<C, E, S> factory) {
    return ActorType.define(name, factory, false);
  }

  /** Works like {@link #actorType(String, ActorFactory)} for a class without context and timers. */
  public static <C, E, S> EntityType<C, E, S> actorType(
      String name, Function<ReplicationContext, ReplicatedEventSourcedBehavior<C, E, S>> factory) {
    return actorType(name, (_, _, replication) -> factory.apply(replication));
  }

  /**
   * Works like {@link #actorType(String, ActorFactory)} for a class whose state can be null. Only
   * its handlers see null; entity references and the type's other functions get an empty {@code
   * Optional}.
   */
  public static <C, E, S> EntityType<C, E, Optional<S>> nullableActorType(
      String name, ActorFactory<C, E, S> factory) {
    return ActorType.define(name, factory, true);
  }

  /**
   * Returns the behavior of an entity's actor, for an actor system that has a node. While it runs,
   * it also handles the entity's commands from entity references, HTTP and devices on that node.
   *
   * @throws IllegalArgumentException if the type is not an actor type, or the id is invalid
   */
  public static <C> Behavior<C> behavior(EntityType<C, ?, ?> type, String id) {
    var unused = type.key(id);
    return ActorType.of(type).behavior(context -> ActorSession.of(context, type, id)).narrow();
  }

  /**
   * Works like {@link #behavior(EntityType, String)}, but with an instance that can have further
   * arguments. They must not affect the empty state or the event handler, or else the actor fails.
   */
  @SuppressWarnings("unchecked") // see ActorType
  public static <C, E, S> Behavior<C> behavior(
      EntityType<C, E, ?> type,
      String id,
      Function<ReplicationContext, ReplicatedEventSourcedBehavior<C, E, S>> factory) {
    var unused = type.key(id);
    ActorType actors = ActorType.of(type);
    Function<ReplicationContext, ActorInstance> instance =
        replication ->
            new ActorInstance(
                actors,
                replication,
                (ReplicatedEventSourcedBehavior<Object, Object, Object>) factory.apply(replication),
                true);
    return Behaviors.setup(
            context -> BehaviorActor.start(context, ActorSession.of(context, type, id), instance))
        .narrow();
  }

  /**
   * Defines an entity type without actors, whose commands can share commits and be parts of
   * batches, as {@link EntityType#of(String, java.util.function.Supplier)} does. Add snapshots,
   * timers and reactions with the methods of the result.
   *
   * @throws IllegalArgumentException if the name is invalid, or the empty state is null
   */
  public static <C, E, S> EntityType<C, E, S> entityType(
      String name, Function<PersistenceId, ReplicatedEventSourcedBehavior<C, E, S>> factory) {
    Function<String, ReplicatedEntity<C, E, S>> byId =
        id -> factory.apply(PersistenceId.of(name, id));
    var example = ExampleEntity.of(id -> factory.apply(PersistenceId.of(name, id)));
    if (!example.signalHandler().isEmpty()) {
      throw example.needsActorType("signals");
    }
    if (example.emptyState() == null) {
      throw new IllegalArgumentException(
          "emptyState() of entity type '"
              + name
              + "' returns null; return a state that means empty, or use nullableActorType");
    }
    var type = new EntityType<>(name, EntityType.<C, E, S>of(name, () -> example).events(), byId);
    return SingleWriter.marked(example.retentionCriteria().applyTo(type), example);
  }

  /**
   * Returns the behavior of an actor that stands for an entity, for any actor system in the node's
   * JVM. It passes its messages to {@link ReplicatedEntityRef#tell}. The entity does not depend on
   * it: several such actors share one state, and stopping them does not stop the entity.
   *
   * @throws IllegalArgumentException if the node does not host the type
   */
  public static <C> Behavior<C> behavior(Entities entities, EntityType<C, ?, ?> type, String id) {
    EntityRef<C, ?, ?> entity = entities.get(type, id);
    return Behaviors.setup(context -> {
      var ref = new ReplicatedEntityRef<C>(context.getSystem(), type, entity);
      return Behaviors.receive((_, command) -> {
        ref.tell(command);
        return Behaviors.same();
      });
    });
  }

  /**
   * Returns a reference to an entity, which needs no actor.
   *
   * @param system gets the temporary references of {@code ask}, and each {@link CommandFailed}
   * @throws IllegalArgumentException if the node does not host the type
   */
  public static <C> ReplicatedEntityRef<C> entityRefFor(
      ActorSystem<?> system, Entities entities, EntityType<C, ?, ?> type, String id) {
    return new ReplicatedEntityRef<>(system, type, entities.get(type, id));
  }

  /**
   * Returns the {@code replyTo} for commands whose caller is not an actor: those of timers,
   * reactions, batches, test kits and {@link EntityRef#run(Object)}. It discards replies, and an
   * error reply {@linkplain EffectFactories#reply rejects the command} instead.
   */
  @SuppressWarnings("unchecked") // it accepts any message
  public static <R> ActorRef<R> noReply() {
    return (ActorRef<R>) NO_REPLY;
  }

  /** Returns whether a type's class overrides {@code tagsFor}. */
  @InternalApi
  public static boolean declaresTags(EntityType<?, ?, ?> type) {
    return EventTags.areDeclaredBy(type);
  }

  /** Returns the tags of an entity's event, as its origin would give them. */
  @InternalApi
  public static Set<String> tagsAtOrigin(EntityType<?, ?, ?> type, String id, Folded<?> outcome) {
    return EventTags.atOrigin(type, id, outcome);
  }
}
