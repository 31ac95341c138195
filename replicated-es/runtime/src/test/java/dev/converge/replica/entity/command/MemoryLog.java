package dev.converge.replica.entity.command;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.journal.RowListener;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.journal.history.StoredSnapshot;
import dev.converge.replica.snapshot.CheckpointStore;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import java.util.function.Supplier;

/** A journal in memory, as far as reading an entity needs one. */
public class MemoryLog implements ReplicaLog, CheckpointStore {
  final ReplicaId self;
  public final List<LogRow> rows = new ArrayList<>();
  final TreeMap<Long, StoredSnapshot> checkpoints = new TreeMap<>();
  final TreeMap<HistoryMark, byte[]> marks =
      new TreeMap<>(Comparator.comparing(HistoryMark::events));
  public final TreeMap<Long, ResultRow> results = new TreeMap<>();
  VersionVector held = VersionVector.empty();

  /** The most rows in a page. */
  int pageRows = Integer.MAX_VALUE;

  public int rowsRead;
  public int resultsRead;

  public MemoryLog(ReplicaId self) {
    this.self = self;
  }

  /** Commits a row at the next position. */
  public LogRow add(LogRow row) {
    LogRow placed = row.at(rows.size() + 1L);
    rows.add(placed);
    held = held.with(row.origin(), row.lsn());
    return placed;
  }

  @Override
  public ReplicaId self() {
    return self;
  }

  @Override
  public VersionVector held() {
    return held;
  }

  @Override
  public List<LogRow> entityRows(String key, long afterPosition, int maxRows) {
    List<LogRow> page =
        rows.stream()
            .filter(row -> row.position() > afterPosition)
            .filter(row -> row.entry() instanceof LogEntry.Event event && event.key().equals(key))
            .limit(Math.min(maxRows, pageRows))
            .toList();
    rowsRead += page.size();
    return page;
  }

  @Override
  public CompletionStage<Void> save(String persistenceId, long position, byte[] checkpoint) {
    checkpoints.put(position, new StoredSnapshot(checkpoint, position));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public List<StoredSnapshot> checkpoints(String persistenceId) {
    return List.copyOf(checkpoints.descendingMap().values());
  }

  @Override
  public CompletionStage<Void> saveMark(String persistenceId, HistoryMark mark, byte[] content) {
    marks.remove(mark);
    marks.put(mark, content);
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public List<HistoryMark> marks(String persistenceId) {
    return List.copyOf(marks.keySet());
  }

  @Override
  public Optional<byte[]> checkpoint(String persistenceId, HistoryMark mark) {
    return Optional.ofNullable(marks.get(mark));
  }

  @Override
  public CompletionStage<Void> replaceResults(
      String key, long from, long to, List<ResultRow> fresh) {
    results.subMap(from, to).clear();
    fresh.forEach(row -> results.put(row.first(), row));
    return CompletableFuture.completedFuture(null);
  }

  @Override
  public Optional<byte[]> results(String key, long index, List<Long> stamps) {
    resultsRead++;
    return results.headMap(index, true).descendingMap().values().stream()
        .filter(row -> stamps.contains(row.stamp()))
        .map(ResultRow::content)
        .findFirst();
  }

  @Override
  public Promise promise() {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Promise> promise(HybridTimestamp time) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Void> store(List<LogRow> stored) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Void> write(String key, List<EventRecord> events) {
    throw new UnsupportedOperationException("no entity writes here");
  }

  @Override
  public CompletionStage<LogRow> append(BiFunction<Promise, VersionVector, LogEntry> make) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<LogRow> log(ReplicaId origin, long after, int maxRows, long maxBytes) {
    return rows.stream()
        .filter(row -> row.origin().equals(origin) && row.lsn() > after)
        .limit(maxRows)
        .toList();
  }

  @Override
  public Optional<LogRow> row(ReplicaId origin, long lsn) {
    return rows.stream().filter(row -> row.origin().equals(origin) && row.lsn() == lsn).findAny();
  }

  @Override
  public void addRowListener(RowListener listener) {
    throw new UnsupportedOperationException();
  }

  @Override
  public Optional<byte[]> state(String name) {
    throw new UnsupportedOperationException();
  }

  @Override
  public CompletionStage<Void> putState(String name, byte[] value) {
    throw new UnsupportedOperationException();
  }

  @Override
  public List<LogRow> marks(long afterPosition, int maxRows) {
    return entityRows("", afterPosition, maxRows);
  }

  @Override
  public ExportPage exportPage(byte[] cursor, int maxBytes) {
    throw new UnsupportedOperationException("nobody joins here");
  }

  @Override
  public CompletionStage<Void> importBegin() {
    throw new UnsupportedOperationException("nobody joins here");
  }

  @Override
  public CompletionStage<Void> importPage(byte[] body) {
    throw new UnsupportedOperationException("nobody joins here");
  }

  @Override
  public CompletionStage<Void> importEnd(VersionVector held, Map<String, byte[]> states) {
    throw new UnsupportedOperationException("nobody joins here");
  }

  @Override
  public void replaceAll(String persistenceId, Supplier<Optional<StoredSnapshot>> replacement) {
    throw new UnsupportedOperationException();
  }
}
