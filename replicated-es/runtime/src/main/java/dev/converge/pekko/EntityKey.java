package dev.converge.pekko;

import dev.converge.replica.sql.IdOrder;

/**
 * The identity of an entity. Keys are ordered by type, then by id in {@link IdOrder}.
 *
 * @param type the name of the entity type
 * @param id the entity's id
 */
public record EntityKey(String type, String id) implements Comparable<EntityKey> {
  /** Parses the output of {@link #toString}; the id is empty if the text has no slash. */
  public static EntityKey of(String text) {
    int slash = text.indexOf('/');
    return slash < 0
        ? new EntityKey(text, "")
        : new EntityKey(text.substring(0, slash), text.substring(slash + 1));
  }

  @Override
  public int compareTo(EntityKey other) {
    int byType = type.compareTo(other.type);
    return byType != 0 ? byType : IdOrder.BY_CODE_POINT.compare(id, other.id);
  }

  /** Formats as {@code type/id}. */
  @Override
  public String toString() {
    return type + "/" + id;
  }
}
