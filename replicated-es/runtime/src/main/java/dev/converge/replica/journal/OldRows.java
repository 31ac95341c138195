package dev.converge.replica.journal;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.replica.journal.row.RowKind;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * A cursor that follows each log up to the first row that has to stay, and so names the entities
 * whose rows have become old enough for compaction. Its cost follows the write rate, and not the
 * number of entities. Not thread-safe; blocks on the database.
 */
final class OldRows {
  private static final int PAGE = 500;

  private final LogReader reader;
  private final Map<ReplicaId, Long> passed = new HashMap<>();

  /**
   * The next rows of each log.
   *
   * @param keys the entities of the events among them
   * @param ends the LSN of the last one in each log
   * @param backlog an upper bound of the old rows from these on; 0 if no page was full
   */
  record Page(Set<String> keys, Map<ReplicaId, Long> ends, long backlog) {}

  OldRows(LogReader reader) {
    this.reader = reader;
  }

  /** Reads on, without moving the cursor. */
  Page next(Retention retention) throws SQLException {
    Set<String> keys = new LinkedHashSet<>();
    Map<ReplicaId, Long> ends = new HashMap<>();
    long backlog = 0;
    for (Map.Entry<ReplicaId, Long> floor : retention.floor().entries().entrySet()) {
      ReplicaId origin = floor.getKey();
      long after = passed.getOrDefault(origin, 0L);
      // In a journal that compaction keeps up with, the first row is usually too young.
      if (after >= floor.getValue() || oldRows(origin, after, 1, retention).isEmpty()) {
        continue;
      }
      List<StoredRow> rows = oldRows(origin, after, PAGE, retention);
      for (StoredRow row : rows) {
        ends.put(origin, row.lsn());
        if (row.kind() == RowKind.EVENT.code()) {
          keys.add(row.key());
        }
      }
      backlog += rows.size() == PAGE ? floor.getValue() - after : 0;
    }
    return new Page(keys, ends, backlog);
  }

  private List<StoredRow> oldRows(ReplicaId origin, long after, int limit, Retention retention)
      throws SQLException {
    return reader.logKeys(origin, after, limit).stream()
        .takeWhile(row ->
            retention.mayLeaveJournal(
                origin,
                row.lsn(),
                row.kind() == RowKind.EVENT.code()
                    ? HybridTimestamp.ofPacked(row.time())
                    : HybridTimestamp.ZERO,
                true))
        .toList();
  }

  void pass(Page page) {
    passed.putAll(page.ends());
  }

  void rewind() {
    passed.clear();
  }
}
