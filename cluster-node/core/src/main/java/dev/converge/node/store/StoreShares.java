package dev.converge.node.store;

import dev.converge.pekko.Partition;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.journal.CommitFailure;
import dev.converge.pekko.journal.FencedException;
import java.sql.SQLException;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The shares of the store that a worker hosts, from their loading to their closing. Thread-safe.
 */
final class StoreShares implements AutoCloseable {
  private final Partitions partitions;
  private final RegionStore.Settings settings;
  private final WorkerThreads threads;
  private final CompletableFuture<Throwable> ended;
  private final Map<Integer, StoreShare> open = new ConcurrentHashMap<>();
  private final HeapRoom heap =
      new HeapRoom(() -> stores().mapToLong(store -> store.local().dropCaches()).sum());
  private volatile boolean isClosed;

  StoreShares(
      Partitions partitions,
      RegionStore.Settings settings,
      WorkerThreads threads,
      CompletableFuture<Throwable> ended) {
    this.partitions = partitions;
    this.settings = settings;
    this.threads = threads;
    this.ended = ended;
  }

  /** Loads a partition's share, which closes with the partition. */
  void open(Partition partition, RegionStore.Peers peers) {
    if (isClosed) {
      return;
    }
    StoreShare share;
    try {
      share = new StoreShare(partition, partitions, settings, peers.regions(), threads, heap);
    } catch (SQLException e) {
      throw new StoreDatabaseException(
          "cannot open the store of " + partition.id() + ": " + e.getMessage(), e);
    }
    open.put(share.number(), share);
    partition.onClose(() -> close(share));
    if (isClosed) {
      close(share);
      return;
    }
    share.store.retiredWhere(peers.isRetired());
    share.store.connect(new ShareTransport(peers.transport(), partition), peers.members());
    share
        .store
        .ended()
        .thenAccept(
            cause -> {
              // A journal that was taken over closes its partition by itself.
              boolean isClosing = partition.database().isTakenOver() || !isOpen(share);
              if (!(cause instanceof FencedException && isClosing)) {
                ended.complete(cause);
              }
            });
  }

  private boolean isOpen(StoreShare share) {
    return share.equals(open.get(share.number()));
  }

  private void close(StoreShare share) {
    open.remove(share.number(), share);
    share.close();
  }

  /** Returns a partition's share if this worker hosts it under a valid lease. */
  Optional<StoreShare> find(int partition) {
    return Optional.ofNullable(open.get(partition)).filter(StoreShare::isServing);
  }

  Stream<ReplicatedStore> stores() {
    return open.values().stream().map(share -> share.store);
  }

  StoreCondition condition() {
    return new StoreCondition(heap, this::failure, false);
  }

  /** Reports only a failure of all shares, because a worker is ready while any partition is. */
  private @Nullable CommitFailure failure() {
    CommitFailure failure = null;
    for (StoreShare share : open.values()) {
      failure = share.store.condition().failure();
      if (failure == null) {
        return null;
      }
    }
    return failure;
  }

  @Override
  public void close() {
    isClosed = true;
    open.values().forEach(this::close);
  }
}
