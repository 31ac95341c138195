package dev.converge.edge.client.core;

import java.util.Comparator;

/**
 * Identifies an entity.
 *
 * @param type the entity type
 * @param id the entity id
 */
public record EntityName(String type, String id) implements Comparable<EntityName> {
  private static final Comparator<EntityName> ORDER =
      Comparator.comparing(EntityName::type).thenComparing(EntityName::id);

  @Override
  public int compareTo(EntityName other) {
    return ORDER.compare(this, other);
  }

  /** Formats as {@code type/id}. */
  @Override
  public String toString() {
    return type + "/" + id;
  }
}
