package dev.converge.replica.journal.history;

import static java.util.stream.Collectors.toSet;

import dev.converge.crdt.binary.BinaryReader;
import dev.converge.crdt.binary.BinaryWriter;
import dev.converge.crdt.binary.DecodingException;
import dev.converge.crdt.binary.DecodingLimits;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.entity.internal.platform.PrivateFiles;
import dev.converge.replica.journal.row.EntryColumns;
import dev.converge.replica.journal.row.ExportCodec;
import dev.converge.replica.journal.row.RowChecksum;
import dev.converge.replica.journal.row.RowKind;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.wire.Erased;
import dev.converge.replica.wire.EventHead;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.BufferedInputStream;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;
import java.util.zip.GZIPOutputStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Files that keep the rows that compaction removes, named like {@code
 * journal-2026-05-04-0001.archive}. A new file begins each day, each time the archive is opened,
 * and at a size limit. A file has one block for each {@link #append}, which flushes it: the length,
 * a CRC-32C, and that many bytes of gzip. Plain gzip members would not do, because readers take a
 * damaged header for the end of the file. No file is appended to after a crash, so only the end of
 * a file can be truncated.
 *
 * <p>A crash between archiving and deleting leaves rows in both places, so the archive can have
 * duplicates. Origin and LSN identify them. Not thread-safe.
 */
public final class JournalArchive implements AutoCloseable {
  private static final Logger LOG = Loggers.of(JournalArchive.class);
  private static final int FORMAT_VERSION = 1;

  /** The number of rows per block when a file is rewritten. */
  private static final int BLOCK_ROWS = 500;

  /** Held around the file lock, which a process loses when it closes any channel to that file. */
  private static final Lock REWRITING = new ReentrantLock();

  private final Path folder;
  private final Set<Path> former;
  private final long maxFileBytes;
  private final LongSupplier wallMillis;
  private @Nullable FileChannel file;
  private String day = "";

  /**
   * Creates an archive in {@code folder}, which is created if it is not there.
   *
   * @param maxFileBytes a file that has reached this size is followed by a new one
   * @param wallMillis milliseconds since the epoch, for the names of the files
   */
  public JournalArchive(Path folder, long maxFileBytes, LongSupplier wallMillis) {
    this(folder, Set.of(), maxFileBytes, wallMillis);
  }

  /**
   * Creates the archive of one of several partitions.
   *
   * @param former the directories that may hold its entities from before a split. Other partitions
   *     erase from these too, and from {@code folder}
   */
  public JournalArchive(Path folder, Set<Path> former, long maxFileBytes, LongSupplier wallMillis) {
    this.folder = folder;
    this.former = Set.copyOf(former);
    this.maxFileBytes = maxFileBytes;
    this.wallMillis = wallMillis;
    PrivateFiles.restrict(folder);
    former.forEach(PrivateFiles::restrict);
  }

  /**
   * Adds rows; they are on the disk afterwards. O(bytes).
   *
   * @throws UncheckedIOException if they are not; the file is not used any more then
   */
  public void append(List<LogRow> rows) {
    try {
      FileChannel channel = file();
      append(channel, rows);
      channel.force(true);
    } catch (IOException e) {
      close();
      throw new UncheckedIOException("cannot write to the archive in " + folder, e);
    }
  }

  private FileChannel file() throws IOException {
    String today =
        Instant.ofEpochMilli(wallMillis.getAsLong())
            .atOffset(ZoneOffset.UTC)
            .toLocalDate()
            .toString();
    FileChannel open = file;
    if (open != null && open.isOpen() && today.equals(day) && open.size() < maxFileBytes) {
      return open;
    }
    close();
    PrivateFiles.directory(folder);
    day = today;
    Set<String> taken = files(folder).stream().map(JournalArchive::name).collect(toSet());
    for (int number = 1; ; number++) {
      String name = String.format(Locale.ROOT, "journal-%s-%04d.archive", today, number);
      if (!taken.contains(name)) {
        Path path = folder.resolve(name);
        open = FileChannel.open(PrivateFiles.newFile(path), StandardOpenOption.WRITE);
        file = open;
        DurableFiles.syncName(folder);
        DurableFiles.syncName(path);
        return open;
      }
    }
  }

  private static byte[] block(List<LogRow> rows) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (GZIPOutputStream packed = new GZIPOutputStream(bytes, 8_192)) {
      packed.write(
          new BinaryWriter().writeByte(FORMAT_VERSION).writeFixed32(rows.size()).toByteArray());
      for (LogRow row : rows) {
        packed.write(bytes(row));
      }
    }
    return bytes.toByteArray();
  }

  private static byte[] bytes(LogRow row) {
    EntryColumns form = EntryColumns.of(row.entry());
    BinaryWriter out = new BinaryWriter();
    out.writeModifiedUtf8(row.origin().toString()).writeLong(row.lsn()).writeLong(row.position());
    ExportCodec.vector(out, row.after());
    out.writeByte(form.kind().code()).writeModifiedUtf8(form.key()).writeBytes32(form.payload());
    return out.toByteArray();
  }

  /**
   * Removes the contents of entities, by replacing the files that have their events with copies
   * without the contents. A truncated or damaged part of such a file is dropped, because it may
   * belong to these entities. O(bytes of the archive).
   *
   * @return false if the call must be repeated, because another process is rewriting files
   * @throws UncheckedIOException if a file cannot be read or written; it is then unchanged
   */
  public boolean erase(Set<String> keys) {
    close(); // a file that is written anew is not appended to
    Set<Path> all = new TreeSet<>(files(folder));
    // The file to which another partition appends has none of these keys, so it is only read.
    former.forEach(directory -> all.addAll(files(directory)));
    for (Path old : all) {
      boolean[] has = {false};
      read(old, row -> has[0] |= isOf(row, keys));
      if (has[0] && former.isEmpty()) {
        rewrite(old, keys);
      } else if (has[0] && !rewriteShared(old, keys)) {
        return false;
      }
    }
    return true;
  }

  /** Rewrites a file under a lock; otherwise one partition could undo the erasure of another. */
  private static boolean rewriteShared(Path old, Set<String> keys) {
    try {
      REWRITING.lockInterruptibly();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
    Path lock = old.resolveSibling("erasure.lock");
    try (FileChannel channel =
        FileChannel.open(PrivateFiles.file(lock), StandardOpenOption.WRITE)) {
      // The holder may be a paused worker, and waiting for it would stop compaction.
      if (channel.tryLock() == null) {
        return false;
      }
      rewrite(old, keys);
      return true;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot lock " + lock + ": " + e.getMessage(), e);
    } finally {
      REWRITING.unlock();
    }
  }

  private static boolean isOf(LogRow row, Set<String> keys) {
    return row.entry() instanceof LogEntry.Event event
        && keys.contains(event.key())
        && EventHead.of(event.encoded()).schemaVersion() < Erased.EVENT;
  }

  private static void rewrite(Path old, Set<String> keys) {
    Path anew = old.resolveSibling(old.getFileName() + ".new");
    try {
      try (FileChannel channel =
          FileChannel.open(
              PrivateFiles.file(anew),
              StandardOpenOption.TRUNCATE_EXISTING,
              StandardOpenOption.WRITE)) {
        List<LogRow> rows = new ArrayList<>();
        boolean whole =
            read(
                old,
                row -> {
                  rows.add(isOf(row, keys) ? Erased.of(row) : row);
                  if (rows.size() == BLOCK_ROWS) {
                    try {
                      append(channel, rows);
                    } catch (IOException e) {
                      throw new UncheckedIOException("cannot write " + anew, e);
                    }
                    rows.clear();
                  }
                });
        if (!rows.isEmpty()) {
          append(channel, rows);
        }
        if (!whole) {
          LOG.warn("{} was damaged; its unreadable part is erased too", old);
        }
        channel.force(true);
      }
      Files.move(anew, old, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
      DurableFiles.syncName(old);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot erase from " + old, e);
    }
  }

  private static void append(FileChannel channel, List<LogRow> rows) throws IOException {
    byte[] block = block(rows);
    ByteBuffer framed = ByteBuffer.allocate(2 * Integer.BYTES + block.length);
    framed.putInt(block.length).putInt(RowChecksum.of(block)).put(block).flip();
    while (framed.hasRemaining()) {
      channel.write(framed);
    }
  }

  /** Returns the files of an archive, oldest first. */
  public static List<Path> files(Path folder) {
    if (!Files.isDirectory(folder)) {
      return List.of();
    }
    try (Stream<Path> files = Files.list(folder)) {
      return files
          .filter(file -> file.getFileName().toString().matches("journal-.*\\.archive"))
          .sorted(Comparator.comparing(JournalArchive::name))
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException("cannot list the archive in " + folder, e);
    }
  }

  /** Returns a file's name in ASCII. Up to 0.6.0, its number had the default locale's digits. */
  private static String name(Path file) {
    StringBuilder name = new StringBuilder();
    for (char c : file.getFileName().toString().toCharArray()) {
      name.append(Character.isDigit(c) ? Character.forDigit(Character.digit(c, 10), 10) : c);
    }
    return name.toString();
  }

  /**
   * Reads the intact part of one file. O(bytes).
   *
   * @return whether it was read to its end; if not, the rest is truncated or damaged
   * @throws UncheckedIOException if the file cannot be opened
   */
  public static boolean read(Path file, Consumer<LogRow> consumer) {
    try (InputStream in = new BufferedInputStream(Files.newInputStream(file))) {
      return read(in, consumer);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read " + file, e);
    }
  }

  private static boolean read(InputStream in, Consumer<LogRow> consumer) throws IOException {
    while (true) {
      byte[] header = in.readNBytes(2 * Integer.BYTES);
      if (header.length == 0) {
        return true;
      }
      if (header.length < 2 * Integer.BYTES) {
        return false;
      }
      ByteBuffer numbers = ByteBuffer.wrap(header);
      int length = numbers.getInt();
      byte[] block = in.readNBytes(Math.max(0, length));
      if (block.length != length || RowChecksum.of(block) != numbers.getInt()) {
        return false;
      }
      rows(block, consumer);
    }
  }

  private static void rows(byte[] block, Consumer<LogRow> consumer) throws IOException {
    try (InputStream packed = new GZIPInputStream(new ByteArrayInputStream(block))) {
      BinaryReader in = new BinaryReader(packed.readAllBytes(), DecodingLimits.INPUT_SIZE);
      int form = in.readByte();
      if (form != FORMAT_VERSION) {
        throw new IOException(
            "a block has the unsupported format version "
                + form
                + "; read it with a newer release");
      }
      for (int left = in.readFixed32(); left > 0; left--) {
        consumer.accept(row(in));
      }
    } catch (DecodingException e) {
      throw new IOException("cannot read a block: " + e.getMessage(), e);
    }
  }

  private static LogRow row(BinaryReader in) {
    ReplicaId origin = ReplicaId.parse(in.readModifiedUtf8());
    long lsn = in.readLong();
    long position = in.readLong();
    VersionVector after = ExportCodec.vector(in);
    RowKind kind = RowKind.of(in.readByte());
    String key = in.readModifiedUtf8();
    byte[] payload = in.readBytes32();
    return new LogRow(origin, lsn, after, new EntryColumns(key, kind, payload).entry(), position);
  }

  /** Closes the file in progress; the next {@link #append} begins another. */
  @Override
  public void close() {
    FileChannel open = file;
    file = null;
    if (open != null) {
      try {
        open.close();
      } catch (IOException e) {
        throw new UncheckedIOException("cannot close the archive in " + folder, e);
      }
    }
  }
}
