package dev.converge.node.telemetry;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.EventHead;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.telemetry.TelemetryType;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The oldest snapshot of a device's entity. Compaction removes only events that it covers, so it
 * tells which ones the cold files must have.
 *
 * @param dots those of the covered events
 * @param time that of the last covered event
 */
record BaseSnapshot(VersionVector dots, HybridTimestamp time) {
  private static final int PAGE = 16;

  static Optional<BaseSnapshot> of(List<StoredSnapshot> newestFirst) {
    return newestFirst.reversed().stream()
        .findFirst()
        .map(StoredSnapshot::bytes)
        .map(bytes -> new BaseSnapshot(SnapshotHeader.dotsOf(bytes), SnapshotHeader.timeOf(bytes)));
  }

  /**
   * Records in a manifest, in memory, if some events are neither in its files nor in the journal.
   * Blocks.
   */
  static void markMissing(HotSegments.Journal journal, String device, Manifest manifest) {
    String key = TelemetryType.TYPE.key(device);
    Optional<BaseSnapshot> found = journal.base().apply(key);
    if (found.isPresent()
        && found.get().time.packed() > 0
        && !found.get().isIn(manifest, journal.rows(), key)) {
      BaseSnapshot base = found.get();
      manifest.missingUntil = Math.max(manifest.missingUntil, base.time.millis());
      base.dots.forEach((origin, dot) -> manifest.dots.merge(origin.toString(), dot, Math::max));
    }
  }

  private boolean isIn(Manifest manifest, HotSegments.Rows journal, String key) {
    // A replica's rows leave in their order, so the journal has the rest if it has the next one.
    Map<String, Long> next = new HashMap<>();
    dots.forEach((origin, dot) -> {
      String name = origin.toString();
      long archived = manifest.dots.getOrDefault(name, manifest.times.containsKey(name) ? dot : 0);
      if (archived < dot) {
        next.put(name, archived + 1);
      }
    });
    // This is all that a manifest without dots can tell.
    boolean hasLast = manifest.times.values().stream().anyMatch(last -> last >= time.packed());
    long position = 0;
    while (!next.isEmpty() || !hasLast) {
      List<LogRow> rows = journal.entityRows(key, position, PAGE);
      if (rows.isEmpty()) {
        return false;
      }
      for (LogRow row : rows) {
        position = row.position();
        if (row.entry() instanceof LogEntry.Event event) {
          EventHead head = EventHead.of(event.encoded());
          next.remove(head.dot().replica().toString(), head.dot().sequence());
          hasLast |= head.time().equals(time);
        }
      }
    }
    return true;
  }
}
