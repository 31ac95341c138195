package dev.converge.pekko.migration;

import java.util.Optional;
import java.util.ServiceLoader;

/**
 * Converts an old application's events for {@code ./converge migrate}. Implementations are
 * discovered in plugins and on the class path with {@link ServiceLoader}, are selected by entity
 * type name, and must have a no-argument constructor.
 *
 * @param <E> the replicated entity's event type
 */
public interface MigrationAdapter<E> {
  /** Returns the name of the target entity type. */
  String type();

  /**
   * Converts an old event; empty skips it. Must be deterministic, because an interrupted migration
   * is repeated.
   *
   * @param old the old event, whose {@link OldEvent#event} is an {@link OldPayload}
   * @throws RuntimeException if the event cannot be read; the migration then stops and reports the
   *     cause
   */
  Optional<E> event(OldEvent old);

  /**
   * Maps an old persistence id to an entity id; empty skips the entity.
   *
   * @param prefix the common prefix of the migrated persistence ids, such as {@code Cart|}
   */
  default Optional<String> id(String persistenceId, String prefix) {
    return persistenceId.length() > prefix.length()
        ? Optional.of(persistenceId.substring(prefix.length()))
        : Optional.empty();
  }
}
