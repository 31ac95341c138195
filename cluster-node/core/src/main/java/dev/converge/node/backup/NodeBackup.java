package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.entity.DocumentSettings;
import dev.converge.node.store.StoreExport;
import dev.converge.pekko.entity.HookMarks;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.ReplicaLog.ExportPage;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.IntSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Writes all that a running node has into a stream, as fast as that takes it: first the store as it
 * is when this begins, then the journal as it is when the store is written. Beside one page it
 * keeps nothing in memory but what is written to the store meanwhile. Thread-safe.
 */
public final class NodeBackup {
  private static final Logger LOG = LoggerFactory.getLogger(NodeBackup.class);
  private static final int PAGE_BYTES = 1 << 20;

  private final String node;
  private final JournalDatabase journal;
  private final Supplier<StoreExport> store;
  private final IntSupplier level;
  private final LongSupplier wallMillis;
  private final AtomicBoolean isUnderWay = new AtomicBoolean();

  /**
   * Creates the instance for a node.
   *
   * @param level see {@code ReplicaState.level}
   * @param wallMillis milliseconds since 1970
   */
  public NodeBackup(
      String node,
      JournalDatabase journal,
      Supplier<StoreExport> store,
      IntSupplier level,
      LongSupplier wallMillis) {
    this.node = node;
    this.journal = journal;
    this.store = store;
    this.level = level;
    this.wallMillis = wallMillis;
  }

  /** Returns whether a backup is in progress. */
  public boolean isUnderWay() {
    return isUnderWay.get();
  }

  private Instant now() {
    return Instant.ofEpochMilli(wallMillis.getAsLong());
  }

  /**
   * Writes it. Blocks on the database and on the stream. What keeps the node from going on is said
   * in the stream.
   *
   * @throws IOException if the stream takes no more
   */
  public void write(OutputStream out) throws IOException {
    String documents =
        journal.state(DocumentSettings.NAME).map(bytes -> new String(bytes, UTF_8)).orElse("");
    BackupWriter writer =
        new BackupWriter(out, new BackupHeader(node, now(), level.getAsInt(), documents));
    if (!isUnderWay.compareAndSet(false, true)) {
      writer.failed("another backup is already in progress on " + node);
      return;
    }
    try {
      LOG.info("backup started");
      store.get().each(writer::store);
      writer.endStore();
      // Read before the journal, so that it cannot name rows that the backup lacks.
      Optional<byte[]> hookProgress = HookMarks.exact(journal);
      writer.end(journal(writer), hookProgress);
      LOG.info("backup completed");
    } catch (RuntimeException e) {
      LOG.warn("backup failed", e);
      writer.failed(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      LOG.info("backup aborted because its output cannot be written: {}", e.getMessage());
      throw e;
    } finally {
      isUnderWay.set(false);
    }
  }

  private BackupEnd journal(BackupWriter writer) throws IOException {
    Instant at = now();
    byte[] cursor = {};
    VersionVector held;
    do {
      ExportPage page = journal.exportPage(cursor, PAGE_BYTES);
      writer.journal(page.body());
      cursor = page.cursor();
      held = page.held();
    } while (cursor.length > 0);
    return new BackupEnd(at, held, HookMarks.of(journal).meet(held));
  }
}
