package dev.converge.node.derived;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.derived.Updater.Remaining;
import dev.converge.replica.Partition;
import dev.converge.replica.entity.StateReader;
import dev.converge.replica.journal.DamagedRowException;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.MissingData;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.ThreadScheduler;
import dev.converge.replica.wire.LogRow;
import java.io.IOException;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Keeps a file that is derived from entity states up to date, during one opening of a partition. It
 * follows the journal on a thread that all partitions share: in large batches while nobody waits,
 * and at once for a request. Thread-safe; the file is written only under this object's monitor.
 *
 * @param <U> the writer of the open file
 */
public abstract class JournalFollower<U extends Updater> implements StateReader.Observer {
  private static final Logger LOG = Loggers.of(JournalFollower.class);

  /** How long changes are collected, since a page of the file is written once for each batch. */
  protected static final Duration PAUSE = Duration.ofSeconds(1);

  private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /**
   * What a follower gets from the service that owns it.
   *
   * @param handover present on a worker
   * @param worker runs the updates
   * @param maxBytes the heap for changes that wait for the next update
   */
  public record Setup(
      Partition partition,
      DerivedFile file,
      Optional<IndexHandover> handover,
      ThreadScheduler worker,
      long maxBytes) {}

  /** The changes of states so far: those by rows, and the number of the others. */
  private record Progress(VersionVector rows, long invalidations) {
    boolean covers(Progress other) {
      return invalidations >= other.invalidations && rows.covers(other.rows);
    }
  }

  private record Waiter(Progress target, CompletableFuture<Boolean> isReached) {}

  private final Partition partition;
  private final JournalDatabase journal;
  private final ManagedFile<U> file;
  private final Optional<IndexHandover> handover;
  private final Set<String> types;
  private final PendingChanges pending;
  private final ThreadScheduler worker;
  private final Executor completions;
  private final Runnable nextRun = this::run;
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  /** Null while the file is closed, or its required work has not ended. */
  private volatile @Nullable Progress reached;

  private volatile boolean isClosed;

  // Guarded by this.
  private final Set<String> repaired = new HashSet<>();
  private VersionVector heldAtOpening = VersionVector.empty();
  private boolean hasTakenOver;
  private long savedAt;

  /**
   * Creates a follower, which does nothing until it is started.
   *
   * @param types the names of the entity types in the file
   * @param completions completes the futures of {@link #reach}
   */
  protected JournalFollower(
      Setup setup, ManagedFile.Description description, Set<String> types, Executor completions) {
    this.partition = setup.partition();
    this.journal = partition.database();
    this.file = new ManagedFile<>(setup.file(), description, this::open);
    this.handover = setup.handover();
    this.types = types;
    this.pending = new PendingChanges(types, setup.maxBytes());
    this.worker = setup.worker();
    this.completions = completions;
    this.savedAt = worker.nanoTime();
  }

  /** Opens or creates the file; throws if an existing one cannot be used. */
  protected abstract U open() throws SQLException;

  /** Returns how long changes are collected while no request waits. */
  protected Duration pause() {
    return PAUSE;
  }

  /** Returns the longest time between two updates; empty if only changes cause one. */
  protected Optional<Duration> maintenanceInterval() {
    return Optional.empty();
  }

  /** Is notified of new rows, on the thread of their commit. */
  protected void onCommit(List<LogRow> rows) {}

  /** Is notified of log positions that were reached without {@link #onCommit}. */
  protected void onSkip(VersionVector held) {}

  /** Starts following the journal, and opens the file in the background. */
  public final void start() {
    partition.entities().stateReader().observe(types, this);
    journal.addRowListener(this::committed);
    VersionVector held = journal.held();
    pending.skipTo(held);
    onSkip(held);
    schedule(true);
  }

  private void committed(List<LogRow> rows) {
    pending.committed(rows);
    onCommit(rows);
    schedule(!waiters.isEmpty() || pending.isNearlyFull());
  }

