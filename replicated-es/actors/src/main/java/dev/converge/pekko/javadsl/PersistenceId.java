package dev.converge.pekko.javadsl;

import dev.converge.entity.internal.types.Keys;

/**
 * The identity of an entity. Unlike in Pekko, it is the same on all replicas.
 *
 * @param entityTypeHint the name of the entity type
 * @param entityId the entity's id within its type
 */
public record PersistenceId(String entityTypeHint, String entityId) {
  /** Returns the persistence id of an entity. */
  public static PersistenceId of(String entityTypeHint, String entityId) {
    return new PersistenceId(entityTypeHint, entityId);
  }

  /**
   * Returns the persistence id whose {@link #id} is given: the entity's id, or {@code type|id}. A
   * behavior may have either, because its type has the name.
   */
  public static PersistenceId ofUniqueId(String id) {
    return new PersistenceId(Keys.typeOf(id), Keys.typeOf(id).isEmpty() ? id : Keys.idOf(id));
  }

  /** Returns the entity's key in the journal, {@code type|id}; without a type, only its id. */
  public String id() {
    return entityTypeHint.isEmpty() ? entityId : Keys.key(entityTypeHint, entityId);
  }

  /** Returns the type's name in an {@link #id}. */
  public static String extractEntityType(String id) {
    return Keys.typeOf(id);
  }

  /** Returns the entity's id in an {@link #id}. */
  public static String extractEntityId(String id) {
    return Keys.idOf(id);
  }
}
