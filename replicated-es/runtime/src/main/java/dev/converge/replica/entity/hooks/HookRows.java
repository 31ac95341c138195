package dev.converge.replica.entity.hooks;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.Keys;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.entity.hooks.HookQueue.Entry;
import dev.converge.replica.entity.hooks.RetrySchedule.Retry;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Reads the events of one log that need a hook. All methods but {@link #entry} block. */
final class HookRows {
  private static final Logger LOG = Loggers.of(HookRows.class);
  private static final int LOG_PAGE = 500;
  private static final long LOG_PAGE_BYTES = 1L << 20;
  private static final int ENTITY_PAGE = 20;

  /** Rows that need no hook take no room. Those that find none are read again, so they are few. */
  private static final int SPARE_ROWS = 10;

  private final ReplicaLog log;
  private final ReplicaId origin;
  private final HookLedger ledger;
  private final boolean withErasures;

  /** An event and its position in the journal. */
  record Found(Entry entry, long position) {}

  HookRows(ReplicaLog log, ReplicaId origin, HookLedger ledger, boolean withErasures) {
    this.withErasures = withErasures;
    this.log = log;
    this.origin = origin;
    this.ledger = ledger;
  }

  /** Returns a row's event; null if the row needs no hook. */
  @Nullable Entry entry(LogRow row) {
    if (!(row.entry() instanceof LogEntry.Event event)
        || !ledger.isHooked(Keys.typeOf(event.key()), origin, row.lsn())) {
      return null;
    }
    try {
      EventRecord record = event.record();
      boolean isErasure = Erased.isRecord(record);
      return (isErasure ? withErasures : !log.isErased(event.key()))
          ? new Entry(row.lsn(), event.key(), record.dot(), record.time(), isErasure)
          : null;
    } catch (WireException e) {
      LOG.error("cannot read row {} of {}; its hook is not called", row.lsn(), origin, e);
      return null;
    }
  }

  /** Returns the next page of the log, for a queue with room for so many events. */
  List<LogRow> after(long lsn, int room) {
    return log.log(origin, lsn, Math.min(LOG_PAGE, room + SPARE_ROWS), LOG_PAGE_BYTES);
  }

  /** Returns the events at these LSNs that still need a hook. */
  List<Entry> at(List<Long> lsns) {
    return lsns.stream()
        .flatMap(lsn -> log.row(origin, lsn).stream())
        .map(this::entry)
        .filter(Objects::nonNull)
        .toList();
  }

  /** Finds the event that a retry is for; empty if none of its events waits any more. */
  Optional<Found> first(Retry retry) {
    // After a failure it is the very next row of the log, which avoids reading the entity's rows.
    Optional<Found> next = log.row(origin, retry.after() + 1).map(row -> found(row, retry));
    if (next.isPresent()) {
      return next;
    }
    long position = retry.position();
    while (true) {
      List<LogRow> page = log.entityRows(retry.key(), position, ENTITY_PAGE);
      if (page.isEmpty()) {
        return Optional.empty();
      }
      for (LogRow row : page) {
        position = row.position();
        Found found = found(row, retry);
        if (found != null) {
          return Optional.of(found);
        }
      }
    }
  }

  /** Returns at most so many of an entity's events that are earlier than {@code next} and open. */
  List<Entry> openBefore(Entry next, HookProgress progress, int most) {
    String key = next.key();
    long done = progress.doneUpTo(key);
    long position = log.row(origin, done + 1).map(row -> row.position() - 1).orElse(0L);
    List<Entry> open = new ArrayList<>();
    while (true) {
      List<LogRow> page = log.entityRows(key, position, ENTITY_PAGE);
      for (LogRow row : page) {
        position = row.position();
        Entry entry = row.origin().equals(origin) && row.lsn() > done ? entry(row) : null;
        if (entry != null && (!entry.precedes(next) || open.size() == most)) {
          return open;
        }
        if (entry != null && progress.isOpen(key, entry.lsn())) {
          open.add(entry);
        }
      }
      if (page.isEmpty()) {
        return open;
      }
    }
  }

  private @Nullable Found found(LogRow row, Retry retry) {
    boolean waits =
        row.origin().equals(origin) && row.lsn() > retry.after() && row.lsn() <= retry.last();
    Entry entry = waits ? entry(row) : null;
    return entry != null && entry.key().equals(retry.key())
        ? new Found(entry, row.position())
        : null;
  }
}