  @Override
  public final void stored(String key, StateReader.Reading<?> reading, long position, long bytes) {
    pending.stored(key, reading, position, bytes);
  }

  @Override
  public final void repaired(String key) {
    pending.repaired(key);
    schedule(true);
  }

  @Override
  public final void replaced() {
    VersionVector held = journal.held();
    pending.replaced(held);
    onSkip(held);
    schedule(true);
  }

  private void schedule(boolean isUrgent) {
    if (!isClosed) {
      worker.within(failure().isPresent() ? PAUSE : isUrgent ? Duration.ZERO : pause(), nextRun);
    }
  }

  /**
   * Completes with true once the file includes these rows and every repair so far, or with false at
   * the limit or when it closes.
   */
  public final CompletableFuture<Boolean> reach(VersionVector rows, Duration limit) {
    Progress target = new Progress(rows, pending.invalidations());
    if (isClosed || hasReached(target)) {
      return CompletableFuture.completedFuture(!isClosed);
    }
    Waiter waiter = new Waiter(target, new CompletableFuture<>());
    waiters.add(waiter);
    if (isClosed) {
      waiter.isReached().complete(false);
    }
    schedule(true);
    return waiter.isReached().completeOnTimeout(false, limit.toNanos(), TimeUnit.NANOSECONDS);
  }

  private boolean hasReached(Progress target) {
    Progress present = reached;
    return present != null && present.covers(target);
  }

