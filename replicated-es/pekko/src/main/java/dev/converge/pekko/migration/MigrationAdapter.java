package dev.converge.pekko.migration;

import java.util.Optional;
import java.util.ServiceLoader;

/**
 * A converter of an old application's events, for {@code ./converge migrate}: found by {@link
 * ServiceLoader} on the class path, by the name of the entity type. Has a constructor without
 * arguments.
 *
 * @param <E> the events of the replicated entity
 */
public interface MigrationAdapter<E> {
  /** Returns the name of the entity type that old entities become. */
  String type();

  /**
   * Converts an old event; empty skips it. Must be deterministic, because an interrupted migration
   * starts again.
   *
   * @param old its {@link OldEvent#event} is an {@link OldPayload}
   * @throws RuntimeException if it cannot be read; the migration stops there and says why
   */
  Optional<E> event(OldEvent old);

  /**
   * Maps an old persistence id to an entity id; empty skips the entity.
   *
   * @param prefix what the migrated persistence ids start with, such as {@code Cart|}
   */
  default Optional<String> id(String persistenceId, String prefix) {
    return persistenceId.length() > prefix.length()
        ? Optional.of(persistenceId.substring(prefix.length()))
        : Optional.empty();
  }
}
