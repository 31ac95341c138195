package dev.converge.node.index;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.Partition;
import dev.converge.pekko.entity.StateReader;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.journal.JournalException;
import dev.converge.pekko.threads.ThreadScheduler;
import java.io.IOException;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The indexes of one opening of a partition. It follows the journal on a thread that all partitions
 * share: in large batches while nobody waits, and at once for a query. Thread-safe.
 */
final class PartitionIndexes implements StateReader.Observer {
  private static final Logger LOG = LoggerFactory.getLogger(PartitionIndexes.class);

  /** How long changes are collected, since a page of the file is written once for each batch. */
  private static final Duration PAUSE = Duration.ofSeconds(1);

  private static final long SAVE_NANOS = TimeUnit.SECONDS.toNanos(10);
  private static final int SQLITE_CORRUPT = 11;
  private static final int SQLITE_NOTADB = 26;

  private final Partition partition;
  private final JournalDatabase journal;
  private final Path folder;
  private final Optional<IndexHandover> handover;
  private final List<IndexedType> types;
  private final Set<String> typeNames;
  private final PendingChanges pending;
  private final ThreadScheduler worker;
  private final Runnable nextRun = this::run;
  private final Queue<Waiter> waiters = new ConcurrentLinkedQueue<>();

  private volatile @Nullable IndexFile file;
  private volatile @Nullable Progress reached;
  private volatile @Nullable String failure;
  private volatile boolean isClosed;

  /** Why the file must be replaced by a new one; null if it need not. */
  private volatile @Nullable String outdated;

  // Guarded by this.
  private @Nullable IndexUpdater updater;
  private boolean hasTakenOver;
  private final Set<String> repaired = new HashSet<>();
  private long savedAt;

  /** The changes of states so far: those by rows, and the number of the others. */
  private record Progress(VersionVector rows, long invalidations) {
    boolean covers(Progress other) {
      return invalidations >= other.invalidations && rows.covers(other.rows);
    }
  }

  private record Waiter(Progress target, CompletableFuture<Boolean> isReached) {}

  /**
   * Creates the indexes, which do nothing until they are started.
   *
   * @param handover present on a worker
   * @param maxBytes the heap for changes that wait for the next update
   */
  PartitionIndexes(
      Partition partition,
      Path folder,
      Optional<IndexHandover> handover,
      List<IndexedType> types,
      ThreadScheduler worker,
      long maxBytes) {
    this.partition = partition;
    this.journal = partition.database();
    this.folder = folder;
    this.handover = handover;
    this.types = types;
    this.typeNames = types.stream().map(IndexedType::name).collect(Collectors.toSet());
    this.pending = new PendingChanges(typeNames, maxBytes);
    this.worker = worker;
    this.savedAt = worker.nanoTime();
  }

  /** Starts following the journal, and opens the file in the background. */
  void start() {
    partition.entities().stateReader().observe(typeNames, this);
    journal.addRowListener(
        rows -> {
          pending.committed(rows);
          schedule(!waiters.isEmpty() || pending.isNearlyFull());
        });
    pending.skipTo(journal.held());
    schedule(true);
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
    pending.replaced(journal.held());
    schedule(true);
  }

  private void schedule(boolean isUrgent) {
    if (!isClosed) {
      worker.within(isUrgent && failure == null ? Duration.ZERO : PAUSE, nextRun);
    }
  }

