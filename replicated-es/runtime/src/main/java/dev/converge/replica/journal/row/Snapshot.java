package dev.converge.replica.journal.row;

import dev.converge.replica.wire.ConvergeSerializer;

/**
 * The snapshot of an ordinary persistent actor, or of an entity ({@link #isOfEntity}).
 *
 * @param persistenceId the id of the actor or entity
 * @param position replay starts after it
 * @param created wall milliseconds
 * @param serializer identifier of the serializer that wrote {@code payload}
 * @param manifest that serializer's manifest
 * @param payload the bytes
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record Snapshot(
    String persistenceId,
    long position,
    long created,
    int serializer,
    String manifest,
    byte[] payload) {
  public static final String ENTITY_MANIFEST = "checkpoint";

  public static Snapshot ofEntity(String persistenceId, long position, long created, byte[] bytes) {
    return new Snapshot(
        persistenceId, position, created, ConvergeSerializer.IDENTIFIER, ENTITY_MANIFEST, bytes);
  }

  public boolean isOfEntity() {
    return serializer == ConvergeSerializer.IDENTIFIER && manifest.equals(ENTITY_MANIFEST);
  }
}
