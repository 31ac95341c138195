package dev.converge.node.backup;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.event.ContentHash;
import dev.converge.engine.event.EventFields;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreExport;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Supplier;

/** Rows for backups in tests. */
final class BackedUp {
  private BackedUp() {}

  /** Returns an event of an entity that nobody folds. */
  static LogRow row(
      ReplicaId origin, long lsn, HybridTimestamp time, VersionVector after, String key) {
    return row(origin, lsn, time, after, key, EventFields.NONE);
  }

  static LogRow row(
      ReplicaId origin,
      long lsn,
      HybridTimestamp time,
      VersionVector after,
      String key,
      EventFields fields) {
    byte[] payload = ("event " + lsn).getBytes(StandardCharsets.UTF_8);
    Dot dot = Dot.of(origin, lsn);
    CausalContext context = CausalContext.empty();
    ContentHash hash = ContentHash.of(dot, time, context, 1, null, fields, payload);
    EventRecord event = new EventRecord(dot, time, context, 1, null, fields, hash.bytes(), payload);
    return new LogRow(
        origin, lsn, after, new LogEntry.Event(key, EventRecordCodec.encode(event)), 0);
  }

  /** Writes the backup of a node with one partition, taken at {@code millis}. */
  static void write(
      JournalDatabase journal,
      Supplier<StoreExport> store,
      int level,
      long millis,
      OutputStream out)
      throws IOException {
    List<BackupExport.Source> sources =
        List.of(new BackupExport.Source(journal, level, () -> true));
    new BackupExport("node-1", PartitionLayout.SINGLE, sources, () -> millis, out).write(store);
  }

  /** Returns a store that nobody has written to. */
  static StoreExport noStore() {
    try (ReplicatedStore store =
        new ReplicatedStore(
            "node-1",
            () -> 1,
            new NodeClock(() -> 0),
            1,
            StoreLimits.DEFAULT,
            ForkJoinPool.commonPool())) {
      return store.export();
    }
  }
}
