package dev.converge.replica.entity.memory;

import dev.converge.engine.fold.EntityModel;
import dev.converge.engine.internal.fold.CopyingModel;
import dev.converge.entity.internal.SingleWriter;
import dev.converge.entity.internal.SnapshotStates;
import dev.converge.entity.internal.types.BuiltInEntity;
import dev.converge.entity.internal.value.GuardedModel;
import dev.converge.entity.internal.value.HandlerChecks;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.StaleCommands;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.snapshot.SnapshotCodec;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An entity type with what the code of its entities determines: the event schema and the snapshot
 * codec. It is created for each entity, because only an instance reports its schema version.
 *
 * @param snapshotCodec writes snapshots, and reads those that this code could have written; null if
 *     the type stores none
 * @param staleCommands the entity, if it decides commands from beyond the offline horizon
 * @param warnings gets what the type's author should know, but is no alarm
 * @param states null if the type has no snapshots
 */
public record EntityKind<C, E, S>(
    EntityType<C, E, S> type,
    EntityModel<S, E> model,
    Schema<E> schema,
    @Nullable SnapshotCodec<S, E> snapshotCodec,
    @Nullable StaleCommands<C, E, S> staleCommands,
    @Nullable SnapshotStates<S> states,
    boolean isBuiltIn,
    Consumer<String> warnings) {
  private static final Logger LOG = Loggers.of(EntityKind.class);

  public static <C, E, S> EntityKind<C, E, S> of(
      EntityType<C, E, S> type, ReplicatedEntity<C, E, S> entity) {
    return of(type, entity, entity.model(), _ -> {}, _ -> {});
  }

  /** Returns the kind of a live entity, whose handler is checked. */
  public static <C, E, S> EntityKind<C, E, S> checked(
      EntityType<C, E, S> type,
      ReplicatedEntity<C, E, S> entity,
      HandlerChecks checks,
      Consumer<String> findings) {
    Consumer<String> warnings = cause -> warn(type, checks, cause);
    // Registration does not see the class of a type that was defined with a function of the id.
    SingleWriter.requireChoice(SingleWriter.marked(type, entity));
    EntityModel<S, E> model = GuardedModel.checking(entity.model(), checks, findings, warnings);
    return of(type, entity, model, findings, warnings);
  }

  private static <C, E, S> EntityKind<C, E, S> of(
      EntityType<C, E, S> type,
      ReplicatedEntity<C, E, S> entity,
      EntityModel<S, E> model,
      Consumer<String> findings,
      Consumer<String> warnings) {
    Schema<E> schema = new Schema<>(type, entity.schemaVersion());
    SnapshotStates<S> states =
        type.states() == null
            ? null
            : new SnapshotStates<>(type.states(), fields -> reportLacking(findings, fields));
    return new EntityKind<>(
        type,
        model,
        schema,
        states == null ? null : new SnapshotCodec<>(schema.complete(), states.current()),
        staleCommandsOf(entity),
        states,
        entity instanceof BuiltInEntity,
        warnings);
  }

  /** Lists a warning about a type in the status, and logs it once. */
  public static void warn(EntityType<?, ?, ?> type, HandlerChecks checks, String cause) {
    String warning = "entity type '" + type.name() + "': " + cause;
    if (checks.warn(warning)) {
      LOG.warn("{}", warning);
    }
  }

  private static void reportLacking(Consumer<String> findings, String fields) {
    findings.accept(
        ("compacted entities have snapshots that may lack the private fields " + fields)
            + ", and their events are gone. If these fields are only caches, mark them transient."
            + " Otherwise correct the states, with 'converge repair --from NODE' if a node still has the events,"
            + " or accept them by deploying a new revision with migrateState");
  }

  @SuppressWarnings("unchecked") // an entity implements it with its own type arguments
  private static <C, E, S> @Nullable StaleCommands<C, E, S> staleCommandsOf(
      ReplicatedEntity<C, E, S> entity) {
    return entity instanceof StaleCommands<?, ?, ?> ? (StaleCommands<C, E, S>) entity : null;
  }

  /** Returns a state that may be given to an application's code. */
  public S copy(S state) {
    return CopyingModel.copy(model, state);
  }

  /** Returns a reader that converts snapshots of other code; null if the type stores none. */
  public @Nullable SnapshotCodec<S, E> convertingCodec() {
    return states == null
        ? null
        : new SnapshotCodec<>(schema, states.converting(model::emptyState));
  }
}
