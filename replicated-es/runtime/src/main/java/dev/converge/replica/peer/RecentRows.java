package dev.converge.replica.peer;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cache of the most recently committed rows of all logs. Peers mostly lack only these, which
 * saves database reads. It is bounded in bytes, and evicts the oldest commits. Single-threaded;
 * O(1) for each row.
 */
final class RecentRows {
  static final long KEPT_BYTES = 512 << 10;

  private static final LogRow GONE =
      new LogRow(
          ReplicaId.of("gone"),
          1,
          VersionVector.empty(),
          new LogEntry.Floor(VersionVector.empty()),
          0);

  /** Contiguous rows of one log. */
  private static final class Log {
    private final List<LogRow> rows = new ArrayList<>();

    /** The number of evicted entries at the start of {@code rows}. */
    private int gone;

    private long first;

    int size() {
      return rows.size() - gone;
    }

    void removeFirst() {
      gone++;
      first++;
      if (gone > 1_024 && gone > rows.size() / 2) {
        rows.subList(0, gone).clear();
        gone = 0;
      } else {
        rows.set(gone - 1, GONE);
      }
    }
  }

  private long capacity;
  private long keptBytes = KEPT_BYTES;
  private final Map<ReplicaId, Log> logs = new HashMap<>();

  /** The origins of the rows, in eviction order. */
  private final Deque<ReplicaId> order = new ArrayDeque<>();

  private long bytes;

  RecentRows(long capacity) {
    this.capacity = capacity;
  }

  /**
   * Adds a committed row. If it shows that its entity is erased, the entity's other rows lose their
   * contents.
   */
  void add(LogRow added) {
    LogRow row = added;
    if (added.entry() instanceof LogEntry.Event event) {
      if (Erased.shows(event)) {
        erase(event.key());
      }
      row = bare(added);
    }
    Log log = logs.computeIfAbsent(row.origin(), _ -> new Log());
    if (log.size() > 0 && row.lsn() != log.first + log.size()) {
      // Not what a log does; better to ask the database than to be wrong.
      forget(row.origin(), log);
    }
    if (log.size() == 0) {
      log.first = row.lsn();
    }
    log.rows.add(row);
    order.add(row.origin());
    bytes += RowSize.of(row);
    trim();
  }

  /** Changes the capacity, and the bytes that {@link #release} keeps. */
  void resize(long newCapacity, long newKeptBytes) {
    capacity = newCapacity;
    keptBytes = newKeptBytes;
    trim();
  }

  private void trim() {
    while (bytes > capacity && order.size() > 1) {
      evict();
    }
  }

  /** Strips the decoded event, which takes more memory than is counted here. */
  private static LogRow bare(LogRow row) {
    return row.entry() instanceof LogEntry.Event event && event.known() != null
        ? new LogRow(row.origin(), row.lsn(), row.after(), event.bare(), row.position())
        : row;
  }

  /** Strips the contents of an entity's rows. O(rows in memory), as erasures are rare. */
  private void erase(String key) {
    for (Log log : logs.values()) {
      for (int i = log.gone; i < log.rows.size(); i++) {
        LogRow row = log.rows.get(i);
        if (row.entry() instanceof LogEntry.Event event && event.key().equals(key)) {
          LogRow erased = bare(Erased.of(row));
          bytes += RowSize.of(erased) - RowSize.of(row);
          log.rows.set(i, erased);
        }
      }
    }
  }

  private void forget(ReplicaId origin, Log log) {
    while (log.size() > 0) {
      bytes -= RowSize.of(log.rows.get(log.gone));
      log.removeFirst();
    }
    order.removeIf(origin::equals);
  }

  private void evict() {
    ReplicaId origin = order.remove();
    Log log = logs.get(origin);
    if (log != null) {
      bytes -= RowSize.of(log.rows.get(log.gone));
      log.removeFirst();
      if (log.size() == 0) {
        logs.remove(origin);
      }
    }
  }

  /**
   * Drops rows that no peer lacks, as the collector would copy them again and again. The newest
   * stay, to be compared with rows that come twice.
   */
  void release(VersionVector heldByAll) {
    while (bytes > keptBytes) {
      ReplicaId origin = order.element();
      Log log = logs.get(origin);
      if (log == null || log.first > heldByAll.get(origin)) {
        return;
      }
      evict();
    }
  }

  /** Returns one row, if it is in memory. */
  @Nullable LogRow get(ReplicaId origin, long lsn) {
    Log log = logs.get(origin);
    if (log == null || lsn < log.first || lsn >= log.first + log.size()) {
      return null;
    }
    return log.rows.get(log.gone + (int) (lsn - log.first));
  }

  /**
   * Returns the rows from {@code lsn} on, as many as the limits allow, but at least one; none if
   * that one is not in memory.
   */
  List<LogRow> from(ReplicaId origin, long lsn, long upTo, int maxRows, long maxBytes) {
    List<LogRow> found = new ArrayList<>();
    long size = 0;
    for (long at = lsn; at <= upTo && found.size() < maxRows; at++) {
      LogRow row = get(origin, at);
      if (row == null) {
        break;
      }
      size += RowSize.of(row);
      if (!found.isEmpty() && size > maxBytes) {
        break;
      }
      found.add(row);
    }
    return found;
  }

  long bytes() {
    return bytes;
  }
}
