package dev.converge.node;

import dev.converge.node.cluster.Channels;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.http.RouteGroup;
import dev.converge.node.http.store.StoreApi;
import dev.converge.node.http.stream.StreamApi;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.ReplicatedStore;
import dev.converge.node.store.StoreCondition;
import dev.converge.node.store.StoreExport;
import dev.converge.node.store.StoreLimits;
import dev.converge.pekko.Entities;
import dev.converge.pekko.Partitions;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** The key-value store of a node, and what its other parts need from it. */
final class StoreWiring {
  private final ReplicatedStore store;

  /** Starts the store. Except on a worker, the partitions must have started. */
  StoreWiring(NodeBase node, StoreMembers members) {
    NodeConfig config = node.config();
    store =
        new ReplicatedStore(
            config.name(),
            node.incarnations(),
            node.clock(),
            Math.max(config.peers().size() + 1, storedMembers(node.partitions(), members)),
            StoreLimits.DEFAULT.withValues(config.maxValueBytes()),
            node.system().executionContext()::execute,
            NodeStorage.openStore(config),
            NodeStorage.expiry(config));
    node.parts().add("store", store::close);
    store.retiredWhere(members::isRetired);
    store.connect(node.connections().channel(Channels.STORE), members::names);
    store.ended().thenAccept(node.ended()::complete);
  }

  DistributedData data() {
    return store;
  }

  /** Returns the number of nodes that share the store, including this one. */
  int nodes() {
    return store.nodes();
  }

  boolean hasMetPeers() {
    return store.hasMetPeers();
  }

  StoreCondition condition() {
    return store.condition();
  }

  int size() {
    return store.size();
  }

  StoreExport export() {
    return store.export();
  }

  RouteGroup routes() {
    return new StoreApi(store);
  }

  RouteGroup streams(Entities entities) {
    return new StreamApi(entities, store);
  }

  /**
   * Returns the number of nodes in the stored replica sets. It can exceed the configured nodes, and
   * a store that believes itself alone does not wait for what peers hold of its earlier runs.
   */
  private static int storedMembers(Partitions partitions, StoreMembers members) {
    // Each request is queued behind the task that loads the set.
    return CompletableFuture.allOf(
            partitions.open().stream()
                .map(partition -> partition.replicas().status().toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new))
        .orTimeout(StartedParts.STEP_LIMIT.toMillis(), TimeUnit.MILLISECONDS)
        .handle((loaded, error) -> members.names().size())
        .join();
  }
}
