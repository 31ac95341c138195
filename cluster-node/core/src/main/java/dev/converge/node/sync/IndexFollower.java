package dev.converge.node.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.journal.ReplicaLog;
import dev.converge.pekko.threads.Worker;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The thread that keeps the {@link ScopeIndex} up to date and queries it. While the index fails or
 * lags, the answer is "unknown" and the gateway reads the entities themselves. Thread-safe.
 */
final class IndexFollower implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(IndexFollower.class);
  private static final Duration PAUSE = Duration.ofSeconds(5);

  /** The most batches that a device waits for. */
  private static final int BATCHES = 20;

  /** The queries of all devices share one thread, so a large one takes several turns. */
  private static final int FILTERS_AT_ONCE = 100;

  private final Path folder;
  private final ReplicaLog log;
  private final SyncMetrics metrics;
  private final Worker worker;
  private final AtomicBoolean isStarted = new AtomicBoolean();

  // Of the worker's thread alone.
  private @Nullable ScopeIndex index;
  private long completeAt = System.nanoTime();
  private String trouble = "";

  /** Follows at once if devices have used this node before, else from {@link #start} on. */
  IndexFollower(
      Path folder, ReplicaLog log, SyncMetrics metrics, CompletableFuture<Throwable> ended) {
    this.folder = folder;
    this.log = log;
    this.metrics = metrics;
    this.worker = new Worker("scope-index", 1, ended);
    if (ScopeIndex.file(folder).exists()) {
      start();
    }
  }

  void start() {
    if (!isStarted.getAndSet(true)) {
      VersionVector held = log.held();
      worker.execute(() -> open(held));
      worker.repeat(PAUSE, PAUSE, this::follow);
    }
  }

  private void open(VersionVector held) {
    try {
      index = new ScopeIndex(folder, log.self(), held, log::log);
    } catch (SQLException | RuntimeException e) {
      failed(e);
    }
  }

  /** Returns the index if it has all that was committed before the call. */
  private @Nullable ScopeIndex follow() {
    VersionVector held = log.held();
    try {
      for (int i = 0; i < (worker.isShutdown() ? 1 : BATCHES) && index != null; i++) {
        if (index.follow(held) == 0) {
          completeAt = System.nanoTime();
          metrics.indexLag(0);
          return index;
        }
      }
    } catch (SQLException | JournalException e) {
      failed(e);
    }
    metrics.indexLag(System.nanoTime() - completeAt);
    return null;
  }

  /** Answers as {@link RecentChanges#since}. */
  CompletionStage<Optional<Listing>> since(
      VersionVector place, Wanted want, String after, int limit) {
    CompletionStage<Optional<Listing>> all = completedFuture(Optional.of(Listing.EMPTY));
    for (Wanted part : want.parts(FILTERS_AT_ONCE)) {
      all =
          all.thenCompose(
              before ->
                  before.isEmpty()
                      ? completedFuture(before)
                      : query(place, part, after, limit)
                          .thenApply(found -> found.map(before.get()::and)));
    }
    return all;
  }

  private CompletionStage<Optional<Listing>> query(
      VersionVector place, Wanted want, String after, int limit) {
    return CompletableFuture.supplyAsync(
        () -> {
          ScopeIndex complete = follow();
          try {
            return complete == null ? Optional.empty() : complete.since(place, want, after, limit);
          } catch (SQLException e) {
            failed(e);
            return Optional.empty();
          }
        },
        worker);
  }

  private void failed(Exception e) {
    if (!trouble.equals(e.toString())) {
      trouble = e.toString();
      LOG.warn(
          "The scope index failed, so devices will catch up slowly: {}. If this persists,"
              + " stop the node and delete scope-index.db* in {}",
          trouble,
          folder);
    }
  }

  @Override
  public void close() {
    worker.execute(
        () -> {
          follow();
          if (index != null) {
            index.close();
          }
        });
    worker.shutdown();
    try {
      worker.awaitTermination(PAUSE.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
