package dev.converge.pekko;

/**
 * Thrown when a row of the entity's journal is corrupt on disk. The entity is unavailable until it
 * is repaired ({@code Entities.repair}); other entities are not affected. The message names the
 * entity and the row.
 */
public final class EntityDamagedException extends RuntimeException {
  private static final long serialVersionUID = 1L;

  public EntityDamagedException(String message) {
    super(message, null, false, false);
  }
}
