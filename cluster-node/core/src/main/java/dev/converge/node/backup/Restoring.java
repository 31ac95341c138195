package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.entity.DocumentSettings;
import dev.converge.node.store.StoreDatabase;
import dev.converge.node.store.StoreRow;
import dev.converge.pekko.entity.HookMarks;
import dev.converge.pekko.journal.ExportedPage;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.journal.UnfinishedRestore;
import dev.converge.pekko.membership.RestoredSet;
import dev.converge.pekko.snapshot.CheckpointHeader;
import dev.converge.pekko.threads.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Puts a backup, or what it had at a moment, into empty databases. Not thread-safe. */
public final class Restoring {
  /** The most pages awaiting their commit. */
  private static final int UNDER_WAY = 8;

  private final Path file;
  private final BackupContents backup;
  private final Cut cut;
  private final RestoredSet set = new RestoredSet();
  private final Deque<CompletionStage<Void>> underWay = new ArrayDeque<>();
  private HybridTimestamp newest = HybridTimestamp.ZERO;
  private long events;

  /** The place of the next row in the new journal. */
  private long next = 1;

  /**
   * A summary of the restored data.
   *
   * @param self the node's new incarnation
   * @param held {origin → LSN}: the rows that were kept
   * @param events how many events of entities are among them
   * @param newest the time of the last one; zero if there is none
   */
  public record Report(ReplicaId self, VersionVector held, long events, HybridTimestamp newest) {}

  private Restoring(Path file, BackupContents backup, Cut cut) {
    this.file = file;
    this.backup = backup;
    this.cut = cut;
  }

  /**
   * Finds what is to be kept.
   *
   * @param until the last moment that comes back; null for all
   * @throws BackupException if the backup has not what was there at that moment
   */
  public static Restoring prepare(Path file, BackupContents backup, @Nullable Instant until)
      throws IOException {
    if (until == null) {
      return new Restoring(file, backup, Cut.none(backup.end()));
    }
    if (until.isAfter(backup.at())) {
      throw new BackupException(
          "the backup was taken at "
              + backup.at()
              + ", before the restore point "
              + until
              + "; omit --until to restore all of it");
    }
    Restoring restoring = new Restoring(file, backup, Cut.at(file, backup.end(), until));
    restoring.set.rollBack();
    return restoring;
  }

  /**
   * Does it. The journal cannot be used before all is there.
   *
   * @param store null if the node keeps none
   * @throws JournalException if a database does not take it
   */
  public Report into(JournalDatabase journal, @Nullable StoreDatabase store) throws IOException {
    join(UnfinishedRestore.begin(journal));
    join(journal.importBegin());
    clear(store);
    BackupReader read =
        BackupContents.visit(
            file,
            new BackupContents.Visitor() {
              @Override
              public void page(ExportedPage page) {
                take(cut.of(page), journal);
              }

              @Override
              public void store(List<StoreRow> rows) {
                add(rows, store);
              }
            });
    while (!underWay.isEmpty()) {
      join(underWay.remove());
    }
    ReplicaId self = journal.self();
    VersionVector held = cut.held();
    Map<String, byte[]> states = new TreeMap<>(UnfinishedRestore.end());
    states.putAll(set.states(self, held, backup.header().level()));
    states.putAll(
        read.hookProgress()
            .map(HookMarks::states)
            .orElseGet(() -> HookMarks.states(backup.end().hooks().meet(held))));
    if (!backup.header().documents().isEmpty()) {
      states.put(DocumentSettings.NAME, backup.header().documents().getBytes(UTF_8));
    }
    // Whatever the node's clock says, all that it writes comes after what is here.
    join(journal.promise(newest));
    join(journal.importEnd(held, states));
    return new Report(self, held, events, newest);
  }

  private void take(ExportedPage page, JournalDatabase journal) {
    for (ExportedPage.Row row : page.rows()) {
      set.see(row);
      newest = newest.max(row.time());
      events += row.isEvent() ? 1 : 0;
    }
    for (ExportedPage.Checkpoint saved : page.checkpoints()) {
      newest = newest.max(CheckpointHeader.timeOf(saved.bytes()));
    }
    if (underWay.size() >= UNDER_WAY) {
      join(underWay.remove());
    }
    underWay.add(journal.importPage(moved(page)));
  }

  /**
   * Renumbers positions in arrival order, entity by entity. Rows in their old places would be
   * written all over the file, which takes many times as long. An entity keeps its oldest
   * checkpoint too, which writes from before the newest one need.
   */
  private ExportedPage moved(ExportedPage page) {
    Map<String, List<ExportedPage.Checkpoint>> byEntity = new LinkedHashMap<>();
    page.checkpoints()
        .forEach(
            saved ->
                byEntity
                    .computeIfAbsent(saved.persistenceId(), id -> new ArrayList<>())
                    .add(saved));
    List<ExportedPage.Checkpoint> checkpoints = new ArrayList<>();
    for (List<ExportedPage.Checkpoint> oldestFirst : byEntity.values()) {
      ExportedPage.Checkpoint oldest = oldestFirst.get(0);
      ExportedPage.Checkpoint latest = oldestFirst.get(oldestFirst.size() - 1);
      // The entity's rows begin in this page or later, so any earlier position is right.
      if (CheckpointHeader.read(oldest.bytes()).size()
          < CheckpointHeader.read(latest.bytes()).size()) {
        // Two checkpoints need two positions; the rows between them follow this gap.
        next = Math.max(next, 2);
        checkpoints.add(movedTo(next - 2, oldest));
      }
      checkpoints.add(movedTo(next - 1, latest));
    }
    List<ExportedPage.Row> rows = new ArrayList<>(page.rows().size());
    for (ExportedPage.Row row : page.rows()) {
      rows.add(row.movedTo(next++));
    }
    return new ExportedPage(rows, checkpoints, page.fullFrom());
  }

  private static ExportedPage.Checkpoint movedTo(long position, ExportedPage.Checkpoint saved) {
    return new ExportedPage.Checkpoint(
        saved.persistenceId(), position, CheckpointHeader.movedTo(position, saved.bytes()));
  }

  private static void clear(@Nullable StoreDatabase store) {
    try {
      if (store != null) {
        store.clear();
      }
    } catch (SQLException e) {
      throw new JournalException("store database error: " + e.getMessage(), e);
    }
  }

  private static void add(List<StoreRow> rows, @Nullable StoreDatabase store) {
    try {
      if (store != null) {
        store.add(rows);
      }
    } catch (SQLException e) {
      throw new JournalException("store database error: " + e.getMessage(), e);
    }
  }

  private static void join(CompletionStage<?> stage) {
    try {
      stage.toCompletableFuture().join();
    } catch (CompletionException e) {
      Throwable cause = Failures.cause(e);
      throw cause instanceof RuntimeException known
          ? known
          : new JournalException(String.valueOf(cause.getMessage()), cause);
    }
  }
}
