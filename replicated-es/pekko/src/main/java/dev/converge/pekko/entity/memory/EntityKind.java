package dev.converge.pekko.entity.memory;

import dev.converge.engine.fold.EntityModel;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StaleCommands;
import dev.converge.pekko.StateCodec;
import dev.converge.pekko.StoredStates;
import dev.converge.pekko.snapshot.SnapshotCodec;
import org.jspecify.annotations.Nullable;

/**
 * An entity type with what the code of its entities determines: the event schema and the snapshot
 * codec. It is created for each entity, because only an instance reports its schema version.
 *
 * @param snapshotCodec writes snapshots, and reads those that this code could have written; null if
 *     the type stores none
 * @param staleCommands the entity, if it decides commands from beyond the offline horizon
 */
public record EntityKind<C, E, S>(
    EntityType<C, E, S> type,
    EntityModel<S, E> model,
    Schema<E> schema,
    @Nullable SnapshotCodec<S, E> snapshotCodec,
    @Nullable StaleCommands<C, E, S> staleCommands) {
  public static <C, E, S> EntityKind<C, E, S> of(
      EntityType<C, E, S> type, ReplicatedEntity<C, E, S> entity) {
    Schema<E> schema = new Schema<>(type, entity.schemaVersion());
    return new EntityKind<>(
        type,
        entity.model(),
        schema,
        type.states() == null
            ? null
            : new SnapshotCodec<>(schema.complete(), StoredStates.current(type.states())),
        staleCommandsOf(entity));
  }

  @SuppressWarnings("unchecked") // an entity implements it with its own type arguments
  private static <C, E, S> @Nullable StaleCommands<C, E, S> staleCommandsOf(
      ReplicatedEntity<C, E, S> entity) {
    return entity instanceof StaleCommands<?, ?, ?> ? (StaleCommands<C, E, S>) entity : null;
  }

  /** Returns a reader that converts snapshots of other code; null if the type stores none. */
  public @Nullable SnapshotCodec<S, E> convertingCodec() {
    StateCodec<S> states = type.states();
    return states == null
        ? null
        : new SnapshotCodec<>(schema, StoredStates.converting(states, model::emptyState));
  }
}
