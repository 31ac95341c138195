package dev.converge.replica.journal.database;

import dev.converge.replica.logging.Loggers;
import java.io.File;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.BitSet;
import java.util.Properties;
import org.slf4j.Logger;

/**
 * One pass of a {@link FileScrubber} over an SQLite file, a chunk at a time.
 *
 * <p>Between two chunks, SQLite may move a page that has not been cleared, with its unused bytes,
 * to a number that has. So each chunk also clears the pages written since the previous one, which
 * the write-ahead log lists. An open read transaction keeps that log from being reset in between.
 *
 * <p>Not thread-safe. After an exception, begin a new pass.
 */
final class ScrubPass implements AutoCloseable {
  private static final Logger LOG = Loggers.of(ScrubPass.class);
  private static final int CHUNK_PAGES = 2_048;
  private static final int LOG_HEADER_BYTES = 32;
  private static final int FRAME_HEADER_BYTES = 24;

  /** The longest that writers wait for readers of the log. */
  private static final int READERS_MILLIS = 200;

  private final RandomAccessFile file;
  private final File log;
  private final Connection reader;
  private final BitSet written = new BitSet();

  /** The pages before this one have been cleared. */
  private int next = 1;

  /** The last page of the file when the pass began; later pages are among those written. */
  private int end = Integer.MAX_VALUE;

  private boolean isDone;

  /** Begins a pass over the database at {@code path}, which is open as {@code file}. */
  ScrubPass(String path, RandomAccessFile file) throws SQLException {
    this.file = file;
    this.log = new File(path + "-wal");
    this.reader = SqliteBackend.open(Path.of(path), new Properties());
  }

  boolean isDone() {
    return isDone;
  }

  /**
   * Clears the next chunk, unless readers keep the log in use; returns whether it did.
   *
   * @param writer of the only connection that writes, whose turn the caller holds
   */
  boolean step(Statement writer) throws SQLException, IOException {
    if (next > 1) {
      noteWrittenPages();
    }
    reader.setAutoCommit(true);
    boolean isCleared = SpaceReclaimer.endLog(writer, READERS_MILLIS) && clear(writer);
    if (!isDone) {
      reader.setAutoCommit(false);
      try (Statement statement = reader.createStatement()) {
        statement.execute("SELECT count(*) FROM sqlite_schema");
      }
    }
    return isCleared;
  }

  private void noteWrittenPages() throws IOException {
    long length = log.length();
    if (length <= LOG_HEADER_BYTES) {
      return;
    }
    try (RandomAccessFile frames = new RandomAccessFile(log, "r")) {
      ByteBuffer number = ByteBuffer.allocate(Integer.BYTES);
      frames.seek(8);
      long frameBytes = FRAME_HEADER_BYTES + (long) frames.readInt();
      for (long at = LOG_HEADER_BYTES; at + frameBytes <= length; at += frameBytes) {
        frames.seek(at);
        frames.readFully(number.array());
        int page = number.getInt(0);
        if (page > 0 && (page < next || page > end)) {
          written.set(page);
        }
      }
    }
  }

  private boolean clear(Statement writer) throws SQLException, IOException {
    writer.execute("BEGIN IMMEDIATE"); // keeps other processes from writing
    try {
      if (log.length() > 0) {
        return false;
      }
      UnusedBytes unused = new UnusedBytes(file);
      if (unused.hasPointerMap()) {
        end = Math.min(end, unused.pages());
        written.set(next, next + CHUNK_PAGES);
        unused.clear(written);
        written.clear();
        next += CHUNK_PAGES;
        isDone = next > end;
        return true;
      }
    } finally {
      writer.execute("ROLLBACK");
      // The writer would write its cached copies of the pages back.
      writer.execute("PRAGMA shrink_memory");
    }
    LOG.warn(
        "The database was created by another program; writes are paused while it"
            + " is rebuilt once");
    writer.execute("PRAGMA auto_vacuum = INCREMENTAL");
    writer.execute("VACUUM");
    return true;
  }

  @Override
  public void close() throws SQLException {
    reader.close();
  }
}
