package dev.converge.replica.journal;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.journal.index.EntityIndex;
import dev.converge.replica.journal.index.ErasedEntities;
import dev.converge.replica.journal.row.ExportCodec;
import dev.converge.replica.journal.row.ReplicaTable;
import dev.converge.replica.journal.write.Importing;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The export and import of a whole journal, for replicas that join and for backups. Thread-safe.
 */
final class JournalTransfer {
  private static final Duration EXPORT_PAUSE = Duration.ofMinutes(5);

  private final JournalConnections connections;
  private final LogExport export;
  private final CommitQueue commits;
  private final ReplicaTable replicas;
  private final EntityIndex index;
  private final ErasedEntities erased;

  /** The {@link System#nanoTime} of the last request for a page; 0 if there was none. */
  private volatile long exportedAt;

  /** The position after all that was imported so far. */
  private final AtomicLong importedTo = new AtomicLong(1);

  JournalTransfer(
      JournalConnections connections,
      LogExport export,
      CommitQueue commits,
      ReplicaTable replicas,
      EntityIndex index,
      ErasedEntities erased) {
    this.connections = connections;
    this.export = export;
    this.commits = commits;
    this.replicas = replicas;
    this.index = index;
    this.erased = erased;
  }

  ReplicaLog.ExportPage exportPage(byte[] cursor, int maxBytes) {
    if (cursor.length > 0 && !isExporting()) {
      throw new IllegalArgumentException(
          "the export cursor has expired, so the next rows may have been compacted;"
              + " restart the transfer");
    }
    exportedAt = System.nanoTime() | 1;
    return connections.read(
        "the stored data",
        () -> {
          ReplicaLog.ExportPage page = export.page(cursor, commits.head(), maxBytes);
          commits.requireAllCommits(); // or the export would claim rows that it lacks
          return page;
        });
  }

  /** Returns whether a replica is reading an export, so that nothing may be deleted. */
  boolean isExporting() {
    long last = exportedAt;
    return last != 0 && System.nanoTime() - last < EXPORT_PAUSE.toNanos();
  }

  CompletionStage<Void> importBegin() {
    importedTo.set(1);
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(new Importing.Begin(index, erased, done));
    return done;
  }

  CompletionStage<Void> importPage(ExportCodec.Page page) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    page.rows().forEach(row -> importedTo.accumulateAndGet(row.position() + 1, Math::max));
    page.snapshots().forEach(saved -> importedTo.accumulateAndGet(saved.position() + 1, Math::max));
    commits.submit(new Importing.Page(page, replicas, done));
    return done;
  }

  CompletionStage<Void> importEnd(VersionVector held, Map<String, byte[]> states) {
    CompletableFuture<Void> done = new CompletableFuture<>();
    commits.submit(new Importing.End(held, importedTo.get(), Map.copyOf(states), done));
    return done;
  }
}
