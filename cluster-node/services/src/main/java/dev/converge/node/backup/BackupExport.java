package dev.converge.node.backup;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.files.FileStore;
import dev.converge.node.files.RemoteFiles;
import dev.converge.node.store.internal.StoreExport;
import dev.converge.node.types.DocumentSettings;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.entity.hooks.HookMarks;
import dev.converge.replica.journal.BackupPart;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.ReplicaLog.ExportPage;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.wire.Forms;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.slf4j.Logger;

/**
 * One backup while it is written: the store, then a section for each partition. All journals are
 * taken as they are when the store has been written, however long the earlier sections take. One
 * page is in memory at a time. Not thread-safe.
 */
final class BackupExport {
  private static final Logger LOG = Loggers.of(NodeBackup.class);
  private static final int PAGE_BYTES = 1 << 20;

  private final List<? extends BackupSource> sources;
  private final Optional<FileStore> files;
  private final Map<Part, BackupPart> parts;
  private final LongSupplier wallMillis;
  private final BackupWriter writer;

  /**
   * A partition in this process.
   *
   * @param level the cluster format version
   * @param isOpen whether the partition still uses this journal
   */
  record Source(JournalDatabase journal, int level, BooleanSupplier isOpen)
      implements BackupSource {
    /** Returns the source of a partition's present instance. */
    static Source of(Partition partition, Partitions all) {
      return new Source(
          partition.database(),
          Forms.CURRENT,
          () ->
              all.find(partition.id().number())
                  .filter(present -> present.database() == partition.database())
                  .isPresent());
    }

    @Override
    public Optional<byte[]> hookProgress() {
      return HookMarks.exact(journal);
    }

    @Override
    public ExportPage page(byte[] cursor, int maxBytes) {
      return journal.exportPage(cursor, maxBytes);
    }

    @Override
    public void keepAlive(byte[] cursor) {
      journal.exportPage(cursor, 0);
    }

    @Override
    public VersionVector hooks() {
      return HookMarks.of(journal);
    }

    @Override
    public boolean isIntact() {
      return isOpen.getAsBoolean();
    }

    @Override
    public BackupHeader.Settings settings() {
      return new BackupHeader.Settings(
          level,
          journal.state(DocumentSettings.NAME).map(bytes -> new String(bytes, UTF_8)).orElse(""));
    }
  }

  /**
   * Writes the header.
   *
   * @param sources one for each partition of the layout, in order
   * @param wallMillis milliseconds since 1970
   */
  BackupExport(
      String node,
      PartitionLayout layout,
      List<? extends BackupSource> sources,
      LongSupplier wallMillis,
      OutputStream out)
      throws IOException {
    this(node, layout, sources, Optional.empty(), Map.of(), wallMillis, out);
  }

  BackupExport(
      String node,
      PartitionLayout layout,
      List<? extends BackupSource> sources,
      Optional<FileStore> files,
      Map<Part, BackupPart> parts,
      LongSupplier wallMillis,
      OutputStream out)
      throws IOException {
    this.sources = sources;
    this.files = files;
    this.parts = parts;
    this.wallMillis = wallMillis;
    List<BackupHeader.Settings> settings = sources.stream().map(BackupSource::settings).toList();
    Instant begun = Instant.ofEpochMilli(wallMillis.getAsLong());
    BackupHeader header = new BackupHeader(node, begun, layout, settings);
    this.writer = new BackupWriter(out, header, files.isPresent(), hasData(parts));
  }

  /** Returns whether the backup needs format version 4, which earlier releases cannot read. */
  private static boolean hasData(Map<Part, BackupPart> parts) {
    try {
      return !parts.values().stream().allMatch(BackupPart::isEmpty);
    } catch (RuntimeException e) {
      return true; // the export reports it
    }
  }

  /** Ends the file without contents, with the reason. */
  void refuse(String why) throws IOException {
    writer.failed(why);
  }

  /**
   * Writes the contents. If a part cannot be read, the file ends with the reason instead.
   *
   * @throws IOException if the stream cannot be written
   */
  void write(Supplier<StoreExport> store) throws IOException {
    write(store, Optional.empty());
  }

  /** Works like {@link #write(Supplier)}, and adds the files that only peers have. */
  void write(Supplier<StoreExport> store, Optional<RemoteFiles> remote) throws IOException {
    try {
      LOG.info("backup started");
      store.get().each(writer::store);
      writer.endStore();
      BackupEnd end = journals();
      for (Map.Entry<Part, BackupPart> part : parts.entrySet()) {
        part.getValue().export(page -> writer.part(part.getKey(), page));
      }
      // Last, because a file is uploaded after the event that references it.
      if (files.isPresent()) {
        new FileExport(files.get(), writer).write(remote);
      }
      writer.end(end);
      LOG.info("backup completed");
    } catch (RuntimeException e) {
      LOG.warn("backup failed", e);
      writer.failed(String.valueOf(e.getMessage()));
    } catch (IOException e) {
      LOG.info("backup aborted because its output cannot be written: {}", e.getMessage());
      throw e;
    }
  }

  private BackupEnd journals() throws IOException {
    Instant at = Instant.ofEpochMilli(wallMillis.getAsLong());
    Deque<Section> waiting = new ArrayDeque<>();
    for (int number = 0; number < sources.size(); number++) {
      waiting.add(new Section(number, sources.get(number)));
    }
    List<BackupEnd.Logs> logs = new ArrayList<>();
    while (!waiting.isEmpty()) {
      Section section = waiting.remove();
      writer.section(section.number);
      do {
        writer.journal(section.page.body());
        waiting.forEach(Section::keepAlive);
      } while (section.advance());
      logs.add(section.logs());
    }
    return new BackupEnd(at, logs);
  }

  /** The export of one journal. Its first page fixes where it ends. */
  private static final class Section {
    private final int number;
    private final BackupSource source;
    private final Optional<byte[]> hookProgress;
    private ExportPage page;

    Section(int number, BackupSource source) {
      this.number = number;
      this.source = source;
      // Read before the journal, so that it cannot name rows that the backup lacks.
      this.hookProgress = source.hookProgress();
      // A section that has to wait starts with a page without rows, which takes no memory.
      this.page = source.page(new byte[0], number == 0 ? PAGE_BYTES : 0);
    }

    /** Reads the next page; returns false if there is none. */
    boolean advance() {
      requireOpen();
      if (page.cursor().length == 0) {
        return false;
      }
      page = source.page(page.cursor(), PAGE_BYTES);
      return true;
    }

    /** Keeps compaction paused, which resumes when no page is requested for some minutes. */
    void keepAlive() {
      requireOpen();
      source.keepAlive(page.cursor());
    }

    BackupEnd.Logs logs() {
      return new BackupEnd.Logs(page.held(), source.hooks().meet(page.held()), hookProgress);
    }

    /**
     * Checks that the pages read so far are complete. A closed journal may still be readable while
     * the partition's next instance compacts or replaces its tables.
     */
    private void requireOpen() {
      if (!source.isIntact()) {
        throw BackupSource.closed(number);
      }
    }
  }
}
