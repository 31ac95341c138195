package dev.converge.edge.client.core;

/**
 * Entities that do not sync at present, while all others do.
 *
 * @param type their entity type
 * @param id the id of one entity, or a prefix of ids
 * @param isPrefix whether {@code id} is a prefix; the empty one stands for the whole type
 * @param error the cause
 */
public record SetAside(String type, String id, boolean isPrefix, SyncError error) {}
