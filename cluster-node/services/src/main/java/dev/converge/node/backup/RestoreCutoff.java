package dev.converge.node.backup;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.replica.journal.history.ExportedPage;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.wire.BatchMark;
import dev.converge.replica.wire.EventRecordCodec;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The rows of a backup to keep for a point-in-time restore: each log up to its first later event,
 * without rows that depend on an omitted row. The result is a consistent state that lacks at most
 * the commits that were in flight at that time.
 *
 * <p>One cut-off covers all partitions. It compares the timestamps of events, by which the merged
 * feed is ordered too, and no watermarks, so an idle partition does not hold it back.
 *
 * @param last events after it are left out
 * @param held {origin → LSN}: the rows that are kept
 */
record RestoreCutoff(HybridTimestamp last, VersionVector held) {

  /** The skew that synchronized clocks stay within. */
  private static final Duration MAX_SKEW = Duration.ofSeconds(5);

  /** Returns a cut-off that keeps the whole backup. */
  static RestoreCutoff none(BackupEnd end) {
    return new RestoreCutoff(
        new HybridTimestamp(HybridTimestamp.MAX_MILLIS, HybridTimestamp.MAX_COUNTER), end.held());
  }

  /**
   * Reads the backup at least three times: for the timestamps, for the dependencies, and once more
   * after each pass that omits a row.
   *
   * @throws BackupException if an entity's history up to that moment is not in the backup any more,
   *     or if timestamps do not show which events precede it
   */
  static RestoreCutoff at(Path file, BackupEnd end, Instant until) throws IOException {
    HybridTimestamp last = new HybridTimestamp(until.toEpochMilli(), HybridTimestamp.MAX_COUNTER);
    Map<ReplicaId, Long> kept = new HashMap<>(end.held().entries());
    long[] latestKept = {0};
    long[] firstOmitted = {Long.MAX_VALUE};
    BackupContents.visit(
        file,
        new Rows(row -> {
          long millis = row.time().millis();
          if (row.isEvent() && endsAfter(row, last)) {
            kept.merge(row.origin(), row.lsn() - 1, Math::min);
            firstOmitted[0] = Math.min(firstOmitted[0], millis);
          } else if (row.isEvent()) {
            latestKept[0] = Math.max(latestKept[0], millis);
          }
        }));
    requireKnownTimes(end.at(), until, latestKept[0], firstOmitted[0]);
    Histories histories;
    boolean[] changed = {false};
    do {
      changed[0] = false;
      Histories now = new Histories(last, kept);
      BackupContents.visit(
          file,
          new Rows(
              row -> {
                if (isKept(row, kept) && !covers(kept, row.after())) {
                  kept.put(row.origin(), row.lsn() - 1);
                  changed[0] = true;
                }
                now.row(row);
              }) {
            @Override
            public void page(ExportedPage page) throws IOException {
              now.begin(page);
              super.page(page);
            }
          });
      histories = now;
    } while (changed[0]);
    histories.end();
    kept.values().removeIf(lsn -> lsn < 1);
    return new RestoreCutoff(last, VersionVector.of(kept));
  }

  /** Events that are dated after the backup itself were written at unknown times. */
  private static void requireKnownTimes(Instant taken, Instant until, long kept, long omitted)
      throws BackupException {
    if (omitted != Long.MAX_VALUE
        && omitted > taken.plus(MAX_SKEW).toEpochMilli()
        && until.toEpochMilli() > kept) {
      throw new BackupException(
          "the backup was taken at %s, but its later events are dated from %s on, because a node's clock was ahead. It is unknown which of them precede %s. Omit --until to restore all of them%s"
              .formatted(
                  taken,
                  Instant.ofEpochMilli(omitted),
                  until,
                  kept == 0
                      ? ""
                      : ", or use --until " + Instant.ofEpochMilli(kept) + " to omit all"));
    }
  }

  /** Returns whether an event is later than a time, or is in a batch that has such an event. */
  private static boolean endsAfter(ExportedPage.Row row, HybridTimestamp last) {
    boolean isLater = row.time().compareTo(last) > 0;
    if (isLater || row.time().packed() + BatchMark.MAX_EVENTS <= last.packed()) {
      return isLater;
    }
    BatchMark mark = BatchMark.of(EventRecordCodec.decode(row.payload()).fields());
    return mark != null && mark.end(row.time()).compareTo(last) > 0;
  }

