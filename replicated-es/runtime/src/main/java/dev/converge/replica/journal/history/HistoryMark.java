package dev.converge.replica.journal.history;

/**
 * A position in an entity's history from which it can be read without the earlier events.
 *
 * @param events the number of events before it
 * @param position a journal position that precedes all other rows of the entity
 * @param dots the dots of the earlier events, as the entity encodes them
 */
public record HistoryMark(long events, long position, String dots) {
  /** In place of {@code events}, names an entity's settled state. Lists of marks leave it out. */
  public static final long SETTLED_STATE = ResultSql.FIRST_KEY + 1;
}
