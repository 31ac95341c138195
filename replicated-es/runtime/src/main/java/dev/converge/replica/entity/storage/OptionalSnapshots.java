package dev.converge.replica.entity.storage;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.wire.CborRecords;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/**
 * The snapshot store as reads and commands use it: each access is an {@linkplain OptionalSteps
 * optional step}. A failed write is dropped, and a failed read finds nothing. Compaction and repair
 * rely on what they store, so they must not use it. Thread-safe.
 */
public final class OptionalSnapshots implements CheckpointStore {
  /** Stands for snapshots that cannot be listed, so that they are treated as damaged ones. */
  static final StoredSnapshot UNREAD = new StoredSnapshot(new byte[0], 0);

  private final CheckpointStore store;
  private final ReplicaLog log;
  private final OptionalSteps steps;

  public OptionalSnapshots(CheckpointStore store, ReplicaLog log, OptionalSteps steps) {
    this.store = store;
    this.log = log;
    this.steps = steps;
  }

  @Override
  public CompletionStage<Void> save(String key, long position, byte[] snapshot) {
    return steps.start(FastPath.SNAPSHOT_WRITE, key, () -> store.save(key, position, snapshot));
  }

  @Override
  public List<StoredSnapshot> checkpoints(String key) {
    return listed(key, () -> store.checkpoints(key));
  }

  @Override
  public Optional<StoredSnapshot> newest(String key) {
    return listed(key, () -> store.newest(key).stream().toList()).stream().findFirst();
  }

  /** Snapshots are optional only while the journal has all events of their entity. */
  private List<StoredSnapshot> listed(String key, Supplier<List<StoredSnapshot>> query) {
    try {
      return query.get();
    } catch (JournalException e) {
      if (!FoldStart.isComplete(
          List.of(UNREAD), EntityStorage.rows(log, key, 0), store::compactedLogs)) {
        throw e;
      }
      steps.failed(FastPath.SNAPSHOT_READ, key, e);
      return List.of(UNREAD);
    }
  }

  @Override
  public void replaceAll(String key, Supplier<Optional<StoredSnapshot>> replacement) {
    store.replaceAll(key, replacement);
  }

  @Override
  public Set<ReplicaId> compactedLogs() {
    return store.compactedLogs();
  }

  @Override
  public CompletionStage<Void> saveMark(String key, HistoryMark mark, byte[] snapshot) {
    FastPath path =
        mark.events() == HistoryMark.SETTLED_STATE ? FastPath.SETTLED_STATE : FastPath.MARK_WRITE;
    return steps.start(path, key, () -> store.saveMark(key, mark, snapshot));
  }

  @Override
  public List<HistoryMark> marks(String key) {
    List<HistoryMark> marks = steps.get(FastPath.MARK_READ, key, () -> store.marks(key));
    // No checksum covers the dots.
    return Objects.requireNonNullElse(marks, List.<HistoryMark>of()).stream()
        .filter(mark -> steps.run(FastPath.MARK_READ, key, () -> CborRecords.vector(mark.dots())))
        .toList();
  }

  @Override
  public Optional<byte[]> checkpoint(String key, HistoryMark mark) {
    return found(FastPath.MARK_READ, key, () -> store.checkpoint(key, mark));
  }

  @Override
  public CompletionStage<Void> replaceResults(
      String key, long from, long to, List<ResultRow> rows) {
    return steps.start(
        FastPath.OUTCOME_WRITE, key, () -> store.replaceResults(key, from, to, rows));
  }

  @Override
  public Optional<byte[]> results(String key, long index, List<Long> stamps) {
    return found(FastPath.OUTCOME_READ, key, () -> store.results(key, index, stamps));
  }

  private Optional<byte[]> found(FastPath path, String key, Supplier<Optional<byte[]>> query) {
    return Optional.ofNullable(steps.get(path, key, () -> query.get().orElse(null)));
  }
}
