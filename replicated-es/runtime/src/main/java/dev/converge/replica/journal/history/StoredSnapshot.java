package dev.converge.replica.journal.history;

/**
 * An entity's snapshot as it is stored, and as Pekko Persistence passes it to the entity.
 *
 * @param bytes as they were given to {@code JournalDatabase.saveCheckpoint}
 * @param position replay starts after it
 */
@SuppressWarnings("ArrayRecordComponent") // never compared; a copy would cost
public record StoredSnapshot(byte[] bytes, long position) {}
