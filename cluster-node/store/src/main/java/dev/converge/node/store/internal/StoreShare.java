package dev.converge.node.store.internal;

import dev.converge.crdt.causal.CausalCrdt;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.StoreSession;
import dev.converge.node.store.Writer;
import dev.converge.node.store.internal.bucket.BucketRange;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.disk.IdleTable;
import dev.converge.node.store.internal.disk.StoreRows;
import dev.converge.node.store.internal.share.ChangeLog;
import dev.converge.node.store.internal.share.KeyedTaskQueue;
import dev.converge.node.store.internal.share.StoreResources;
import dev.converge.node.store.internal.share.StoreRun;
import dev.converge.node.store.internal.share.WorkerThreads;
import dev.converge.pekko.NodeClock;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.journal.JournalException;
import dev.converge.replica.journal.tables.PartitionTables;
import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.SerialExecutor;
import java.sql.SQLException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.apache.pekko.util.ByteString;
import org.slf4j.Logger;

/**
 * One partition's share of a region's store, from the opening of the partition on this worker to
 * its closing. It serves only committed data, and only under the partition's lease. Thread-safe.
 */
public final class StoreShare {
  /**
   * What all partitions have in common.
   *
   * @param incarnations gives a larger number each time, as for {@link ReplicatedStore}
   */
  public record Settings(
      String region,
      LongSupplier incarnations,
      NodeClock clock,
      StoreLimits limits,
      StoreExpiry expiry) {
    /** Returns the session of a caller that has seen this region's writes to a key. */
    public StoreSession sessionOf(String key) {
      return StoreSession.of(key, region);
    }
  }

  private static final Logger LOG = Loggers.of(StoreShare.class);
  private static final Duration SEAL_CHECK = Duration.ofSeconds(1);
  private static final Duration DATABASE_CHECK = Duration.ofSeconds(10);
  private static final Duration STOP_LIMIT = Duration.ofSeconds(10);

  /** Differs for each opening of the partition. */
  public final long opening;

  public final BucketRange buckets;
  private final ReplicatedStore store;
  public final ChangeLog changes;

  /** Orders the writes to each bucket, so that a caller can reserve one. */
  public final KeyedTaskQueue<Integer> bucketQueue;

  private final Partition partition;
  private final Partitions partitions;
  private final PartitionTables tables;
  private final SerialExecutor sealing;
  private final Set<CompletableFuture<?>> waiting = ConcurrentHashMap.newKeySet();
  private volatile boolean isSealStored;
  private volatile boolean isClosed;

  /**
   * A write that was applied in memory.
   *
   * @param isSaved completes with false if the commit fails
   */
  public record Write(int bucket, LocalBucket.Step step, CompletionStage<Boolean> isSaved) {}

  /** Claims the partition's tables and loads them. O(bytes). */
  public StoreShare(
      Partition partition,
      Partitions partitions,
      Settings settings,
      int regions,
      WorkerThreads threads,
      BooleanSupplier isHeapFull)
      throws SQLException {
    this.partition = partition;
    this.partitions = partitions;
    opening = settings.incarnations().getAsLong();
    buckets = BucketRange.of(partition.id().number(), partition.id().count());
    changes = new ChangeLog(opening, partition.id().count());
    bucketQueue = new KeyedTaskQueue<>(threads.calls());
    tables =
        new PartitionTables(
            partition.database(),
            types -> List.of(StoreRows.partTable(types), IdleTable.table(types), StoreRun.TABLE));
    StoreRun run = StoreRun.begin(tables, opening);
    store =
        new ReplicatedStore(
            new Writer(ReplicaId.of(settings.region()), settings.clock(), run.runStart()),
            regions,
            settings.limits(),
            Runnable::run,
            StoreDatabase.in(tables),
            settings.expiry(),
            new Resources(buckets, threads, isHeapFull, opening));
    store.condition().follow(() -> List.of(partition.replicas()), true);
    store.local().onKeyChange(changes::add);
    sealing = threads.database("the store of " + partition.id(), new CompletableFuture<>());
    isSealStored = run.isSealed();
    if (run.isSealed()) {
      buckets.stream().forEach(bucket -> store.local().seal(bucket, store.writer()));
    } else {
      sealing.repeat(SEAL_CHECK, SEAL_CHECK, this::storeSeal);
    }
  }