  private interface Look {
    void at(ExportedPage.Row row);
  }

  private static class Rows implements BackupContents.Visitor {
    private final Look look;

    Rows(Look look) {
      this.look = look;
    }

    @Override
    public void page(ExportedPage page) throws IOException {
      page.rows().forEach(look::at);
    }

    @Override
    public void store(List<StoreRow> rows) {
      // It has no history.
    }
  }

  private static boolean isKept(ExportedPage.Row row, Map<ReplicaId, Long> kept) {
    return row.lsn() <= kept.getOrDefault(row.origin(), 0L);
  }

  private static boolean covers(Map<ReplicaId, Long> kept, VersionVector rows) {
    boolean[] covers = {true};
    rows.forEach((origin, lsn) -> covers[0] &= lsn <= kept.getOrDefault(origin, 0L));
    return covers[0];
  }

  /** Returns the part of a page that is kept. */
  ExportedPage of(ExportedPage page) {
    List<ExportedPage.Row> rows = new ArrayList<>(page.rows());
    rows.removeIf(row -> row.lsn() > held.get(row.origin()));
    List<ExportedPage.Snapshot> snapshots = new ArrayList<>(page.snapshots());
    snapshots.removeIf(saved -> !mayStay(saved.bytes(), last, held));
    return new ExportedPage(rows, snapshots, page.fullFrom());
  }

  private static boolean mayStay(byte[] checkpoint, HybridTimestamp last, VersionVector held) {
    return SnapshotHeader.timeOf(checkpoint).compareTo(last) <= 0
        && held.covers(SnapshotHeader.read(checkpoint).covered());
  }

  /**
   * A check that each entity can be folded: from a checkpoint that is kept, or else from its first
   * event on.
   */
  private static final class Histories {
    private final HybridTimestamp last;
    private final Map<ReplicaId, Long> kept;

    /** The entities whose rows may continue on the next page; an entity's rows are contiguous. */
    private final Map<String, History> open = new HashMap<>();

    private long missing;
    private String example = "";
    private HybridTimestamp possible = HybridTimestamp.ZERO;

    private static final class History {
      /** The header of the oldest checkpoint. */
      SnapshotHeader start;

      HybridTimestamp time;
      long rows;
      boolean isOfThisPage = true;

      History(SnapshotHeader start, HybridTimestamp time) {
        this.start = start;
        this.time = time;
      }
    }

    Histories(HybridTimestamp last, Map<ReplicaId, Long> kept) {
      this.last = last;
      this.kept = kept;
    }

    /** Finishes the entities that do not appear in this page. */
    void begin(ExportedPage page) {
      open.values().forEach(history -> history.isOfThisPage = false);
      page.rows()
          .forEach(row -> {
            History history = open.get(row.key());
            if (history != null) {
              history.isOfThisPage = true;
            }
          });
      open.entrySet()
          .removeIf(entry -> {
            if (!entry.getValue().isOfThisPage) {
              over(entry.getKey(), entry.getValue());
            }
            return !entry.getValue().isOfThisPage;
          });
      for (ExportedPage.Snapshot saved : page.snapshots()) {
        SnapshotHeader header = SnapshotHeader.read(saved.bytes());
        HybridTimestamp time = SnapshotHeader.timeOf(saved.bytes());
        History known = open.get(saved.persistenceId());
        if (known == null) {
          open.put(saved.persistenceId(), new History(header, time));
        } else if (time.compareTo(known.time) < 0) {
          known.start = header;
          known.time = time;
        }
      }
    }

    void row(ExportedPage.Row row) {
      History history = open.get(row.key());
      if (history != null && row.lsn() <= history.start.covered().get(row.origin())) {
        history.rows++;
      }
    }

    private void over(String key, History history) {
      boolean isWhole = history.rows >= history.start.size();
      boolean canStart = history.time.compareTo(last) <= 0 && covers(kept, history.start.covered());
      if (!isWhole && !canStart) {
        missing++;
        example = key;
        possible = possible.max(history.time);
      }
    }

    void end() throws BackupException {
      open.forEach(this::over);
      if (missing > 0) {
        throw new BackupException(
            "the backup no longer contains the state of "
                + missing
                + " entities at that time, such as "
                + example.replace('|', '/')
                + ", because compaction removed their older events. The earliest possible restore"
                + " point is "
                + Instant.ofEpochMilli(possible.millis() + 1_000));
      }
    }
  }
}
