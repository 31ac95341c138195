package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreRow;
import dev.converge.node.types.DocumentSettings;
import dev.converge.replica.entity.hooks.HookMarks;
import dev.converge.replica.journal.BackupPart;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.history.ExportedPage;
import dev.converge.replica.journal.tables.UnfinishedRestore;
import dev.converge.replica.membership.join.RestoredSet;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.snapshot.SnapshotHeader;
import dev.converge.replica.threads.Failures;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;

/** Restores a backup into empty databases, completely or up to a point in time. Not thread-safe. */
public final class BackupRestorer {
  /** The most pages awaiting their commit. */
  private static final int UNDER_WAY = 8;

  /** The named value in which a restored partition describes the backup and the restore point. */
  private static final String SOURCE = "restored-from";

  private final Path file;
  private final BackupContents backup;
  private final RestoreCutoff cut;
  private final @Nullable Instant until;
  private final Deque<CompletionStage<Void>> underWay = new ArrayDeque<>();
  private HybridTimestamp newest = HybridTimestamp.ZERO;
  private long events;

  /**
   * A summary of the restored data.
   *
   * @param events how many events of entities were kept
   * @param newest the time of the last one; zero if there is none
   */
  public record Report(long events, HybridTimestamp newest) {}

  /**
   * A partition that is restored.
   *
   * @param isDone whether an interrupted attempt has completed it; such a journal takes no import
   */
  private record Target(RestoredJournal journal, RestoredSet set, boolean isDone) {}

  private BackupRestorer(
      Path file, BackupContents backup, RestoreCutoff cut, @Nullable Instant until) {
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
  public static BackupRestorer prepare(Path file, BackupContents backup, @Nullable Instant until)
      throws IOException {
    if (until == null) {
      return new BackupRestorer(file, backup, RestoreCutoff.none(backup.end()), null);
    }
    if (until.isAfter(backup.at())) {
      throw new BackupException(
          "the backup was taken at "
              + backup.at()
              + ", before the restore point "
              + until
              + "; omit --until to restore all of it");
    }
    return new BackupRestorer(file, backup, RestoreCutoff.at(file, backup.end(), until), until);
  }

  /**
   * Does it. A journal cannot be used before all is there. Journals are completed one after the
   * other, so with several the caller must keep the node from starting until this has returned.
   *
   * @param layout the backup's, or one into which it can be {@linkplain Split split}
   * @param journals one for each partition of the layout, in order
   * @param dataDir the directory that receives the files; null to omit them
   * @param others the receivers of the other data; what has none is omitted
   * @throws BackupException if an interrupted restore of other data has completed a journal
   * @throws JournalException if a database does not take it
   */
  public Report into(
      PartitionLayout layout,
      List<JournalDatabase> journals,
      RestoredStore store,
      @Nullable Path dataDir,
      Map<Part, BackupPart.Pages> others)
      throws IOException {
    Split split = new Split(backup.header().layout(), layout);
    Optional<FileImport> files = Optional.ofNullable(dataDir).map(FileImport::new);
    // A token from before a split names replicas of all partitions, so each must know them all.
    RestoredSet shared = new RestoredSet();
    List<Target> targets = new ArrayList<>();
    for (JournalDatabase journal : journals) {
      RestoredSet set = split.divides() ? shared : new RestoredSet();
      targets.add(new Target(new RestoredJournal(journal), set, isDone(journal)));
    }
    for (Target target : targets) {
      if (!target.isDone()) {
        begin(split, target.journal());
      }
    }
    store.clear();
    BackupContents.visit(
        file,
        new BackupContents.Visitor() {
          private int source;

          @Override
          public void section(int partition) {
            source = partition;
          }

          @Override
          public void page(ExportedPage page) {
            List<Target> parts = split.partsOf(source).stream().map(targets::get).toList();
            ExportedPage kept = cut.of(page);
            count(kept, parts.get(0).set());
            add(split.divide(source, kept), parts);
          }

          @Override
          public void store(List<StoreRow> rows) {
            store.add(rows);
          }

          @Override
          public void attachment(FilePiece piece) throws IOException {
            if (files.isPresent()) {
              files.get().add(piece);
            }
          }

          @Override
          public void part(Part part, byte[] page) throws IOException {
            others.getOrDefault(part, _ -> {}).add(page);
          }
        });
    while (!underWay.isEmpty()) {
      join(underWay.remove());
    }
    for (int partition = 0; partition < targets.size(); partition++) {
      if (!targets.get(partition).isDone()) {
        complete(split, partition, targets.get(partition));
      }
    }
    return new Report(events, newest);
  }

  /** Restores the backup's partitions and an undivided store, without files. */
  public Report into(List<JournalDatabase> journals, @Nullable StoreDatabase store)
      throws IOException {
    return into(
        backup.header().layout(), journals, new RestoredStore(1, _ -> store), null, Map.of());
  }

  private void begin(Split split, RestoredJournal journal) {
    join(UnfinishedRestore.begin(journal.database()));
    join(journal.database().importBegin());
    if (split.divides()) {
      // The rows of other partitions are holes, like those that compaction leaves.
      Map<ReplicaId, Long> fullFrom = new TreeMap<>();
      cut.held().forEach((origin, lsn) -> fullFrom.put(origin, lsn + 1));
      join(journal.add(new ExportedPage(List.of(), List.of(), fullFrom)));
    }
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

  private void complete(Split split, int partition, Target target) {
    JournalDatabase journal = target.journal().database();
    int source = split.sourceOf(partition);
    BackupHeader.Settings settings = backup.header().partitions().get(source);
    BackupEnd.Logs logs = backup.end().partitions().get(source);
    VersionVector held = split.divides() ? cut.held() : logs.held().meet(cut.held());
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
    if (split.to().isPartitioned()) {
      states.put(SOURCE, source().getBytes(UTF_8));
    }
    // Whatever the node's clock says, all that it writes comes after what is here. Each partition
    // has its own clock, so each gets the newest time of all, which keeps the merged feed in order.
    join(journal.promise(newest));
    join(journal.importEnd(held, states));
  }

  private void count(ExportedPage page, RestoredSet set) {
    for (ExportedPage.Row row : page.rows()) {
      set.see(row);
      newest = newest.max(row.time());
      events += row.isEvent() ? 1 : 0;
    }
    for (ExportedPage.Snapshot saved : page.snapshots()) {
      newest = newest.max(SnapshotHeader.timeOf(saved.bytes()));
    }
  }

  private void add(List<ExportedPage> pages, List<Target> parts) {
    for (int i = 0; i < parts.size(); i++) {
      if (!parts.get(i).isDone()) {
        if (underWay.size() >= UNDER_WAY * parts.size()) {
          join(underWay.remove());
        }
        underWay.add(parts.get(i).journal().add(pages.get(i)));
      }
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
