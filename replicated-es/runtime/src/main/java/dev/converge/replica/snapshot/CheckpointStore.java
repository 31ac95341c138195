package dev.converge.replica.snapshot;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.journal.history.StoredSnapshot;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * Storage for snapshots. It is in the journal's database, so that both are lost or saved together.
 *
 * <p>Each entity keeps at least its newest two snapshots, and the newest whose {@linkplain
 * SnapshotHeader#covered covered events} lie below every member's floor. The journal keeps the rows
 * after the oldest of those. A snapshot need not survive a crash just after it is saved.
 *
 * <p>History marks are snapshots between which old history is read. They are only a cache, and may
 * be missing. Thread-safe.
 */
public interface CheckpointStore {
  /**
   * Stores a checkpoint, in place of one with the same position. Does not block.
   *
   * @return fails if the database does not take it; nothing is lost by that
   */
  CompletionStage<Void> save(String persistenceId, long position, byte[] checkpoint);

  /**
   * Returns the checkpoints of an entity, newest first; a damaged one has no bytes. May block on
   * the database.
   */
  List<StoredSnapshot> checkpoints(String persistenceId);

  /** Returns the first of {@link #checkpoints}, without reading the others. */
  default Optional<StoredSnapshot> newest(String persistenceId) {
    return checkpoints(persistenceId).stream().findFirst();
  }

  /** See {@link JournalDatabase#replaceCheckpoints}. Blocks. */
  void replaceAll(String persistenceId, Supplier<Optional<StoredSnapshot>> replacement);

  /** Returns the replicas of whose logs compaction has removed rows. May block on the database. */
  default Set<ReplicaId> compactedLogs() {
    return Set.of();
  }

  /** Stores a checkpoint as a mark, in place of one after as many events. Does not block. */
  CompletionStage<Void> saveMark(String persistenceId, HistoryMark mark, byte[] checkpoint);

  /** Returns the marks of an entity, from its beginning on. May block on the database. */
  List<HistoryMark> marks(String persistenceId);

  /** Returns the checkpoint of a mark, if it is there. May block on the database. */
  Optional<byte[]> checkpoint(String persistenceId, HistoryMark mark);

  /** See {@link JournalDatabase#replaceResults}. A store need not keep results. */
  default CompletionStage<Void> replaceResults(
      String key, long from, long to, List<ResultRow> rows) {
    return CompletableFuture.allOf();
  }

  /** See {@link JournalDatabase#results}. May block on the database. */
  default Optional<byte[]> results(String key, long index, List<Long> stamps) {
    return Optional.empty();
  }

  /** Returns the store in a node's database. */
  static CheckpointStore in(JournalDatabase database) {
    return new CheckpointStore() {
      @Override
      public CompletionStage<Void> save(String persistenceId, long position, byte[] checkpoint) {
        return database.saveCheckpoint(persistenceId, position, checkpoint);
      }

      @Override
      public List<StoredSnapshot> checkpoints(String persistenceId) {
        return database.checkpointsWithDamaged(persistenceId);
      }

      @Override
      public Optional<StoredSnapshot> newest(String persistenceId) {
        return database.checkpointsWithDamaged(persistenceId, 1).stream().findFirst();
      }

      @Override
      public void replaceAll(String persistenceId, Supplier<Optional<StoredSnapshot>> replacement) {
        database.replaceCheckpoints(persistenceId, replacement);
      }

      @Override
      public Set<ReplicaId> compactedLogs() {
        return database.compactedLogs();
      }

      @Override
      public CompletionStage<Void> saveMark(
          String persistenceId, HistoryMark mark, byte[] checkpoint) {
        return database.saveMark(persistenceId, mark, checkpoint);
      }

      @Override
      public List<HistoryMark> marks(String persistenceId) {
        return database.marks(persistenceId);
      }

      @Override
      public Optional<byte[]> checkpoint(String persistenceId, HistoryMark mark) {
        return database.content(persistenceId, mark);
      }

      @Override
      public CompletionStage<Void> replaceResults(
          String key, long from, long to, List<ResultRow> rows) {
        return database.replaceResults(key, from, to, rows);
      }

      @Override
      public Optional<byte[]> results(String key, long index, List<Long> stamps) {
        return database.results(key, index, stamps);
      }
    };
  }
}
