package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.EventRecord;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The result of a command that was applied to an entity's memory.
 *
 * @param state the state after the command
 * @param version the events in that state
 * @param written the events that the command wrote, or those of the request that it duplicates
 * @param events the events to store
 * @param sideEffects see {@link SideEffects}
 */
public record CommandResult<S>(
    S state,
    VersionVector version,
    List<Dot> written,
    List<EventRecord> events,
    @Nullable Consumer<S> sideEffects) {}
