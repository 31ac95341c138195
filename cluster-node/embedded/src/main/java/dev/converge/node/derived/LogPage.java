package dev.converge.node.derived;

import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The entities that consecutive rows of one log have changed. Pure.
 *
 * @param latest the LSN of each entity's last event, by key
 * @param last the LSN at which the page ends
 * @param compactedTo the highest LSN that was compacted before it could be read; 0 for none
 */
public record LogPage(Map<String, Long> latest, long last, long compactedTo) {
  /**
   * Summarizes the rows that the journal returned.
   *
   * @param after the LSN after which they were requested
   * @param held a later LSN that the log had reached before the request
   */
  public static LogPage of(List<LogRow> rows, long after, long held) {
    if (rows.isEmpty()) {
      return new LogPage(Map.of(), held, held);
    }
    Map<String, Long> latest = new TreeMap<>();
    long last = after;
    long compactedTo = 0;
    for (LogRow row : rows) {
      if (row.lsn() > last + 1) {
        compactedTo = row.lsn() - 1;
      }
      last = row.lsn();
      if (row.entry() instanceof LogEntry.Event event) {
        latest.put(event.key(), last);
      }
    }
    return new LogPage(latest, last, compactedTo);
  }

  /** Returns whether no row is missing, so that the page names every changed entity. */
  public boolean isComplete() {
    return compactedTo == 0;
  }
}
