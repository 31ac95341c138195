package dev.converge.node.wiring;

import dev.converge.node.cluster.internal.Channels;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.health.Cause;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.store.internal.NodeStore;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.node.store.internal.StoreShare;
import dev.converge.node.store.internal.region.RegionStore;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.connection.PartitionTransport;
import dev.converge.replica.partition.PartitionId;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Starts a node's key-value store. */
final class StoreWiring {
  private StoreWiring() {}

  /** Starts the store. Except on a worker, the partitions must have started. */
  static NodeStore start(
      NodeConfig config,
      StorageWiring storage,
      ReplicationWiring replication,
      StoreMembers members,
      Lifetime lifetime) {
    return storage.partitions().region().isPresent()
        ? startInRegion(config, storage, replication, lifetime)
        : NodeStore.of(startLocal(config, storage, replication, members, lifetime));
  }

  private static ReplicatedStore startLocal(
      NodeConfig config,
      StorageWiring storage,
      ReplicationWiring replication,
      StoreMembers members,
      Lifetime lifetime) {
    StoreDatabase database = NodeStorage.openStore(config);
    if (database != null) {
      storage
          .partitions()
          .onOpen(partition -> {
            if (partition.id().number() == 0) {
              partition.database().countTableCommits(database::commits);
            }
          });
    }
    ReplicatedStore store =
        new ReplicatedStore(
            config.name(),
            () -> StoreRunStart.next(config.dataDir(), replication.clock()),
            replication.clock(),
            initialNodes(config, storage.partitions().open(), members),
            limits(config),
            storage.executor(),
            database,
            NodeStorage.expiry(config));
    lifetime.add("store", store::close);
    store.retiredWhere(members::isRetired);
    store.suspendedWhere(members::isSuspended);
    Partitions partitions = storage.partitions();
    boolean isOnServer =
        config.database().kind() == DatabaseConfig.Kind.POSTGRESQL && database != null;
    store
        .condition()
        .follow(() -> partitions.open().stream().map(Partition::replicas).toList(), isOnServer);
    store
        .condition()
        .withholdQuorumsWhile(
            () -> partitions.open().stream().anyMatch(it -> it.replicas().isSplit()));
    store
        .condition()
        .refuseWritesFor(() -> {
          if (replication.connections().duplicate().isPresent()) {
            return Cause.DUPLICATE_NAME.summary();
          }
          return replication.clock().limit().refusal();
        });
    SameSetTransport transport =
        new SameSetTransport(
            replication.connections().channel(Channels.STORE), PartitionId::replicaName);
    partitions.onOpen(transport::follow);
    store.connect(transport, members::names);
    store.ended().thenAccept(lifetime.ended()::complete);
    return store;
  }

  private static RegionStore startInRegion(
      NodeConfig config, StorageWiring storage, ReplicationWiring replication, Lifetime lifetime) {
    RegionStore store =
        new RegionStore(
            storage.partitions().region().orElseThrow(),
            storage.partitions(),
            new StoreShare.Settings(
                config.name(),
                storage.incarnations(),
                replication.clock(),
                limits(config),
                NodeStorage.expiry(config)),
            config.peers().size() + 1,
            lifetime.ended());
    lifetime.add("store", store::close);
    storage
        .partitions()
        .onOpen(partition -> {
          PartitionTransport transport = Channels.store(replication.connections(), partition.id());
          partition.onClose(transport::close);
          SameSetTransport sameSet = new SameSetTransport(transport, (_, replica) -> replica);
          sameSet.follow(partition);
          StoreMembers members = new StoreMembers(() -> List.of(partition));
          store.host(
              partition,
              () ->
                  new RegionStore.Peers(
                      sameSet,
                      initialNodes(config, List.of(partition), members),
                      members::names,
                      members::isRetired),
              ((PartitionHost) partition)::fail);
        });
    return store;
  }

  private static StoreLimits limits(NodeConfig config) {
    return StoreLimits.DEFAULT.withValues(config.maxValueBytes());
  }

  /**
   * Returns the number of configured nodes, or of those in the stored replica sets if that is more.
   * A store that believes itself alone does not wait for what peers hold of its earlier runs.
   */
  private static int initialNodes(NodeConfig config, List<Partition> open, StoreMembers members) {
    // Each request is queued behind the task that loads the set.
    return CompletableFuture.allOf(
            open.stream()
                .map(partition -> partition.replicas().status().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .orTimeout(StartedParts.STEP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((_, _) -> Math.max(config.peers().size() + 1, members.names().size()))
        .join();
  }
}
