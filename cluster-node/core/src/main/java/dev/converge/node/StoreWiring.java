package dev.converge.node;

import dev.converge.node.cluster.Channels;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.http.RouteGroup;
import dev.converge.node.http.store.StoreApi;
import dev.converge.node.http.stream.StreamApi;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.RegionStore;
import dev.converge.node.store.ReplicatedStore;
import dev.converge.node.store.StoreCondition;
import dev.converge.node.store.StoreExport;
import dev.converge.node.store.StoreLimits;
import dev.converge.pekko.Entities;
import dev.converge.pekko.Partition;
import dev.converge.pekko.connection.PartitionTransport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** The key-value store of a node, and what its other parts need from it. */
final class StoreWiring {
  private final DistributedData store;
  private final IntSupplier nodes;
  private final BooleanSupplier hasMetPeers;
  private final StoreCondition condition;
  private final IntSupplier size;
  private final Supplier<StoreExport> export;

  /** Starts the store. Except on a worker, the partitions must have started. */
  StoreWiring(NodeBase node, StoreMembers members) {
    if (node.partitions().region().isPresent()) {
      RegionStore divided = startDivided(node);
      store = divided;
      nodes = () -> Math.max(node.config().peers().size() + 1, divided.nodes());
      hasMetPeers = divided::hasMetPeers;
      condition = divided.condition();
      size = divided::size;
      export = divided::export;
    } else {
      ReplicatedStore whole = startWhole(node, members);
      store = whole;
      nodes = whole::nodes;
      hasMetPeers = whole::hasMetPeers;
      condition = whole.condition();
      size = whole::size;
      export = whole::export;
    }
  }

  private static ReplicatedStore startWhole(NodeBase node, StoreMembers members) {
    NodeConfig config = node.config();
    ReplicatedStore store =
        new ReplicatedStore(
            config.name(),
            node.incarnations(),
            node.clock(),
            initialNodes(config, node.partitions().open(), members),
            limits(config),
            node.system().executionContext()::execute,
            NodeStorage.openStore(config),
            NodeStorage.expiry(config));
    node.parts().add("store", store::close);
    store.retiredWhere(members::isRetired);
    store.connect(node.connections().channel(Channels.STORE), members::names);
    store.ended().thenAccept(node.ended()::complete);
    return store;
  }

  private static RegionStore startDivided(NodeBase node) {
    NodeConfig config = node.config();
    RegionStore store =
        new RegionStore(
            node.partitions(),
            new RegionStore.Settings(
                config.name(),
                node.incarnations(),
                node.clock(),
                limits(config),
                NodeStorage.expiry(config)),
            node.ended());
    node.parts().add("store", store::close);
    node.partitions()
        .onOpen(
            partition -> {
              PartitionTransport transport = Channels.store(node.connections(), partition.id());
              partition.onClose(transport::close);
              StoreMembers members = StoreMembers.of(partition);
              store.host(
                  partition,
                  () ->
                      new RegionStore.Peers(
                          transport,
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

  DistributedData data() {
    return store;
  }

  /** Returns the number of nodes or regions that share the store, including this one. */
  int nodes() {
    return nodes.getAsInt();
  }

  boolean hasMetPeers() {
    return hasMetPeers.getAsBoolean();
  }

  StoreCondition condition() {
    return condition;
  }

  /** Returns the number of keys in this process. */
  int size() {
    return size.getAsInt();
  }

  /** Returns the whole store; on a worker, that of its region. */
  StoreExport export() {
    return export.get();
  }

  RouteGroup routes() {
    return new StoreApi(store);
  }

  RouteGroup streams(Entities entities) {
    return new StreamApi(entities, store);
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
        .handle((loaded, error) -> Math.max(config.peers().size() + 1, members.names().size()))
        .join();
  }
}
