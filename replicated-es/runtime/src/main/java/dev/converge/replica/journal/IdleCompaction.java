package dev.converge.replica.journal;

import dev.converge.engine.internal.frontier.Retention;
import dev.converge.replica.journal.history.JournalArchive;
import dev.converge.replica.journal.history.SnapshotRule;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.journal.index.DamagedRunException;
import dev.converge.replica.journal.index.EntityIndex;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.journal.write.Job;
import dev.converge.replica.logging.Loggers;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The {@link Compactor}'s work for the types that have a lifetime: finds their entities from the
 * oldest rows of the logs, and replaces all rows of an idle one with a snapshot. Many entities
 * share each transaction. One thread at a time; blocks.
 */
final class IdleCompaction {
  private static final Logger LOG = Loggers.of(IdleCompaction.class);

  /** The pages of one step, after which other partitions get the thread. */
  private static final int PAGES = 40;

  /**
   * The busy entities of a page that are compacted up to an older snapshot. That reads all their
   * snapshots, so they take turns, each as often as it writes.
   */
  private static final int BUSY_AT_FRONT = 2;

  private static final int BUSY_IN_SWEEP = 20;

  private static final int BATCH_ROWS = 500;
  private static final long BATCH_BYTES = 4 << 20;

  /** What a row takes besides its key and payload, with its index entry. */
  private static final int ROW_OVERHEAD = 50;

  private final Compactor compactor;
  private final LogReader reader;
  private final Snapshots snapshots;
  private final CommitQueue commits;
  private final EntityIndex index;
  private final BooleanSupplier isExporting;
  private final LongSupplier wallMillis;
  private final HistoryLocks locks = new HistoryLocks();
  private final OldRows front;

  /** Passes the remaining old rows again and again, for entities that had to be left at first. */
  private final OldRows sweep;

  private volatile long backlog;

  IdleCompaction(
      Compactor compactor,
      LogReader reader,
      Snapshots snapshots,
      CommitQueue commits,
      EntityIndex index,
      BooleanSupplier isExporting,
      LongSupplier wallMillis) {
    this.compactor = compactor;
    this.reader = reader;
    this.snapshots = snapshots;
    this.commits = commits;
    this.index = index;
    this.isExporting = isExporting;
    this.wallMillis = wallMillis;
    this.front = new OldRows(reader);
    this.sweep = new OldRows(reader);
  }

  HistoryLocks locks() {
    return locks;
  }

  /** See {@link JournalDatabase#compactionBacklog}. Thread-safe. */
  long backlog() {
    return backlog;
  }

  /** See {@link JournalDatabase#compactIdle}. */
  long step(Retention retention, SnapshotRule rule, @Nullable JournalArchive archive)
      throws SQLException {
    Step step = new Step(retention, rule, archive);
    for (int pages = 0; pages < PAGES; pages++) {
      OldRows.Page page = front.next(retention);
      backlog = page.backlog();
      if (!step.compact(page, BUSY_AT_FRONT)) {
        return step.removed;
      }
      front.pass(page);
      if (page.backlog() == 0) {
        OldRows.Page left = sweep.next(retention);
        if (step.compact(left, BUSY_IN_SWEEP)) {
          sweep.pass(left);
        }
        if (left.backlog() == 0) {
          sweep.rewind();
        }
        break;
      }
    }
    return step.removed;
  }

  private record Replacement(String id, StoredSnapshot snapshot, List<Compactor.Key> rows) {}

  private final class Step {
    private final Retention retention;
    private final SnapshotRule rule;
    private final @Nullable JournalArchive archive;
    private final Set<String> visited = new HashSet<>();
    private final List<Replacement> batch = new ArrayList<>();
    private long batchRows;
    private long batchBytes;
    private int busyLeft;
    private long removed;

    Step(Retention retention, SnapshotRule rule, @Nullable JournalArchive archive) {
      this.retention = retention;
      this.rule = rule;
      this.archive = archive;
    }

    /** Returns false if compaction is paused, so that the page has to be read again. */
    boolean compact(OldRows.Page page, int busy) throws SQLException {
      busyLeft = busy;
      if (isExporting.getAsBoolean() || !rule.areLifetimesAgreed()) {
        return false;
      }
      // A repair must not replace the snapshots between the fold and the removal.
      synchronized (compactor) {
        for (String id : page.keys()) {
          if (rule.hasLifetime(id) && !reader.isErased(id) && visited.add(id)) {
            visit(id);
          }
          if (batchRows >= BATCH_ROWS || batchBytes >= BATCH_BYTES) {
            flush();
          }
        }
        flush();
      }
      return !isExporting.getAsBoolean();
    }