  /** Completes with true once the file includes every change so far, or with false at the limit. */
  CompletableFuture<Boolean> catchUp(Duration limit) {
    Progress target = new Progress(journal.held(), pending.invalidations());
    if (hasReached(target)) {
      return CompletableFuture.completedFuture(true);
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

  private synchronized void run() {
    if (isClosed) {
      return;
    }
    boolean hasMore = true;
    try {
      hasMore = step();
      failure = null;
    } catch (IndexUpdater.MissedRowsException e) {
      outdated = "events were compacted before they were indexed";
    } catch (SQLException | IOException | RuntimeException e) {
      failed(e);
    } finally {
      pending.release();
    }
    for (Waiter waiter : waiters) {
      if (hasReached(waiter.target())) {
        waiter.isReached().complete(true);
      }
    }
    waiters.removeIf(waiter -> waiter.isReached().isDone());
    if (hasMore) {
      schedule(true);
    }
  }

  /** Returns whether there is more to do. A batch that fails is read from the logs later. */
  private boolean step() throws SQLException, IOException, IndexUpdater.MissedRowsException {
    PendingChanges.Batch batch = pending.take();
    repaired.addAll(batch.repaired());
    if (batch.isReplaced()) {
      outdated = "the node's entities were reloaded";
    }
    if (handover.isPresent() && !hasTakenOver) {
      handover.get().take();
      hasTakenOver = true;
    }
    discardIfOutdated();
    IndexFile present = file;
    IndexUpdater steps = updater;
    if (present == null || steps == null) {
      closeFile();
      present = open();
      file = present;
      steps = new IndexUpdater(present, partition, types, () -> !isClosed);
      updater = steps;
    }
    steps.follow(batch);
    steps.update(repaired, Map.of());
    repaired.clear();
    boolean isBuilding = steps.build();
    boolean isRetrying = steps.retry();
    if (!isRetrying) {
      reached = new Progress(present.upTo(), batch.invalidations());
    }
    if (worker.nanoTime() - savedAt > SAVE_NANOS) {
      present.saveProgress();
      savedAt = worker.nanoTime();
    }
    return isBuilding || isRetrying || !present.upTo().covers(batch.to());
  }

  private void discardIfOutdated() throws IOException {
    String reason = outdated;
    if (reason != null) {
      LOG.info("rebuilding the indexes in {} because {}", folder, reason);
      closeFile();
      IndexFile.delete(folder);
      outdated = null;
    }
  }

  private IndexFile open() throws SQLException, IOException {
    List<IndexDefinition> all = types.stream().flatMap(type -> type.indexes().stream()).toList();
    if (IndexFile.exists(folder)) {
      try {
        return new IndexFile(folder, journal.self(), journal::held, all, journal.group());
      } catch (SQLException | JournalException | IllegalArgumentException e) {
        LOG.info(
            "rebuilding the indexes in {}; their file is unusable: {}", folder, e.getMessage());
      }
    }
    IndexFile.delete(folder);
    return new IndexFile(folder, journal.self(), journal::held, all, journal.group());
  }

  private void closeFile() {
    IndexFile present = file;
    reached = null;
    file = null;
    updater = null;
    if (present != null) {
      present.close();
    }
  }

  private void failed(Exception cause) {
    if (cause instanceof SQLException sql) {
      rebuildIfDamaged(sql);
    }
    String message = cause.toString();
    if (!isClosed && !message.equals(failure)) {
      LOG.warn(
          "the indexes in {} cannot be updated and will be retried: {}. If this persists, stop the"
              + " node and delete indexes.db* there",
          folder,
          message);
    }
    failure = message;
  }

  /** Starts a rebuild if an error shows that the file is damaged. */
  void rebuildIfDamaged(SQLException error) {
    int code = error.getErrorCode() & 0xFF;
    if (code == SQLITE_CORRUPT || code == SQLITE_NOTADB) {
      outdated = "their file is damaged";
      schedule(true);
    }
  }

  /** See {@link IndexWrites#move}. Blocks. */
  synchronized void move(
      IndexDefinition index, KeyRange.Position entry, long stamp, byte @Nullable [] target)
      throws SQLException {
    IndexFile present = file;
    if (present != null) {
      present.move(index, entry, stamp, target);
    }
  }

  Partition partition() {
    return partition;
  }

  /** Returns the file; null before it is open, while it is being replaced, and after closing. */
  @Nullable IndexFile file() {
    return file;
  }

  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  IndexProgress progress(IndexDefinition index) {
    IndexFile present = file;
    if (present == null) {
      return new IndexProgress(0, 0, lag(), 0, failure());
    }
    IndexCatalog.Stored stored = present.stored(index);
    long built = stored.isBuilt() ? 1L << partition.id().number() : 0;
    return new IndexProgress(built, stored.scanned(), lag(), stored.unreadable(), failure());
  }

  /** Returns the number of rows that the file does not include yet; 0 while that is unknown. */
  private long lag() {
    Progress present = reached;
    if (present == null) {
      return 0;
    }
    return journal.held().entries().entrySet().stream()
        .mapToLong(log -> Math.max(0, log.getValue() - present.rows().get(log.getKey())))
        .sum();
  }

  /**
   * Ends the running step, and closes the file. The rest is read from the logs at the next start.
   */
  void close() {
    isClosed = true;
    synchronized (this) {
      IndexFile present = file;
      try {
        PendingChanges.Batch rest = pending.take();
        if (rest.isReplaced() || !rest.repaired().isEmpty() || !repaired.isEmpty()) {
          outdated = "entities were reloaded or repaired, which no log records";
        }
        if (outdated != null) {
          if (!hasTakenOver) {
            handover.ifPresent(IndexHandover::discard);
          }
          discardIfOutdated();
        } else if (present != null) {
          present.saveProgress();
        }
      } catch (SQLException | IOException e) {
        LOG.warn("the progress of the indexes in {} cannot be stored: {}", folder, e.getMessage());
      } finally {
        closeFile();
      }
      handover.ifPresent(it -> it.leave(() -> outdated == null && journal.isConfirmed()));
    }
    waiters.forEach(waiter -> waiter.isReached().complete(false));
  }
}
