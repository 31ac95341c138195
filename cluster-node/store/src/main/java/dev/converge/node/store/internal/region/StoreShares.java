package dev.converge.node.store.internal.region;

import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreCondition;
import dev.converge.node.store.internal.StoreDatabaseException;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.bucket.HeapCheck;
import dev.converge.node.store.internal.share.WorkerThreads;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.journal.CommitFailure;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shares of the store that a worker hosts, from their loading to their closing. Thread-safe.
 */
final class StoreShares implements AutoCloseable {
  private final Partitions partitions;
  private final StoreShare.Settings settings;
  private final WorkerThreads threads;
  private final Map<Integer, StoreShare> open = new ConcurrentHashMap<>();
  private final Set<Opening> openings = ConcurrentHashMap.newKeySet();
  private final HeapCheck heap =
      new HeapCheck(
          () -> open.values().stream().mapToLong(share -> share.local().dropCaches()).sum());
  private volatile boolean isClosed;

  StoreShares(Partitions partitions, StoreShare.Settings settings, WorkerThreads threads) {
    this.partitions = partitions;
    this.settings = settings;
    this.threads = threads;
  }

  /** See {@link RegionStore#host}. */
  void open(Partition partition, Supplier<RegionStore.Peers> peers, Consumer<Throwable> failed) {
    Opening opening = new Opening();
    openings.add(opening);
    partition.onClose(opening::close);
    try {
      threads.loading().execute(() -> opening.load(partition, peers, failed));
    } catch (RejectedExecutionException e) {
      // The store stops before the partitions do.
    }
  }

  /** One opening of a partition. Closing it cancels a queued load, and waits for a running one. */
  private final class Opening {
    private @Nullable StoreShare share;
    private boolean isOver;

    synchronized void load(
        Partition partition, Supplier<RegionStore.Peers> supplier, Consumer<Throwable> failed) {
      if (isOver || isClosed) {
        return;
      }
      try {
        RegionStore.Peers peers = supplier.get();
        share = read(partition, peers);
        serve(share, partition, peers);
        // The store can notice a takeover before the journal does.
        share.store().ended().thenAccept(failed);
      } catch (RuntimeException e) {
        failed.accept(e);
      }
    }

    synchronized void close() {
      isOver = true;
      openings.remove(this);
      StoreShare loaded = share;
      if (loaded != null) {
        open.remove(loaded.number(), loaded);
        loaded.close();
      }
    }
  }

  private StoreShare read(Partition partition, RegionStore.Peers peers) {
    try {
      return new StoreShare(partition, partitions, settings, peers.regions(), threads, heap);
    } catch (SQLException e) {
      throw new StoreDatabaseException(
          "cannot open the store of " + partition.id() + ": " + e.getMessage(), e);
    }
  }

  private void serve(StoreShare share, Partition partition, RegionStore.Peers peers) {
    share.store().retiredWhere(peers.isRetired());
    share.store().suspendedWhere(partition::isSuspended);
    share.store().condition().withholdQuorumsWhile(partition.replicas()::isSplit);
    share.store().connect(new ShareTransport(peers.transport(), partition), peers.members());
    open.put(share.number(), share);
  }

  /** Returns a partition's share if this worker hosts it under a valid lease. */
  Optional<StoreShare> find(int partition) {
    return Optional.ofNullable(open.get(partition)).filter(StoreShare::isServing);
  }

  Stream<ReplicatedStore> stores() {
    return open.values().stream().map(StoreShare::store);
  }

  long heapBytes() {
    return open.values().stream().mapToLong(share -> share.local().heapBytes()).sum();
  }

  StoreCondition condition() {
    return new StoreCondition(heap, this::failure, false);
  }

  /** Reports only a failure of all shares, because a worker is ready while any partition is. */
  private @Nullable CommitFailure failure() {
    CommitFailure failure = null;
    for (StoreShare share : open.values()) {
      failure = share.store().condition().failure();
      if (failure == null) {
        return null;
      }
    }
    return failure;
  }

  @Override
  public void close() {
    isClosed = true;
    openings.forEach(Opening::close);
  }
}
