package dev.converge.node.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.index.PendingChanges;
import dev.converge.node.security.access.AccessRules;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.Partition;
import dev.converge.pekko.entity.LocalRef;
import dev.converge.pekko.entity.StateReader;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.threads.ThreadScheduler;
import dev.converge.pekko.wire.LogRow;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.Iterator;
import java.util.List;
import java.util.NavigableMap;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The {@link GroupFile} of one opening of a partition. It follows the journal in large batches
 * while nobody waits, and at once for a request. Thread-safe.
 */
final class GroupFollower implements StateReader.Observer {
  private static final Logger LOG = LoggerFactory.getLogger(GroupFollower.class);
  private static final Duration IDLE_PAUSE = Duration.ofSeconds(1);

  /** While devices wait for changes, commits are collected only this long. */
  private static final Duration LIVE_PAUSE = Duration.ofMillis(10);

  private static final Duration LIMIT = Duration.ofSeconds(3);
  private static final long REPORT_WAIT_MILLIS = 100;
  private static final Duration PRUNE_EVERY = Duration.ofMinutes(10);
  private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);

  /** Far longer than a session can be silent. A new session compares sums instead. */
  private static final Duration DEPARTURES_KEPT = Duration.ofHours(1);

  private static final int SQLITE_CORRUPT = 11;
  private static final int SQLITE_NOTADB = 26;

  /** The changes of states so far: those by rows, and the number of the others. */
  private record Progress(VersionVector rows, long invalidations) {
    boolean covers(Progress other) {
      return invalidations >= other.invalidations && rows.covers(other.rows);
    }
  }

  private record Waiter(Progress target, CompletableFuture<Boolean> isReached) {}

  private final Partition partition;
  private final JournalDatabase journal;
  private final Path folder;
  private final AccessRules rules;
  private final NavigableMap<String, EntityType<?, ?, ?>> types;
  private final GroupNews news;
  private final PendingChanges pending;
  private final ThreadScheduler worker;
  private final Runnable nextRun = this::run;
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();
  private final GrantingRows granting;

  private volatile @Nullable GroupFile file;

  /** Null while the file is being built. */
  private volatile @Nullable Progress reached;

  private volatile @Nullable String failure;
  private volatile boolean isClosed;

  /** Why the file must be replaced by a new one; null if it need not. */
  private volatile @Nullable String outdated;

  // Guarded by this.
  private @Nullable GroupUpdater updater;
  private final Set<String> repaired = new HashSet<>();
  private long savedAt;
  private long prunedAt;

  /**
   * Creates the follower, which does nothing until it is started.
   *
   * @param maxBytes the heap for changes that wait for the next update
   */
  GroupFollower(
      Partition partition,
      Path folder,
      AccessRules rules,
      NavigableMap<String, EntityType<?, ?, ?>> types,
      GroupNews news,
      ThreadScheduler worker,
      long maxBytes) {
    this.partition = partition;
    this.journal = partition.database();
    this.folder = folder;
    this.rules = rules;
    this.types = types;
    this.news = news;
    this.pending = new PendingChanges(types.keySet(), maxBytes);
    this.worker = worker;
    this.savedAt = worker.nanoTime();
    this.prunedAt = savedAt - PRUNE_EVERY.toNanos();
    this.granting = new GrantingRows(rules.grantingTypes(), news, REPORT_WAIT_MILLIS);
  }

  void start() {
    partition.entities().stateReader().observe(types.keySet(), this);
    journal.addRowListener(this::committed);
    VersionVector held = journal.held();
    pending.skipTo(held);
    granting.skipTo(held);
    schedule(true);
  }

  private void committed(List<LogRow> rows) {
    pending.committed(rows);
    granting.committed(rows);
    schedule(!waiters.isEmpty() || pending.isNearlyFull());
  }

  @Override
  public void stored(String key, StateReader.Reading<?> reading, long position, long bytes) {
    pending.stored(key, reading, position, bytes);
  }

  @Override
  public void repaired(String key) {
    pending.repaired(key);
    schedule(true);
  }

  @Override
  public void replaced() {
    VersionVector held = journal.held();
    pending.replaced(held);
    granting.skipTo(held);
    schedule(true);
  }

  private void schedule(boolean isUrgent) {
    if (isClosed) {
      return;
    }
    if (failure != null) {
      worker.within(IDLE_PAUSE, nextRun);
    } else {
      worker.within(isUrgent ? Duration.ZERO : news.isAwaited() ? LIVE_PAUSE : IDLE_PAUSE, nextRun);
    }
  }

  /** Returns the positions that the file includes, once it has every change so far. */
  CompletionStage<VersionVector> catchUp() {
    return reach(journal.held());
  }

  /** Works like {@link #catchUp}, but waits only for changes of entities that grant groups. */
  CompletionStage<VersionVector> catchUpWithGrants() {
    return granting.upTo(journal.held()).thenCompose(this::reach);
  }

  private CompletionStage<VersionVector> reach(VersionVector rows) {
    Progress target = new Progress(rows, pending.invalidations());
    CompletableFuture<Boolean> isReached = new CompletableFuture<>();
    Progress present = reached;
    if (isClosed || (present != null && present.covers(target))) {
      isReached = completedFuture(!isClosed);
    } else {
      waiters.add(new Waiter(target, isReached));
      schedule(true);
      isReached = isReached.completeOnTimeout(false, LIMIT.toNanos(), TimeUnit.NANOSECONDS);
    }
    return isReached.thenApply(
        is -> {
          Progress now = reached;
          if (!is || now == null) {
            throw unavailable(null);
          }
          LocalRef.requireConfirmed(journal);
          return now.rows();
        });
  }

  /** Queries the complete file. Blocks. */
  <T> T read(GroupFile.Query<T> query) {
    GroupFile present = file;
    if (present == null || reached == null) {
      throw unavailable(null);
    }
    try {
      return present.read(query);
    } catch (SQLException e) {
      rebuildIfDamaged(e);
      throw unavailable(e);
    }
  }

  /** Leaves the cause out of the message, which users can read. */
  private static EntityUnavailableException unavailable(@Nullable Throwable cause) {
    return new EntityUnavailableException(
        "this node's index of access groups is not up to date yet; retry, or use another node",
        cause);
  }

  private void run() {
    boolean hasMore = update();
    Progress present = reached;
    for (Iterator<Waiter> each = waiters.iterator(); each.hasNext(); ) {
      Waiter waiter = each.next();
      if (waiter.isReached().isDone() || (present != null && present.covers(waiter.target()))) {
        each.remove();
        news.complete(waiter.isReached());
      }
    }
    if (hasMore) {
      schedule(true);
    } else if (!isClosed) {
      worker.within(PRUNE_EVERY, nextRun);
    }
  }

  /** Returns whether there is more to do. A batch that fails is read from the logs later. */
  private synchronized boolean update() {
    if (isClosed) {
      return false;
    }
    try {
      boolean hasMore = step();
      failure = null;
      return hasMore;
    } catch (SQLException | IOException | RuntimeException e) {
      if (e instanceof SQLException sql) {
        rebuildIfDamaged(sql);
      }
      if (!isClosed && !e.toString().equals(failure)) {
        LOG.warn(
            "the index of access groups in {} cannot be updated, so users are not served: {}. If"
                + " this persists, stop the node and delete groups.db* there",
            folder,
            e.toString());
      }
      failure = e.toString();
      return true;
    } finally {
      pending.release();
    }
  }

  private boolean step() throws SQLException, IOException {
    PendingChanges.Batch batch = pending.take();
    repaired.addAll(batch.repaired());
    if (batch.isReplaced()) {
      outdated = "the node's entities were reloaded";
    }
    discardIfOutdated();
    GroupFile present = file;
    GroupUpdater steps = updater;
    if (present == null || steps == null) {
      present = open();
      steps = new GroupUpdater(present, partition, rules, types, () -> !isClosed, news::changed);
      file = present;
      updater = steps;
      news.reopened();
    }
    if (!steps.follow(batch)) {
      outdated = "events were compacted before they were indexed";
      return true;
    }
    steps.refresh(repaired);
    repaired.clear();
    boolean isBuilding = steps.build();
    if (!isBuilding) {
      reached = new Progress(present.upTo(), batch.invalidations());
    }
    long now = worker.nanoTime();
    if (now - prunedAt >= PRUNE_EVERY.toNanos()) {
      present.prune(System.currentTimeMillis() - DEPARTURES_KEPT.toMillis());
      prunedAt = now;
    }
    if (now - savedAt > SAVE_NANOS) {
      present.saveProgress();
      savedAt = now;
    }
    return isBuilding || !present.upTo().covers(batch.to());
  }

  private GroupFile open() throws SQLException, IOException {
    try {
      return new GroupFile(folder, journal.self(), rules.hash(), journal::held, journal.group());
    } catch (SQLException | JournalException | IllegalArgumentException e) {
      LOG.info("rebuilding the index of access groups in {}: {}", folder, e.getMessage());
    }
    GroupFile.delete(folder);
    return new GroupFile(folder, journal.self(), rules.hash(), journal::held, journal.group());
  }

  private void rebuildIfDamaged(SQLException error) {
    int code = error.getErrorCode() & 0xFF;
    if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB) {
      outdated = "its file is damaged";
      schedule(true);
    }
  }

  private void discardIfOutdated() throws IOException {
    String reason = outdated;
    if (reason != null) {
      LOG.info("rebuilding the index of access groups in {}: {}", folder, reason);
      closeFile();
      GroupFile.delete(folder);
      outdated = null;
    }
  }

  private void closeFile() {
    GroupFile present = file;
    reached = null;
    file = null;
    updater = null;
    if (present != null) {
      present.close();
    }
  }

  boolean isClosed() {
    return isClosed;
  }

  Partition partition() {
    return partition;
  }

  /** Ends the running update, and closes the file. The next start reads the rest from the logs. */
  void close() {
    isClosed = true;
    synchronized (this) {
      GroupFile present = file;
      try {
        PendingChanges.Batch rest = pending.take();
        if (rest.isReplaced() || !rest.repaired().isEmpty() || !repaired.isEmpty()) {
          outdated = "entities were reloaded or repaired, which no log records";
        }
        if (outdated != null) {
          discardIfOutdated();
        } else if (present != null) {
          present.saveProgress();
        }
      } catch (SQLException | IOException e) {
        LOG.warn("the index of access groups in {} cannot be saved: {}", folder, e.getMessage());
      } finally {
        closeFile();
      }
    }
    waiters.forEach(waiter -> waiter.isReached().complete(false));
  }
}
