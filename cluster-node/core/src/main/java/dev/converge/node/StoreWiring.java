package dev.converge.node;

import dev.converge.node.cluster.Channels;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.store.NodeStore;
import dev.converge.node.store.RegionStore;
import dev.converge.node.store.ReplicatedStore;
import dev.converge.node.store.StoreLimits;
import dev.converge.pekko.Partition;
import dev.converge.pekko.connection.PartitionTransport;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The start of a node's key-value store. */
final class StoreWiring {
  private StoreWiring() {}

  /** Starts the store. Except on a worker, the partitions must have started. */
  static NodeStore start(NodeBase node, StoreMembers members) {
    return node.partitions().region().isPresent()
        ? startDivided(node)
        : NodeStore.of(startWhole(node, members));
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
    store.olderMembersFrom(
        () ->
            node.partitions().open().stream()
                .flatMap(partition -> partition.replicas().olderMembers().stream())
                .toList());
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
            config.peers().size() + 1,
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
