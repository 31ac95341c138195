package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.clock.HybridTimestamp;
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
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Puts a backup, or what it had at a moment, into empty databases. Not thread-safe. */
public final class Restoring {
  /** The most pages awaiting their commit. */
  private static final int UNDER_WAY = 8;

  /** The named value in which a restored partition describes the backup and the restore point. */
  private static final String SOURCE = "restored-from";

  private final Path file;
  private final BackupContents backup;
  private final Cut cut;
  private final @Nullable Instant until;
  private final Deque<CompletionStage<Void>> underWay = new ArrayDeque<>();
  private HybridTimestamp newest = HybridTimestamp.ZERO;
  private long events;

  /** The place of the next row in the new journal of the present section. */
  private long next = 1;

  /**
   * A summary of the restored data.
   *
   * @param events how many events of entities were kept
   * @param newest the time of the last one; zero if there is none
   */
  public record Report(long events, HybridTimestamp newest) {}

  /**
   * The destination of a section.
   *
   * @param isDone whether an interrupted attempt has completed it; such a journal takes no import
   */
  private record Target(JournalDatabase journal, RestoredSet set, boolean isDone) {}

  private Restoring(Path file, BackupContents backup, Cut cut, @Nullable Instant until) {
    this.file = file;
    this.backup = backup;
    this.cut = cut;
    this.until = until;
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
      return new Restoring(file, backup, Cut.none(backup.end()), null);
    }
    if (until.isAfter(backup.at())) {
      throw new BackupException(
          "the backup was taken at "
              + backup.at()
              + ", before the restore point "
              + until
              + "; omit --until to restore all of it");
    }
    return new Restoring(file, backup, Cut.at(file, backup.end(), until), until);
  }

  /**
   * Does it. A journal cannot be used before all is there. Journals are completed one after the
   * other, so with several the caller must keep the node from starting until this has returned.
   *
   * @param journals one for each partition of the backup, in order
   * @param store null if the node keeps none
   * @param dataDir the data directory that receives the files; null to omit them
   * @throws BackupException if an interrupted restore of other data has completed a journal
   * @throws JournalException if a database does not take it
   */
  public Report into(
      List<JournalDatabase> journals, @Nullable StoreDatabase store, @Nullable Path dataDir)
      throws IOException {
    Optional<FileImport> files = Optional.ofNullable(dataDir).map(FileImport::new);
    List<Target> targets = new ArrayList<>();
    for (JournalDatabase journal : journals) {
      targets.add(new Target(journal, new RestoredSet(), isDone(journal)));
    }
    for (Target target : targets) {
      if (!target.isDone()) {
        join(UnfinishedRestore.begin(target.journal()));
        join(target.journal().importBegin());
      }
    }
    clear(store);
    BackupContents.visit(
        file,
        new BackupContents.Visitor() {
          private Target target = targets.get(0);

          @Override
          public void section(int partition) {
            target = targets.get(partition);
            next = 1;
          }

          @Override
          public void page(ExportedPage page) {
            take(cut.of(page), target);
          }

          @Override
          public void store(List<StoreRow> rows) {
            add(rows, store);
          }

          @Override
          public void attachment(FilePiece piece) throws IOException {
            if (files.isPresent()) {
              files.get().add(piece);
            }
          }
        });
    while (!underWay.isEmpty()) {
      join(underWay.remove());
    }
    for (int partition = 0; partition < targets.size(); partition++) {
      if (!targets.get(partition).isDone()) {
        complete(partition, targets.get(partition));
      }
    }
    return new Report(events, newest);
  }

  /** Restores the journals and the store, without files. */
  public Report into(List<JournalDatabase> journals, @Nullable StoreDatabase store)
      throws IOException {
    return into(journals, store, null);
  }

  private String source() {
    return "the backup of "
        + backup.header().node()
        + " taken at "
        + backup.at()
        + (until == null ? "" : ", with --until " + until);
  }

  private boolean isDone(JournalDatabase journal) throws BackupException {
    Optional<String> restored = journal.state(SOURCE).map(bytes -> new String(bytes, UTF_8));
    if (restored.isPresent() && !restored.get().equals(source())) {
      throw new BackupException(
          "an interrupted restore has already completed some partitions from "
              + restored.get()
              + "; repeat that command, or move the existing data away");
    }
    return restored.isPresent();
  }

  private void complete(int partition, Target target) {
    JournalDatabase journal = target.journal();
    BackupHeader.Settings settings = backup.header().partitions().get(partition);
    BackupEnd.Logs logs = backup.end().partitions().get(partition);
    VersionVector held = logs.held().meet(cut.held());
    if (until != null) {
      target.set().rollBack();
    }
    Map<String, byte[]> states = new TreeMap<>(UnfinishedRestore.end());
    states.putAll(target.set().states(journal.self(), held, settings.level()));
    states.putAll(
        logs.hookProgress()
            .map(HookMarks::states)
            .orElseGet(() -> HookMarks.states(logs.hooks().meet(held))));
    if (!settings.documents().isEmpty()) {
      states.put(DocumentSettings.NAME, settings.documents().getBytes(UTF_8));
    }
    if (backup.header().layout().isPartitioned()) {
      states.put(SOURCE, source().getBytes(UTF_8));
    }
    // Whatever the node's clock says, all that it writes comes after what is here. Each partition
    // has its own clock, so each gets the newest time of all, which keeps the merged feed in order.
    join(journal.promise(newest));
    join(journal.importEnd(held, states));
  }

  private void take(ExportedPage page, Target target) {
    for (ExportedPage.Row row : page.rows()) {
      target.set().see(row);
      newest = newest.max(row.time());
      events += row.isEvent() ? 1 : 0;
    }
    for (ExportedPage.Checkpoint saved : page.checkpoints()) {
      newest = newest.max(CheckpointHeader.timeOf(saved.bytes()));
    }
    if (target.isDone()) {
      return;
    }
    if (underWay.size() >= UNDER_WAY) {
      join(underWay.remove());
    }
    underWay.add(target.journal().importPage(moved(page)));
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
