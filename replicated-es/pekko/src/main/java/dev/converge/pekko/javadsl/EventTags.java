package dev.converge.pekko.javadsl;

import dev.converge.pekko.ActorClasses;
import dev.converge.pekko.EntityType;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Reads the tags of events for the read journal.
 *
 * <p>For Converge's own modules; not part of the API.
 */
public final class EventTags {
  private EventTags() {}

  /** Returns whether a type's class overrides {@code tagsFor}. */
  public static boolean areDeclaredBy(EntityType<?, ?, ?> type) {
    Object behavior = behaviorOf(type, "example");
    return behavior != null
        && Stream.<Class<?>>iterate(
                behavior.getClass(),
                it -> it != ReplicatedEventSourcedBehavior.class,
                Class::getSuperclass)
            .flatMap(it -> Stream.of(it.getDeclaredMethods()))
            .anyMatch(method -> method.getName().equals("tagsFor"));
  }

  /** Returns the tags of an entity's event. */
  public static Set<String> of(EntityType<?, ?, ?> type, String id, Object event) {
    var behavior = behaviorOf(type, id);
    return behavior == null ? Set.of() : behavior.tagsFor(event);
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
