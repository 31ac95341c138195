package dev.converge.entity.internal;

import dev.converge.entity.internal.TypeCodecs.EntityClasses;
import dev.converge.entity.internal.types.ActorSerializers;
import dev.converge.pekko.EntityType;
import org.jspecify.annotations.Nullable;

/** The entity factory of a type whose commands are handled by Pekko actors. */
public interface ActorClasses {
  /** Returns the classes of the type's commands, events and states. */
  EntityClasses classes();

  /** Returns the serialization of the actor system that runs the type. */
  ActorSerializers serializers();

  /** Returns the factory of a type; null if the type has no actors. */
  static @Nullable ActorClasses of(EntityType<?, ?, ?> type) {
    return type.factory() instanceof ActorClasses actors ? actors : null;
  }
}
