package dev.converge.node.backup;

import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.history.ExportedPage;
import dev.converge.replica.snapshot.SnapshotHeader;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;

/** A journal while pages of a backup are added to it. Not thread-safe. */
final class RestoredJournal {
  private final JournalDatabase journal;

  /** The position of the next row. */
  private long next = 1;

  RestoredJournal(JournalDatabase journal) {
    this.journal = journal;
  }

  JournalDatabase database() {
    return journal;
  }

  CompletionStage<Void> add(ExportedPage page) {
    return journal.importPage(moved(page));
  }

  /**
   * Renumbers positions in arrival order, entity by entity. Rows in their old places would be
   * written all over the file, which takes many times as long. An entity keeps its oldest
   * checkpoint too, which writes from before the newest one need.
   */
  private ExportedPage moved(ExportedPage page) {
    Map<String, List<ExportedPage.Snapshot>> byEntity = new LinkedHashMap<>();
    page.snapshots()
        .forEach(saved ->
            byEntity.computeIfAbsent(saved.persistenceId(), _ -> new ArrayList<>()).add(saved));
    List<ExportedPage.Snapshot> snapshots = new ArrayList<>();
    for (List<ExportedPage.Snapshot> oldestFirst : byEntity.values()) {
      ExportedPage.Snapshot oldest = oldestFirst.get(0);
      ExportedPage.Snapshot latest = oldestFirst.getLast();
      // The entity's rows begin in this page or later, so any earlier position is right.
      if (SnapshotHeader.read(oldest.bytes()).size() < SnapshotHeader.read(latest.bytes()).size()) {
        // Two checkpoints need two positions; the rows between them follow this gap.
        next = Math.max(next, 2);
        snapshots.add(movedTo(next - 2, oldest));
      }
      snapshots.add(movedTo(next - 1, latest));
    }
    List<ExportedPage.Row> rows = new ArrayList<>(page.rows().size());
    for (ExportedPage.Row row : page.rows()) {
      rows.add(row.movedTo(next++));
    }
    return new ExportedPage(rows, snapshots, page.fullFrom());
  }

  private static ExportedPage.Snapshot movedTo(long position, ExportedPage.Snapshot saved) {
    return new ExportedPage.Snapshot(
        saved.persistenceId(), position, SnapshotHeader.movedTo(position, saved.bytes()));
  }
}
