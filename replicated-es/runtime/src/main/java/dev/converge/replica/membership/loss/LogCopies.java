package dev.converge.replica.membership.loss;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.internal.membership.EventRecoveryPlan;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.RowHash;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One log, as a former journal and the present one have it. Equal positions are not equal rows: a
 * node that starts from an older copy of its database writes other rows at positions that the
 * members have already. All methods block.
 */
record LogCopies(ReplicaLog former, ReplicaLog present, ReplicaId origin) {
  /** Bounds the examination of another node's log. A restore loses its end, so that decides. */
  private static final int LAST_ROWS = 1_000;

  private static final int PAGE = 256;
  private static final long PAGE_BYTES = 4 << 20;

  /**
   * Where two copies part.
   *
   * @param after the position before the first row that differs
   * @param undecided the number of events up to there that cannot be compared
   */
  record Divergence(long after, long undecided) {}

  /**
   * Compares the rows from an end back to the last equal event.
   *
   * @param confirmed the position up to which rows that cannot be compared count as equal
   * @param maxRows how many rows to read without finding a difference
   */
  Divergence divergence(long end, long confirmed, long maxRows) {
    long after = end;
    long undecided = 0;
    for (long lsn = end; lsn > 0 && after - lsn < maxRows; lsn--) {
      LogRow own = readable(former, lsn);
      LogRow theirs = readable(present, lsn);
      if (own == null || theirs == null) {
        if (lsn <= confirmed) {
          break;
        }
        undecided += own == null || own.entry() instanceof LogEntry.Event ? 1 : 0;
      } else if (!isSame(own, theirs)) {
        after = lsn - 1;
        undecided = 0;
      } else if (own.entry() instanceof LogEntry.Event) {
        break; // two branches of a log can have the same floor, but not the same event
      }
    }
    return new Divergence(after, undecided);
  }

  /**
   * Returns the position up to which another node's log is equal. Compacted rows count as equal, or
   * every return after a release would raise an alarm.
   */
  long sameUpTo(long end) {
    return divergence(end, 0, LAST_ROWS).after();
  }

  /** Returns whether the former journal has a row that the present one is not known to have. */
  boolean differsAt(long lsn) {
    LogRow own = readable(former, lsn);
    LogRow theirs = readable(present, lsn);
    return own != null && (theirs == null || !isSame(own, theirs));
  }

  /** Only events are ever compacted, so a missing row was one. */
  boolean mayHaveEventAfter(long position) {
    for (long lsn = position + 1; lsn <= formerEnd(); lsn++) {
      LogRow row = readable(former, lsn);
      if (row == null || row.entry() instanceof LogEntry.Event) {
        return true;
      }
    }
    return false;
  }

  /** Returns whether the events after a cut-off were written again, under their request ids. */
  boolean areRecoveredAfter(long cutOff) {
    Map<String, Set<OriginId>> requests = new HashMap<>();
    try {
      for (long lsn = Math.max(cutOff, formerEnd() - LAST_ROWS) + 1; lsn <= formerEnd(); lsn++) {
        LogRow row = former.row(origin, lsn).orElse(null);
        if (row == null) {
          return false;
        } else if (row.entry() instanceof LogEntry.Event event && !isErased(event.key())) {
          requests.computeIfAbsent(event.key(), _ -> new HashSet<>()).add(requestOf(event));
        }
      }
      return requests.entrySet().stream().allMatch(it -> arePresent(it.getKey(), it.getValue()));
    } catch (DamagedRowException | WireException e) {
      return false;
    }
  }

  private boolean isErased(String key) {
    return former.isErased(key) || present.isErased(key);
  }

  private boolean arePresent(String key, Set<OriginId> requests) {
    Set<OriginId> missing = new HashSet<>(requests);
    for (long position = 0; !missing.isEmpty(); ) {
      List<LogRow> page = present.entityRows(key, position, PAGE, PAGE_BYTES);
      if (page.isEmpty()) {
        return false;
      }
      for (LogRow row : page) {
        position = row.position();
        if (row.entry() instanceof LogEntry.Event event) {
          missing.remove(requestOf(event));
        }
      }
    }
    return true;
  }

  private static OriginId requestOf(LogEntry.Event event) {
    EventRecord record = event.record();
    return EventRecoveryPlan.originOf(record.event(record.payload())).request();
  }

  long formerEnd() {
    return former.held().get(origin);
  }

  /** Describes the former journal's rows after a position, for an alarm. */
  String rowsAfter(long position) {
    return "rows %s to %s of %s".formatted(position + 1, formerEnd(), origin);
  }

  /** Returns null for a row that is compacted or damaged. */
  private @Nullable LogRow readable(ReplicaLog log, long lsn) {
    try {
      return log.row(origin, lsn).orElse(null);
    } catch (DamagedRowException e) {
      return null;
    }
  }

  /** One side may know already that the row's entity is erased. */
  private static boolean isSame(LogRow own, LogRow theirs) {
    try {
      return hasSameHash(own, theirs)
          || hasSameHash(Erased.of(own), theirs)
          || hasSameHash(own, Erased.of(theirs));
    } catch (WireException e) {
      return false; // the recovery reports the row as damaged
    }
  }

  private static boolean hasSameHash(LogRow one, LogRow other) {
    return Arrays.equals(RowHash.of(one), RowHash.of(other));
  }
}
