package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.entity.memory.UnreadableException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.snapshot.EntitySnapshot;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.LoggedEvent;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Reads an entity's rows after a snapshot in the total order, in bounded memory. The journal has
 * them in the order of arrival, so a {@link #scan} first finds the origins, and then their rows are
 * merged. Rows that fit the buffers are read only once. Single-threaded; blocks on the database.
 */
final class OrderedRows {
  /** The rows of the first query, which is the only one for most entities. */
  static final int FIRST_PAGE = 32;

  private static final int PAGE = 500;
  private static final long BUFFER_BYTES = 512 << 10;

  /** The heap of a decoded row beside its bytes. */
  private static final int ROW_BYTES = 200;

  private final ReplicaLog log;
  private final String key;
  private final VersionVector covered;
  private final @Nullable VersionVector upTo;
  private final Map<ReplicaId, Cursor> cursors = new TreeMap<>();

  private int maxEventBytes = Integer.MAX_VALUE;

  /** The dots that the scan has passed; kept only if there is an end. */
  private VersionVector found;

  private long scanned;
  private long end = Long.MAX_VALUE;
  private long last = Long.MAX_VALUE;
  private long firstSkipped = Long.MAX_VALUE;
  private long remaining;
  private long rowsRead;
  private long bytesRead;

  private record Row(LoggedEvent event, HybridTimestamp time, int bytes) {}

  /** The rows of one origin, whose times grow with their positions. */
  private static final class Cursor {
    final ArrayDeque<Row> buffer = new ArrayDeque<>();
    long bytes;

    /** The position up to which its rows were put into the buffer. */
    long readTo;

    /** The position of its last row that the scan has found. */
    long last;
  }

  /**
   * Creates a reader.
   *
   * @param upTo the dots of the last events to read; null for all
   */
  OrderedRows(
      ReplicaLog log, String key, EntitySnapshot<?, ?> start, @Nullable VersionVector upTo) {
    this.log = log;
    this.key = key;
    this.covered = start.covered();
    this.upTo = upTo;
    this.found = start.fold().vector();
    this.scanned = start.position();
  }

  /** Looks for more rows until more than {@code most} are unread; true if it reached the end. */
  boolean scan(long most) {
    while (scanned < end && (upTo == null || !found.covers(upTo))) {
      if (remaining > most) {
        return false;
      }
      // A page may be short because of a damaged row after it, which the next one reports.
      List<LogRow> page = read(scanned);
      if (page.isEmpty()) {
        break;
      }
      page.forEach(this::scanned);
    }
    return true;
  }

  void limitEvents(int maxBytes) {
    maxEventBytes = maxBytes;
  }

  /** Makes scans end with the page that reaches a position. */
  void endAt(long position) {
    end = position;
  }

  void ignoreAfter(long position) {
    end = position;
    last = position;
  }

  private void scanned(LogRow row) {
    scanned = Math.min(last, row.position());
    if (row.position() > last || !isUncovered(row)) {
      return;
    }
    if (upTo != null) {
      Dot dot = decoded(row).record().dot();
      if (!upTo.contains(dot)) {
        firstSkipped = Math.min(firstSkipped, scanned);
        return;
      }
      found = found.contains(dot) ? found : found.with(dot.replica(), dot.sequence());
    }
    remaining++;
    Cursor cursor = cursors.computeIfAbsent(row.origin(), _ -> new Cursor());
    if (cursor.readTo >= cursor.last) {
      boolean hasRoom = cursor.bytes < BUFFER_BYTES;
      if (hasRoom) {
        add(cursor, row);
      }
      cursor.readTo = hasRoom ? scanned : scanned - 1;
    }
    cursor.last = scanned;
  }

  private boolean isUncovered(LogRow row) {
    return row.entry() instanceof LogEntry.Event && row.lsn() > covered.get(row.origin());
  }

  private List<LogRow> read(long after) {
    int rows =
        rowsRead == 0 ? FIRST_PAGE : Math.clamp(BUFFER_BYTES / (averageBytes() + 1), 1, PAGE);
    List<LogRow> page = log.entityRows(key, after, rows, BUFFER_BYTES);
    for (LogRow row : page) {
      rowsRead++;
      int bytes = row.entry() instanceof LogEntry.Event event ? event.encoded().length : 0;
      bytesRead += bytes;
      if (bytes > maxEventBytes) {
        throw new JournalFold.TooLongException(false);
      }
    }
    return page;
  }

  private LoggedEvent decoded(LogRow row) {
    LoggedEvent event = LoggedEvent.of(row, (LogEntry.Event) row.entry());
    try {
      return event.decoded();
    } catch (WireException e) {
      throw new UnreadableException(
          event.where() + " of " + key + " cannot be read: " + e.getMessage(), e);
    }
  }

  private void add(Cursor cursor, LogRow row) {
    LoggedEvent event = decoded(row);
    int bytes = ROW_BYTES + event.encoded().length;
    cursor.buffer.add(new Row(event, event.record().time(), bytes));
    cursor.bytes += bytes;
  }

  /** Reads on until a cursor has a row, and shares each page with the cursors that are near. */
  private void fill(Cursor empty) {
    while (empty.buffer.isEmpty() && empty.readTo < empty.last) {
      long after = empty.readTo;
      List<LogRow> page = read(after);
      long pageEnd = page.isEmpty() ? Long.MAX_VALUE : page.getLast().position();
      cursors.forEach((origin, cursor) -> {
        if (cursor.readTo >= after && cursor.bytes < BUFFER_BYTES) {
          long to = Math.min(pageEnd, cursor.last);
          for (LogRow row : page) {
            if (row.position() > cursor.readTo
                && row.position() <= to
                && row.origin().equals(origin)
                && isUncovered(row)) {
              add(cursor, row);
            }
          }
          cursor.readTo = Math.max(cursor.readTo, to);
        }
      });
    }
  }

  /**
   * Returns the next of the scanned rows: fewer if they are large, more to complete a command, and
   * none at the end.
   */
  List<LoggedEvent> next(int most) {
    List<LoggedEvent> rows = new ArrayList<>();
    boolean isInCommand = false;
    for (long bytes = 0; isInCommand || (rows.size() < most && bytes < BUFFER_BYTES); ) {
      Cursor first = null;
      for (Cursor cursor : cursors.values()) { // by replica, which breaks ties in the total order
        fill(cursor);
        if (!cursor.buffer.isEmpty()
            && (first == null
                || cursor.buffer.getFirst().time().compareTo(first.buffer.getFirst().time()) < 0)) {
          first = cursor;
        }
      }
      if (first == null) {
        remaining = 0;
        break;
      }
      Row row = first.buffer.remove();
      first.bytes -= row.bytes();
      bytes += row.bytes();
      remaining--;
      rows.add(row.event());
      isInCommand = row.event().record().fields().eventsAfter() > 0;
    }
    return rows;
  }

  /** Returns the number of scanned rows that were not returned yet. */
  long remaining() {
    return remaining;
  }

  /** Returns the mean size of the rows read so far. */
  long averageBytes() {
    return bytesRead / Math.max(1, rowsRead);
  }

  /** Returns a position before every uncovered row that was not returned yet. */
  long position() {
    long position = Math.min(scanned, firstSkipped - 1);
    for (Cursor cursor : cursors.values()) {
      if (!cursor.buffer.isEmpty()) {
        position = Math.min(position, cursor.buffer.getFirst().event().position() - 1);
      } else if (cursor.readTo < cursor.last) {
        position = Math.min(position, cursor.readTo);
      }
    }
    return position;
  }
}
