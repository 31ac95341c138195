package dev.converge.pekko.javadsl;

import dev.converge.pekko.Entities;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.wire.ReplyRefs;
import java.util.function.Function;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.ActorSystem;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.javadsl.Behaviors;

/**
 * Defines the type of a {@link ReplicatedEventSourcedBehavior}, and addresses its entities.
 *
 * <pre>{@code
 * EntityType<Command, Event, State> type = ReplicatedEventSourcing.entityType("lot", Lot::new);
 * ConvergeNode node = ConvergeNode.builder(config).serve(type).start();
 * ActorRef<Command> lot = context.spawn(ReplicatedEventSourcing.behavior(node.entities(), type, "7"), "lot-7");
 * }</pre>
 */
public final class ReplicatedEventSourcing {
  private static final ActorRef<?> NO_REPLY = ReplyRefs.none(ActorRef.class);

  private ReplicatedEventSourcing() {}

  /**
   * Defines an entity type, as {@link EntityType#of(String, java.util.function.Supplier)} does. Add
   * snapshots, timers and reactions with the methods of the result.
   *
   * @throws IllegalArgumentException if the name is invalid, the empty state is null, or the event
   *     classes cannot be deserialized
   */
  public static <C, E, S> EntityType<C, E, S> entityType(
      String name, Function<PersistenceId, ReplicatedEventSourcedBehavior<C, E, S>> factory) {
    Function<String, ReplicatedEntity<C, E, S>> byId =
        id -> factory.apply(PersistenceId.of(name, id));
    if (byId.apply("example").emptyState() == null) {
      throw new IllegalArgumentException(
          "emptyState() of entity type '"
              + name
              + "' returns null; return a state that means empty");
    }
    return new EntityType<>(
        name, EntityType.<C, E, S>of(name, () -> byId.apply("example")).events(), byId);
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
    return Behaviors.setup(
        context -> {
          var ref = new ReplicatedEntityRef<C>(context.getSystem(), type.name(), entity);
          return Behaviors.receiveMessage(
              command -> {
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
    return new ReplicatedEntityRef<>(system, type.name(), entities.get(type, id));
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
}
