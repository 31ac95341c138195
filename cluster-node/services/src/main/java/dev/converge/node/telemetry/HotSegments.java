package dev.converge.node.telemetry;

import dev.converge.entity.internal.types.EventRecord;
import dev.converge.entity.internal.types.WireException;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.telemetry.Reading;
import dev.converge.telemetry.TelemetryType;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;

/**
 * A cursor over the events of a device that the cold files lack, in the order of the journal. It
 * advances a manifest in memory, whose summary drops duplicates. Blocks; not thread-safe.
 */
final class HotSegments {
  private static final int PAGE = 16;

  /** The rows of an entity, as {@code ReplicaLog} has them. */
  interface Rows {
    List<LogRow> entityRows(String key, long afterPosition, int maxRows);
  }

  /** The journal of one replica. Its positions mean nothing in that of another. */
  record Journal(String replica, Rows rows, Function<String, Optional<BaseSnapshot>> base) {}

  private record Row(long position, EventRecord event) {
    String replica() {
      return event.dot().replica().toString();
    }
  }

  private final Journal journal;
  private final String key;
  private final Manifest manifest;
  private final Deque<Row> page = new ArrayDeque<>();
  private long fetched;

  HotSegments(Journal journal, String device, Manifest manifest) {
    this.journal = journal;
    this.key = TelemetryType.TYPE.key(device);
    this.manifest = manifest;
    // A restore or a new join renumbers the journal; then the times alone tell what is archived.
    fetched = Math.max(0, manifest.position - 1);
    fetch(1);
    Row mark = page.poll();
    if (mark == null
        || mark.position() != manifest.position
        || !journal.replica().equals(manifest.replica)
        || mark.event().time().packed() != manifest.times.getOrDefault(mark.replica(), -1L)) {
      fetched = 0;
    }
  }

  private boolean fetch(int count) {
    List<LogRow> rows = journal.rows().entityRows(key, fetched, count);
    for (LogRow row : rows) {
      fetched = row.position();
      if (row.entry() instanceof LogEntry.Event event) {
        page.add(new Row(fetched, EventRecordCodec.decode(event.encoded())));
      }
    }
    return !rows.isEmpty();
  }

  boolean hasNext() {
    do {
      page.removeIf(row ->
          Erased.shows(row.event())
              || row.event().time().packed() <= manifest.times.getOrDefault(row.replica(), -1L));
    } while (page.isEmpty() && fetch(PAGE));
    return !page.isEmpty();
  }

  long nextPosition() {
    return page.getFirst().position();
  }

  long nextReceived() {
    return page.getFirst().event().time().millis();
  }

  /** Takes the next event, and returns those of its readings that count. */
  List<ReceivedReading> next() {
    long received = nextReceived();
    Row row = page.removeFirst();
    if (row.event().schemaVersion() > TelemetryType.TYPE.events().newestVersion()) {
      throw new WireException(
          "the telemetry was written by a newer release; upgrade this node", null);
    }
    List<Reading> readings =
        manifest.summary.apply(TelemetryType.TYPE.events().decode(row.event().payload()));
    manifest.position = row.position();
    manifest.replica = journal.replica();
    manifest.times.put(row.replica(), row.event().time().packed());
    manifest.dots.merge(row.replica(), row.event().dot().sequence(), Math::max);
    return readings.stream().map(reading -> new ReceivedReading(reading, received)).toList();
  }
}