  /** A process run can span several hosts, so each host numbers its requests from a new base. */
  private record Resources(
      BucketRange buckets, WorkerThreads threads, BooleanSupplier heap, long firstRequest)
      implements StoreResources {
    @Override
    public SerialExecutor exchange(String name, CompletableFuture<Throwable> ended) {
      return threads.exchange(name, ended);
    }

    @Override
    public SerialExecutor database(String name, CompletableFuture<Throwable> ended) {
      return threads.database(name, ended);
    }

    @Override
    public Duration checkInterval() {
      return DATABASE_CHECK;
    }
  }

  private void storeSeal() {
    if (!isSealStored && buckets.stream().allMatch(it -> store.local().bucket(it).isSealed())) {
      try {
        StoreRun.markSealed(tables);
        isSealStored = true;
        sealing.close();
      } catch (SQLException | JournalException e) {
        LOG.debug("cannot record that the store of {} has met all regions", partition.id(), e);
      }
    }
  }

  public int number() {
    return partition.id().number();
  }

  /** Returns whether no other worker can be hosting the partition. */
  public boolean isServing() {
    return !isClosed
        && !store.ended().toCompletableFuture().isDone()
        && partitions
            .find(number())
            .filter(it -> it.database() == partition.database())
            .isPresent();
  }

  public void requireServing() {
    if (!isServing()) {
      throw unavailable();
    }
  }

  private PartitionUnavailableException unavailable() {
    return new PartitionUnavailableException(number(), "its store is closed on this worker");
  }

  public ReplicatedStore store() {
    return store;
  }

  public LocalStore local() {
    return store.local();
  }

  public Writer writer() {
    return store.writer();
  }

  public boolean isRetired(String region) {
    return store.isRetired(region);
  }

  /** Waits until enough regions have a saved write. */
  public CompletionStage<Void> confirm(
      int bucket, long base, ByteString delta, Consistency consistency) {
    return whileOpen(store.confirm(bucket, base, delta, consistency));
  }

  /** Applies an update. Call it in the turn of the key's bucket. */
  public <V extends CausalCrdt<V>> Write update(Key<V> key, Mutation<V> mutation) {
    return written(key.name(), () -> store.apply(key, mutation, false));
  }

  /** Deletes a key. Call it in the turn of the key's bucket. */
  public Write delete(String key) {
    return written(key, () -> store.remove(key, false));
  }

  private Write written(String key, Supplier<LocalBucket.Step> change) {
    requireServing();
    int bucket = Buckets.of(key);
    if (!buckets.contains(bucket)) {
      throw new IllegalArgumentException("key '" + key + "' is not in " + partition.id());
    }
    LocalBucket.Step step = change.get();
    return new Write(bucket, step, store.whenSaved(bucket));
  }

  /** Runs a step that does not wait, in the turn of a key's bucket. */
  public <T> CompletionStage<T> inTurn(String key, Supplier<T> step) {
    return bucketQueue.run(Buckets.of(key), () -> CompletableFuture.completedFuture(step.get()));
  }

  /**
   * Returns what was just read from these buckets once it is committed, because the next host would
   * not have it otherwise. The lease is checked after the read, since a pause may precede it.
   */
  public <T> CompletionStage<T> committed(T read, IntStream from) {
    requireServing();
    store.condition().checkRead();
    CompletionStage<Boolean> all = CompletableFuture.completedFuture(true);
    for (int bucket : from.distinct().toArray()) {
      if (!store.local().bucket(bucket).isFullyShared()) {
        all = all.thenCombine(store.whenSaved(bucket), Boolean::logicalAnd);
      }
    }
    return all.thenApply(isSaved -> {
      if (!isSaved) {
        requireServing();
        throw new StoreDatabaseException(
            "the store's database cannot commit in " + partition.id() + "; retry");
      }
      return read;
    });
  }

  /** Returns a stage that also fails when the share closes, so that its caller finds the next. */
  @SuppressWarnings("CollectionUndefinedEquality") // identity is meant
  public <T> CompletionStage<T> whileOpen(CompletionStage<T> stage) {
    CompletableFuture<T> result = stage.toCompletableFuture().copy();
    waiting.add(result);
    var unused = result.whenComplete((_, _) -> waiting.remove(result));
    if (isClosed) {
      result.completeExceptionally(unavailable());
    }
    return result;
  }

  /** Commits what is left and releases the memory. Idempotent. */
  public synchronized void close() {
    if (isClosed) {
      return;
    }
    isClosed = true;
    waiting.forEach(it -> it.completeExceptionally(unavailable()));
    store.close();
    sealing.close();
    if (sealing.awaitIdle(STOP_LIMIT) && partition.database().isConfirmed()) {
      storeSeal();
    }
  }
}