    private void visit(String id) throws SQLException {
      try {
        if (!index.keys().mayHaveSnapshot(id)) {
          addIfIdle(id, false);
        } else if (!isIdle(id)) {
          if (busyLeft-- > 0) {
            compactToSnapshot(id);
          }
        } else if (!addIfIdle(id, true) && compactToSnapshot(id)) {
          addIfIdle(id, true); // it had more than a page of rows
        }
      } catch (DamagedRowException | DamagedRunException e) {
        LOG.warn("skipping compaction: {}", e.getMessage());
      }
    }

    /** Reads only the newest row. */
    private boolean isIdle(String id) throws SQLException {
      long last = reader.highest(id);
      return Compactor.events(reader.keys(id, last, last, 1)).stream()
          .allMatch(row -> row.mayLeave(retention));
    }

    private boolean compactToSnapshot(String id) throws SQLException {
      long gone =
          isExporting.getAsBoolean()
              ? 0
              : compactor.compact(id, rule.retentionOf(id, retention), rule, archive);
      removed += Math.max(0, gone);
      return gone > 0;
    }

    private boolean addIfIdle(String id, boolean hasSnapshot) throws SQLException {
      LogReader.Events events = reader.events(id);
      List<Compactor.Key> rows = events.rows();
      // A single event is hardly ever larger than a snapshot, and is not worth a fold.
      if (rows.size() < (hasSnapshot ? 1 : 2)
          || rows.size() >= BATCH_ROWS
          || !rows.stream().allMatch(row -> row.mayLeave(retention))) {
        return false;
      }
      // At any other position, the snapshot covers other rows than these.
      long last = rows.getLast().position();
      StoredSnapshot snapshot =
          rule.snapshotOfAll(id).filter(it -> it.position() == last).orElse(null);
      if (snapshot == null || !savesSpace(id, snapshot, events)) {
        return false;
      }
      batch.add(new Replacement(id, snapshot, rows));
      batchRows += rows.size();
      batchBytes += snapshot.bytes().length;
      return true;
    }

    private boolean savesSpace(String id, StoredSnapshot snapshot, LogReader.Events events)
        throws SQLException {
      long overhead = ROW_OVERHEAD + (long) id.length();
      long added = snapshot.bytes().length + overhead;
      long freed = events.rows().size() * overhead + events.payloadBytes();
      if (added > freed) {
        for (StoredSnapshot former : snapshots.readable(id)) {
          freed += former.bytes().length + overhead;
        }
      }
      return added <= freed;
    }

    /** Stores the snapshots, and then removes the rows. A crash in between loses nothing. */
    private void flush() throws SQLException {
      List<Replacement> stored = store();
      batch.clear();
      batchRows = 0;
      batchBytes = 0;
      // An export that began before the snapshots were stored may still need the rows.
      if (stored.isEmpty() || isExporting.getAsBoolean()) {
        return;
      }
      stored.removeIf(one -> !isArchived(one));
      Map<String, List<Compactor.Key>> leaving = new HashMap<>();
      try {
        for (Replacement one : stored) {
          if (locks.tryLock(one.id())) {
            leaving.put(one.id(), one.rows());
          }
        }
        compactor.delete(leaving);
      } finally {
        locks.unlock(leaving.keySet());
      }
      removed += leaving.values().stream().mapToLong(List::size).sum();
    }

    private boolean isArchived(Replacement one) {
      try {
        if (archive != null) {
          compactor.archive(one.id(), one.rows(), archive);
        }
        return true;
      } catch (SQLException | DamagedRowException e) {
        LOG.warn("skipping compaction of {}: {}", one.id(), e.getMessage());
        return false;
      }
    }

    private List<Replacement> store() {
      long now = wallMillis.getAsLong();
      List<CompletableFuture<Void>> commitsOfBatch = new ArrayList<>();
      for (Replacement one : batch) {
        StoredSnapshot base = one.snapshot();
        Snapshot row = Snapshot.ofEntity(one.id(), base.position(), now, base.bytes());
        CompletableFuture<Void> done = new CompletableFuture<>();
        index.keys().addSnapshot(one.id());
        commits.submit(new Job.Replace(one.id(), Optional.of(row), done));
        commitsOfBatch.add(done);
      }
      List<Replacement> stored = new ArrayList<>();
      String failure = null;
      for (int i = 0; i < batch.size(); i++) {
        try {
          commitsOfBatch.get(i).join();
          stored.add(batch.get(i));
        } catch (CompletionException e) {
          failure = batch.get(i).id() + ": " + e.getCause();
        }
      }
      if (failure != null) {
        LOG.warn(
            "compaction of {} entities will be retried, because it cannot store the snapshot of {}",
            batch.size() - stored.size(),
            failure);
      }
      return stored;
    }
  }
}
