package dev.converge.replica.migration;

import java.util.List;
import java.util.concurrent.CompletionStage;

/**
 * Stores migrated events as local events of a replicated entity.
 *
 * @param <E> the entity's event type
 */
public interface MigrationTarget<E> {
  /**
   * Atomically appends events to an entity, skipping those whose request id was already applied.
   * The events keep the given order, each depends on all earlier ones, and each gets the
   * {@linkplain MigratedEvent#time timestamp} that is still available. Completes when they are
   * committed.
   *
   * @param id the entity's id
   * @param events the events; must not be empty
   * @return the number of new events. Fails if they could not be stored or the outcome is unknown;
   *     in that case, retry with the same events
   */
  CompletionStage<Integer> append(String id, List<MigratedEvent<E>> events);
}
