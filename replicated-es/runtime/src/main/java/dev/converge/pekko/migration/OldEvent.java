package dev.converge.pekko.migration;

/**
 * An event of an ordinary persistent entity, as stored in the old journal.
 *
 * @param persistenceId the entity's persistence id
 * @param sequence the event's sequence number, starting at 1
 * @param writtenMillis when the event was written, in milliseconds since the epoch; 0 if unknown
 * @param event the persisted event
 */
public record OldEvent(String persistenceId, long sequence, long writtenMillis, Object event) {}
