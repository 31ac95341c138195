package dev.converge.pekko.journal.history;

/**
 * A place in an entity's history from which it can be read, without what comes before.
 *
 * @param events how many events lie before it
 * @param position every row of the entity that is not of one of those is behind this place of the
 *     journal
 * @param dots names those events; as the entity writes it
 */
public record HistoryMark(long events, long position, String dots) {}
