package dev.converge.node.changes;

import dev.converge.node.metrics.SyncMetrics;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.threads.ThreadScheduler;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;

/** The one thread on which the {@link ScopeFollower}s of all partitions run. Thread-safe. */
public final class ScopeIndexes implements AutoCloseable {
  private static final Duration PAUSE = Duration.ofSeconds(5);

  private final SyncMetrics metrics;
  private final boolean keepsFiles;
  private final ThreadScheduler worker;
  private final Set<ScopeFollower> followers = ConcurrentHashMap.newKeySet();
  private final AtomicBoolean isRepeating = new AtomicBoolean();

  /**
   * Creates the thread's pool.
   *
   * @param keepsFiles whether an index outlasts the opening of its partition
   */
  public ScopeIndexes(SyncMetrics metrics, boolean keepsFiles, CompletableFuture<Throwable> ended) {
    this.keepsFiles = keepsFiles;
    this.metrics = metrics;
    this.worker = new ThreadScheduler("scope-index", 1, ended);
  }

  /** Returns the follower of a journal. It is started if devices have used this node before. */
  public ScopeFollower create(Path directory, JournalDatabase log) {
    ScopeFollower follower = new ScopeFollower(directory, log, worker, this::reportLag);
    if (ScopeIndex.file(directory).exists()) {
      start(follower);
    }
    return follower;
  }

  /**
   * Deletes the index of a partition that is about to open or has closed, unless files are kept.
   */
  public void release(Path directory) {
    if (!keepsFiles) {
      ScopeIndex.file(directory).deleteUnused();
    }
  }

  /** Opens an index and follows its journal from now on, unless it does so already. */
  public void start(ScopeFollower follower) {
    if (followers.add(follower)) {
      follower.open();
      if (!isRepeating.getAndSet(true)) {
        // A task for each, so that queries get their turns in between.
        worker.repeat(PAUSE, PAUSE, () -> followers.forEach(each -> submit(each::follow)));
      }
    }
  }

  /** Closes an index, and waits for that, as its journal is about to close. */
  public void stop(ScopeFollower follower) {
    CompletableFuture<Boolean> done = new CompletableFuture<>();
    if (followers.remove(follower)
        && submit(() -> {
          try {
            follower.close();
          } finally {
            done.complete(true);
          }
        })) {
      done.completeOnTimeout(false, PAUSE.toSeconds(), TimeUnit.SECONDS).join();
    }
  }

  private boolean submit(Runnable task) {
    try {
      worker.execute(task);
      return true;
    } catch (RejectedExecutionException e) {
      return false; // all indexes are being closed
    }
  }

  private void reportLag() {
    metrics.indexLag(followers.stream().mapToLong(ScopeFollower::lag).max().orElse(0));
  }

  @Override
  public void close() {
    followers.forEach(follower -> submit(follower::close));
    followers.clear();
    worker.shutdown();
    try {
      worker.awaitTermination(PAUSE.toSeconds(), TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }
}
