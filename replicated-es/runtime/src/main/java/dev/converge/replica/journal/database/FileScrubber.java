package dev.converge.replica.journal.database;

import dev.converge.entity.internal.platform.DurableFiles;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.SerialExecutor;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Removes what deleted and overwritten rows have left in an SQLite file and its write-ahead log,
 * while the database is in use.
 *
 * <p>{@code secure_delete} does not suffice: SQLite leaves copies of rows after when it rearranges
 * a page, and earlier releases did not set it. {@code VACUUM} would block writers for as long as it
 * takes to copy the file. So this reads the file in chunks, between the writers' transactions, and
 * clears {@link UnusedBytes}. Thread-safe.
 */
public final class FileScrubber implements AutoCloseable {
  private static final Logger LOG = Loggers.of(FileScrubber.class);

  /** The pause after a chunk as a multiple of its duration: writers keep 90 % of the time. */
  private static final int PAUSE_FACTOR = 9;

  private static final long RETRY_MILLIS = 1_000;

  private final WriteAccess writing;
  private final SerialExecutor worker;
  private final CountDownLatch stopping = new CountDownLatch(1);

  /** The pass that has been requested and has not begun. Guarded by this. */
  private @Nullable CompletableFuture<Void> requested;

  /** Stays open until {@link #close}: closing it releases the process's POSIX locks on the file. */
  private volatile @Nullable RandomAccessFile file;

  /** Creates a scrubber. The files that share a thread are scrubbed one after the other. */
  public FileScrubber(WriteAccess writing, SerialExecutor worker) {
    this.writing = writing;
    this.worker = worker;
  }

  /**
   * Requests a pass over the file, which costs O(its size); concurrent requests share one.
   *
   * @return completes when nothing is left of what was deleted before the call; at once for other
   *     databases than SQLite, and never if the scrubber is stopped first
   */
  public synchronized CompletionStage<Void> scrub() {
    if (!(writing.backend() instanceof SqliteBackend)) {
      return CompletableFuture.completedFuture(null);
    }
    if (requested != null) {
      return requested;
    }
    CompletableFuture<Void> done = new CompletableFuture<>();
    requested = done;
    worker.execute(() -> begin(done));
    return done;
  }

  private void begin(CompletableFuture<Void> done) {
    synchronized (this) {
      requested = null;
    }
    pass(done, false);
  }

  private void pass(CompletableFuture<Void> done, boolean isRetry) {
    try {
      if (!done.isDone() && !isStopping(0)) {
        run(done);
      }
    } catch (SQLException | IOException | RuntimeException e) {
      if (!isRetry) {
        LOG.warn(
            "Deleted data cannot be removed from the database file; retrying: {}", e.toString());
      }
      worker.later(Duration.ofMillis(RETRY_MILLIS), () -> pass(done, true));
    }
  }

  private void run(CompletableFuture<Void> done) throws SQLException, IOException {
    String path;
    try (Connection connection = writing.source().getConnection()) {
      path = connection.getMetaData().getURL().replaceFirst("^jdbc:sqlite:", "");
    }
    RandomAccessFile open = file;
    if (open == null) {
      open = new RandomAccessFile(path, "rw");
      file = open;
    }
    try (ScrubPass pass = new ScrubPass(path, open)) {
      long pause;
      do {
        pause = step(pass);
        open.getFD().sync();
        if (pass.isDone()) {
          // On macOS, only this empties the drive's cache.
          DurableFiles.syncName(Path.of(path));
          done.complete(null);
        }
      } while (!isStopping(pause) && !pass.isDone());
    }
  }

  /** Clears a chunk in the writers' turn; returns the milliseconds to pause afterwards. */
  private long step(ScrubPass pass) throws SQLException, IOException {
    WriteLock.Turn turn = writing.turns().take();
    long began = System.nanoTime();
    try (Connection connection = writing.source().getConnection();
        Statement statement = connection.createStatement()) {
      long least = pass.step(statement) ? 0 : RETRY_MILLIS;
      return Math.max(
          least, PAUSE_FACTOR * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
    } finally {
      turn.close();
    }
  }

  private boolean isStopping(long millis) {
    try {
      return stopping.await(millis, TimeUnit.MILLISECONDS);
    } catch (InterruptedException e) {
      return true;
    }
  }

  /** Ends after the current chunk. Call it before closing the connections. */
  public void stop() {
    stopping.countDown();
    boolean unused = UpkeepThreads.stop(worker);
  }

  /** Closes the file. Call it after closing the connections. */
  @Override
  public void close() {
    RandomAccessFile open = file;
    try {
      if (open != null) {
        open.close();
      }
    } catch (IOException e) {
      LOG.warn("The database file cannot be closed: {}", e.getMessage());
    }
  }
}
