package dev.converge.node.changes;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.ManagedFile;
import dev.converge.node.derived.Renewal;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.threads.ThreadScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;

/**
 * Maintains and queries one partition's {@link ScopeIndex}, on the thread of {@link ScopeIndexes}.
 * While the index fails or lags, queries return "unknown" and the gateway reads the entities
 * themselves. {@link #open} and {@link #since} may be called by any thread.
 */
public final class ScopeFollower {
  private static final ManagedFile.Description DESCRIPTION =
      new ManagedFile.Description("the scope index", "devices will catch up slowly");

  /** The most batches that a device waits for. */
  private static final int BATCHES = 20;

  /** The queries of all devices share one thread, so a large one takes several turns. */
  private static final int FILTERS_AT_ONCE = 100;

  private final Path directory;
  private final JournalDatabase log;
  private final ThreadScheduler worker;
  private final Runnable onLag;

  // Confined to the worker's thread.
  private @Nullable ManagedFile<ScopeIndex> file;
  private long completeAt;
  private long lag;

  /** Creates a follower that calls {@code onLag} each time it has measured its {@link #lag}. */
  ScopeFollower(Path directory, JournalDatabase log, ThreadScheduler worker, Runnable onLag) {
    this.directory = directory;
    this.log = log;
    this.worker = worker;
    this.completeAt = worker.nanoTime();
    this.onLag = onLag;
  }

  /** Opens the index in the background. A new one begins with the rows that are held now. */
  void open() {
    VersionVector held = log.held();
    worker.execute(() -> open(held));
  }

  private void open(VersionVector held) {
    AtomicReference<@Nullable VersionVector> first = new AtomicReference<>(held);
    file =
        new ManagedFile<>(
            ScopeIndex.file(directory), DESCRIPTION, () -> index(first.getAndSet(null)));
    try {
      file.open();
    } catch (IOException | SQLException | RuntimeException e) {
      failed(e);
    }
  }

  /**
   * Opens the file. Only damage has it replaced, because what it knows of compacted history cannot
   * be rebuilt.
   *
   * @param start where a new index begins; null for the rows that are held now
   */
  private ScopeIndex index(@Nullable VersionVector start) throws SQLException, IOException {
    try {
      return new ScopeIndex(
          directory, Renewal.of(log), start == null ? log.held() : start, log::log, log.group());
    } catch (SQLException | JournalException e) {
      if (ManagedFile.isDamage(e)) {
        throw e;
      }
      throw new IOException(e.getMessage(), e);
    }
  }

  /** Returns the nanoseconds for which the index has been behind the journal. */
  long lag() {
    return lag;
  }

  /** Returns the index if it has all that was committed before the call. */
  @Nullable ScopeIndex follow() {
    return follow(worker.isShutdown() ? 1 : BATCHES);
  }

  private @Nullable ScopeIndex follow(int batches) {
    VersionVector held = log.held();
    try {
      for (int i = 0; i < batches && file != null; i++) {
        if (file.isOutdated()) {
          file.discard();
        }
        ScopeIndex index = file.open();
        if (index.follow(held) == 0) {
          completeAt = worker.nanoTime();
          lag = 0;
          onLag.run();
          return index;
        }
      }
    } catch (IOException | SQLException | JournalException e) {
      failed(e);
    }
    lag = worker.nanoTime() - completeAt;
    onLag.run();
    return null;
  }

  /** Works like {@link RecentChanges#since}. */
  public CompletionStage<Optional<KeyPage>> since(
      VersionVector position, KeySelection want, String after, int limit) {
    CompletionStage<Optional<KeyPage>> all = completedFuture(Optional.of(KeyPage.EMPTY));
    for (KeySelection part : want.parts(FILTERS_AT_ONCE)) {
      all =
          all.thenCompose(before ->
              before.isEmpty()
                  ? completedFuture(before)
                  : query(position, part, after, limit)
                      .thenApply(found -> found.map(before.get()::and)));
    }
    return all;
  }

  private CompletionStage<Optional<KeyPage>> query(
      VersionVector position, KeySelection want, String after, int limit) {
    return CompletableFuture.supplyAsync(
        () -> {
          ScopeIndex complete = follow();
          try {
            return complete == null
                ? Optional.empty()
                : complete.since(position, want, after, limit);
          } catch (SQLException e) {
            failed(e);
            return Optional.empty();
          }
        },
        worker);
  }

  private void failed(Exception e) {
    if (file != null) {
      file.failed(e);
    }
  }

  void close() {
    try {
      follow(1);
    } finally {
      if (file != null) {
        file.close();
        file = null;
      }
    }
  }
}
