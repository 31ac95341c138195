package dev.converge.replica.journal.history;

/**
 * The encoded results of consecutive events of an entity.
 *
 * @param first the number of events before them
 * @param position a journal position that precedes their rows
 * @param stamp names the conditions under which the results hold; not negative
 */
@SuppressWarnings("ArrayRecordComponent") // never compared
public record ResultRow(long first, long position, long stamp, byte[] content) {}
