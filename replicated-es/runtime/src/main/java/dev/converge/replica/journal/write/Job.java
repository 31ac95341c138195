package dev.converge.replica.journal.write;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.internal.frontier.Promise;
import dev.converge.replica.journal.history.HistoryMark;
import dev.converge.replica.journal.history.MarkSql;
import dev.converge.replica.journal.history.ResultRow;
import dev.converge.replica.journal.history.ResultSql;
import dev.converge.replica.journal.history.SnapshotSql;
import dev.converge.replica.journal.row.EntryColumns;
import dev.converge.replica.journal.row.Snapshot;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;

/** A job queued for the commit thread. Each has an outcome of its own. */
public interface Job {
  /** Describes the job for error messages. */
  String what();

  /** Estimates the bytes that the job writes. */
  long bytes();

  /**
   * Returns whether the job must be flushed before it completes, even if events need not be: peers
   * rely on watermarks and votes surviving a power loss.
   */
  default boolean isForced() {
    return false;
  }

  /** Returns whether the job only stores a cache, so that its failure must affect nothing else. */
  default boolean isOptional() {
    return false;
  }

  /**
   * Adds all of the job's writes to a batch, or none of them.
   *
   * @return to be run after the commit
   * @throws RuntimeException if it is refused
   */
  Runnable plan(Batch batch);

  /** Returns the future that is completed with the result. */
  CompletableFuture<?> done();

  /** Fails a job that was not carried out. */
  default void fail(RuntimeException why) {
    done().completeExceptionally(why);
  }

  /** Rows of logs. */
  record Store(List<LogRow> rows, CompletableFuture<Void> done) implements Job {
    @Override
    public String what() {
      return rows.size() + " rows from a peer";
    }

    @Override
    public long bytes() {
      long sum = 0;
      for (LogRow row : rows) {
        sum += EntryColumns.of(row.entry()).payload().length;
      }
      return sum;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      batch.take(batch.head().store(rows));
      return () -> done.complete(null);
    }
  }

  /** A local row that is not an event. */
  record Append(BiFunction<Promise, VersionVector, LogEntry> make, CompletableFuture<LogRow> done)
      implements Job {
    @Override
    public String what() {
      return "a record of this replica";
    }

    @Override
    public boolean isForced() {
      return true;
    }

    @Override
    public long bytes() {
      return 256;
    }

    @Override
    public Runnable plan(Batch batch) {
      LogHead.Step step = batch.head().append(make, batch.after());
      batch.take(step);
      LogRow row = step.rows().get(0).listed();
      return () -> done.complete(row);
    }
  }

  /** A watermark. */
  record RaiseWatermark(HybridTimestamp time, CompletableFuture<Promise> done) implements Job {
    @Override
    public String what() {
      return "a watermark";
    }

    @Override
    public boolean isForced() {
      return true;
    }

    @Override
    public long bytes() {
      return 16;
    }

    @Override
    public Runnable plan(Batch batch) {
      batch.take(batch.head().withWatermark(time));
      Promise promise = batch.head().asPromise();
      return () -> done.complete(promise);
    }
  }

  /** A small named value. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Put(String name, byte[] value, CompletableFuture<Void> done) implements Job {
    @Override
    public String what() {
      return "the value '" + name + "'";
    }

    @Override
    public boolean isForced() {
      return true;
    }

    @Override
    public long bytes() {
      return value.length;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      batch.put(name, value);
      return () -> done.complete(null);
    }
  }

  /** A snapshot. */
  record Save(Snapshot snapshot, CompletableFuture<Void> done) implements Job {
    @Override
    public boolean isOptional() {
      return true;
    }

    @Override
    public String what() {
      return "a snapshot of " + snapshot.persistenceId();
    }

    @Override
    public long bytes() {
      return snapshot.payload().length;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      batch.save(snapshot);
      return () -> done.complete(null);
    }
  }

  /** A history mark. Nothing is stored for an erased entity. */
  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Mark(String persistenceId, HistoryMark mark, byte[] content, CompletableFuture<Void> done)
      implements Job {
    @Override
    public boolean isOptional() {
      return true;
    }

    @Override
    public String what() {
      return "a history mark of " + persistenceId;
    }

    @Override
    public long bytes() {
      return content.length;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      if (!batch.isErased(persistenceId)) {
        batch.also(connection -> MarkSql.save(connection, persistenceId, mark, content));
      }
      return () -> done.complete(null);
    }
  }

  /** See {@link ResultSql#replace}. Nothing is stored for an erased entity. */
  record Results(String key, long from, long to, List<ResultRow> rows, CompletableFuture<Void> done)
      implements Job {
    @Override
    public boolean isOptional() {
      return true;
    }

    @Override
    public String what() {
      return "the outcomes of " + key;
    }

    @Override
    public long bytes() {
      return rows.stream().mapToLong(row -> row.content().length).sum();
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      if (!batch.isErased(key)) {
        batch.also(connection -> ResultSql.replace(connection, key, from, to, rows));
      }
      return () -> done.complete(null);
    }
  }

  /** Replaces all snapshots and marks of an entity; of an erased one nothing is stored. */
  record Replace(String persistenceId, Optional<Snapshot> snapshot, CompletableFuture<Void> done)
      implements Job {
    @Override
    public String what() {
      return "the snapshots of " + persistenceId;
    }

    @Override
    public boolean isForced() {
      return true;
    }

    @Override
    public long bytes() {
      return snapshot.map(one -> one.payload().length).orElse(16);
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      if (!batch.isErased(persistenceId)) {
        batch.also(connection -> {
          SnapshotSql.deleteOfEntity(connection, persistenceId);
          MarkSql.erase(connection, persistenceId);
          if (snapshot.isPresent()) {
            SnapshotSql.save(connection, snapshot.get());
          }
        });
      }
      return () -> done.complete(null);
    }
  }

  /** A commit without contents, which finds out whether the database takes writes again. */
  record Probe(CompletableFuture<Void> done) implements Job {
    @Override
    public String what() {
      return "a test write";
    }

    @Override
    public long bytes() {
      return 16;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      batch.also(_ -> {}); // a batch that is not empty updates the head
      return () -> done.complete(null);
    }
  }

  /** The deletion of the snapshots before a position. */
  record Prune(String persistenceId, long base, CompletableFuture<Void> done) implements Job {
    @Override
    public String what() {
      return "the compaction of " + persistenceId;
    }

    @Override
    public long bytes() {
      return 16;
    }

    @Override
    @SuppressWarnings("NullAway") // null is the only value of Void
    public Runnable plan(Batch batch) {
      batch.prune(this);
      return () -> done.complete(null);
    }
  }
}
