package dev.converge.edge.client.core;

/**
 * Entities that are currently excluded from syncing because of an error. Other entities continue to
 * sync.
 *
 * @param type the entity type
 * @param id an entity id or an id prefix
 * @param isPrefix whether {@code id} is a prefix; the empty prefix denotes all entities of the type
 * @param error the cause
 */
public record SetAside(String type, String id, boolean isPrefix, SyncError error) {}
