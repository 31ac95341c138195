package dev.converge.replica.membership.loss;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Reads the end of a former incarnation's log as whole writes. Blocks; one thread at a time. */
final class TailReader {
  private static final int PAGE = 256;

  /**
   * One event, or one batch.
   *
   * @param lsn that of its first row
   * @param events by entity; a damaged row adds only its entity
   * @param damage why it cannot be recovered; null if it is intact
   */
  record Unit(
      long lsn, Map<String, List<EventRecord>> events, boolean isBatch, @Nullable String damage) {
    /** Returns the parts of some of its entities. */
    Unit only(Predicate<String> keys) {
      Map<String, List<EventRecord>> parts = new LinkedHashMap<>(events);
      parts.keySet().removeIf(keys.negate());
      return new Unit(lsn, parts, isBatch, damage);
    }
  }

  private final ReplicaLog log;
  private final long pageBytes;
  private final long end;
  private long position;
  private long compacted;

  // The unit that is being read, which can span pages.
  private Map<String, List<EventRecord>> events = new LinkedHashMap<>();
  private long first;
  private long batchEnd;
  private @Nullable String damage;

  TailReader(ReplicaLog log, long after, long pageBytes) {
    this.log = log;
    this.position = after;
    this.pageBytes = pageBytes;
    this.end = log.held().get(log.self());
  }

  long rowsLeft() {
    return Math.max(0, end - position);
  }

  /** Returns how many of the rows that were passed are compacted, and so cannot be recovered. */
  long compacted() {
    return compacted;
  }

  /** Returns the writes that end in the next page. After an exception, it can be called again. */
  List<Unit> next() {
    List<Unit> units = new ArrayList<>();
    try {
      List<LogRow> rows = log.log(log.self(), position, PAGE, pageBytes);
      rows.forEach(row -> read(row, units));
      if (rows.isEmpty()) {
        compacted += rowsLeft();
        position = end;
      }
    } catch (DamagedRowException e) {
      position = Math.max(position + 1, e.lsn());
      damaged(e.persistenceId(), e, units);
    }
    if (rowsLeft() == 0) {
      finish(units);
    }
    return units;
  }

  private void read(LogRow row, List<Unit> units) {
    compacted += row.lsn() - position - 1;
    position = row.lsn();
    if (!(row.entry() instanceof LogEntry.Event event)) {
      finish(units);
      return;
    }
    EventRecord record;
    try {
      record = event.record();
    } catch (WireException e) {
      damaged(event.key(), e, units);
      return;
    }
    BatchMark mark = BatchMark.of(record.fields());
    if (mark == null) {
      finish(units);
    } else {
      batchEnd = position + mark.following();
    }
    eventsOf(event.key()).add(record);
    if (position >= batchEnd) {
      finish(units);
    }
  }

  /** Leaves the unit open unless a batch ends here, because the row may be the first of a batch. */
  private void damaged(String key, RuntimeException error, List<Unit> units) {
    if (!key.isEmpty()) {
      eventsOf(key);
      damage = "row %s of its log is damaged (%s)".formatted(position, error.getMessage());
    }
    if (position == batchEnd) {
      finish(units);
    }
  }

  private List<EventRecord> eventsOf(String key) {
    first = events.isEmpty() ? position : first;
    return events.computeIfAbsent(key, _ -> new ArrayList<>());
  }

  private void finish(List<Unit> units) {
    if (!events.isEmpty()) {
      units.add(new Unit(first, events, batchEnd > 0, damage));
    }
    events = new LinkedHashMap<>();
    batchEnd = 0;
    damage = null;
  }
}
