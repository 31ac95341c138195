package dev.converge.pekko.javadsl;

import dev.converge.engine.fold.EventContext;
import dev.converge.engine.fold.Folded;
import dev.converge.entity.internal.ActorClasses;
import dev.converge.entity.internal.ExampleEntity;
import dev.converge.pekko.EntityType;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads the tags of events for the read journal. */
final class EventTags {
  private EventTags() {}

  static boolean areDeclaredBy(EntityType<?, ?, ?> type) {
    Object behavior = ExampleEntity.of(id -> behaviorOf(type, id));
    return behavior != null
        && Stream.<Class<?>>iterate(
                behavior.getClass(),
                it -> it != ReplicatedEventSourcedBehavior.class,
                Class::getSuperclass)
            .flatMap(it -> Stream.of(it.getDeclaredMethods()))
            .anyMatch(method -> method.getName().equals("tagsFor"));
  }

  static Set<String> atOrigin(EntityType<?, ?, ?> type, String id, Folded<?> outcome) {
    // The constructor must not see the event's context.
    var behavior = behaviorOf(type, id);
    return behavior == null
        ? Set.of()
        : ScopedValue.where(
                ReplicationContext.EVENT,
                EventContext.of(outcome.event(), outcome.decision(), List.of()))
            .where(ReplicationContext.TAGGING, new ReplicaId(outcome.event().replica().name()))
            .call(() -> behavior.tagsFor(outcome.effect().orElseThrow()));
  }

  @SuppressWarnings("unchecked") // callers have events of this type
  private static @Nullable ReplicatedEventSourcedBehavior<?, Object, ?> behaviorOf(
      EntityType<?, ?, ?> type, String id) {
    Object entity =
        ActorClasses.of(type) instanceof ActorType actors
            ? actors.withoutActor(id)
            : type.factory().apply(id);
    return entity instanceof ReplicatedEventSourcedBehavior
        ? (ReplicatedEventSourcedBehavior<?, Object, ?>) entity
        : null;
  }
}
