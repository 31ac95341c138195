package dev.converge.pekko;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.type.TypeFactory;

/** The type arguments that an entity's class gives to {@link ReplicatedEntity}. */
public record EntityClasses(JavaType commands, JavaType events, JavaType states) {
  /** Reads them off one entity of {@code type}, which is made for the purpose. */
  public static EntityClasses of(EntityType<?, ?, ?> type) {
    return of(type.factory().apply("example"));
  }

  static EntityClasses of(ReplicatedEntity<?, ?, ?> entity) {
    if (entity.getClass().getTypeParameters().length > 0) {
      throw new IllegalArgumentException(
          entity.getClass().getName()
              + " is generic, so its command, event and state types are unknown at run"
              + " time: use a subclass that specifies them");
    }
    JavaType declared =
        TypeFactory.defaultInstance()
            .constructType(entity.getClass())
            .findSuperType(ReplicatedEntity.class);
    return new EntityClasses(
        declared.containedTypeOrUnknown(0),
        declared.containedTypeOrUnknown(1),
        declared.containedTypeOrUnknown(2));
  }
}