  private void run() {
    MissingData missing = journal.missingData();
    if (missing != null && !missing.waitEnds().isDone()) {
      // No state can be read while the replica joins or returns, which is no fault of the file.
      waiters.removeIf(waiter -> waiter.isReached().isDone());
      if (!isClosed) {
        worker.within(PAUSE.dividedBy(10), nextRun);
      }
      return;
    }
    boolean hasMore = update();
    for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
      Waiter waiter = each.next();
      if (waiter.isReached().isDone() || hasReached(waiter.target())) {
        each.remove();
        completions.execute(() -> waiter.isReached().complete(true));
      }
    }
    if (hasMore) {
      schedule(true);
    } else if (!isClosed) {
      maintenanceInterval().ifPresent(interval -> worker.within(interval, nextRun));
    }
  }

  /** Returns whether there is more to do. A batch that fails is read from the logs later. */
  private synchronized boolean update() {
    if (isClosed) {
      return false;
    }
    try {
      boolean hasMore = step(pending.take());
      file.succeeded();
      return hasMore;
    } catch (SQLException | IOException | RuntimeException e) {
      if (!isClosed) {
        file.failed(e);
      } else if (e instanceof SQLException sql) {
        file.invalidateIfDamaged(sql);
      }
      return true;
    } finally {
      pending.release();
    }
  }

  private boolean step(PendingChanges.Batch batch) throws SQLException, IOException {
    repaired.addAll(batch.repaired());
    if (batch.isReplaced()) {
      file.invalidate("the node's entities were reloaded");
    }
    takeOver();
    if (file.isOutdated()) {
      reached = null;
      file.discard();
    }
    if (file.current() == null) {
      heldAtOpening = batch.to();
    }
    U updater = file.open();
    if (!follow(updater, batch)) {
      file.invalidate("events were compacted before they were indexed");
      return true;
    }
    // A repair has no row, so cursors from before a crash would cover it during the replay.
    if (updater.upTo().covers(heldAtOpening)) {
      updater.update(repaired, Map.of(), updater.upTo());
      repaired.clear();
      renew(updater);
    }
    Remaining remaining = updater.build();
    boolean isRenewing = updater.renewal().isDue();
    if (remaining != Remaining.REQUIRED && repaired.isEmpty() && !isRenewing) {
      reached = new Progress(updater.upTo(), batch.invalidations());
    }
    long now = worker.nanoTime();
    updater.maintain(now);
    if (now - savedAt > SAVE_NANOS) {
      updater.saveProgress();
      savedAt = now;
    }
    return isRenewing || remaining != Remaining.NOTHING || !updater.upTo().covers(batch.to());
  }

  private void renew(U updater) throws SQLException {
    Renewal renewal = updater.renewal();
    if (renewal.isDue()) {
      updater.update(renewal.page(), Map.of(), updater.upTo());
      renewal.advance();
      updater.saveProgress();
    }
  }

  /** Takes the previous host's file, unless that is done. The first update does so. Blocks. */
  public final synchronized void takeOver() throws IOException {
    if (handover.isPresent() && !hasTakenOver) {
      handover.get().take();
      hasTakenOver = true;
    }
  }

  /**
   * Applies a batch if it continues the file, and otherwise a page of each log that is ahead.
   * Returns false if rows were compacted before the file saw them.
   */
  private boolean follow(U updater, PendingChanges.Batch batch) throws SQLException {
    if (updater.upTo().covers(batch.from())) {
      updater.update(batch.changes().keySet(), batch.changes(), batch.to());
      return true;
    }
    for (Map.Entry<ReplicaId, Long> log : batch.to().entries().entrySet()) {
      long after = updater.upTo().get(log.getKey());
      if (after < log.getValue()) {
        LogPage page = read(log.getKey(), after, log.getValue());
        if (!page.isComplete()) {
          return false;
        }
        VersionVector end = VersionVector.empty().with(log.getKey(), page.last());
        updater.update(page.latest().keySet(), Map.of(), end);
      }
    }
    return true;
  }

  private LogPage read(ReplicaId origin, long after, long held) {
    try {
      return LogPage.of(journal.log(origin, after, Updater.PAGE, Updater.PAGE_BYTES), after, held);
    } catch (DamagedRowException e) {
      // The row's entity is marked as unreadable, and must not hold back the others.
      return e.lsn() == after + 1
          ? new LogPage(Map.of(e.persistenceId(), e.lsn()), e.lsn(), 0)
          : LogPage.of(List.of(), after, held);
    }
  }

  /** Starts a rebuild if an error shows that the file is damaged. */
  public final void rebuildIfDamaged(SQLException error) {
    if (file.invalidateIfDamaged(error)) {
      schedule(true);
    }
  }

  public final Partition partition() {
    return partition;
  }

  /** Returns null before the file is open, while it is being replaced, and after closing. */
  protected final @Nullable U updater() {
    return file.current();
  }

  /** Returns the log positions that the file includes; null while it cannot be used. */
  protected final @Nullable VersionVector reached() {
    Progress present = reached;
    return present == null ? null : present.rows();
  }

  /** Returns why the last update failed. */
  public final Optional<String> failure() {
    return file.failure();
  }

  public final boolean isClosed() {
    return isClosed;
  }

  /** {@linkplain #stop Stops}, and leaves the file to the partition's next host. */
  public final void close() {
    stop();
    synchronized (this) {
      handover.ifPresent(
          it -> it.leave(() -> hasTakenOver && !file.isOutdated() && journal.isConfirmed()));
    }
  }

  /**
   * Ends the running update, and closes the file. The rest is read from the logs at the next start.
   * A second call deletes the file if a repair has outdated it since.
   */
  public final void stop() {
    isClosed = true;
    synchronized (this) {
      reached = null;
      try {
        saveOrDiscard();
      } catch (SQLException | IOException e) {
        LOG.warn("the progress of {} cannot be stored: {}", file, e.getMessage());
      } finally {
        file.close();
      }
    }
    waiters.forEach(waiter -> waiter.isReached().complete(false));
  }

  private void saveOrDiscard() throws SQLException, IOException {
    PendingChanges.Batch rest = pending.take();
    if (rest.isReplaced() || !rest.repaired().isEmpty() || !repaired.isEmpty()) {
      file.invalidate("entities were reloaded or repaired, which no log records");
    }
    U updater = file.current();
    if (file.isOutdated()) {
      handover.ifPresent(IndexHandover::discard);
      file.discard();
    } else if (updater != null) {
      updater.saveProgress();
    }
  }
}
