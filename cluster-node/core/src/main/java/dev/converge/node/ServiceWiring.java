package dev.converge.node;

import dev.converge.node.cluster.ClusterPlacement;
import dev.converge.node.cluster.ClusterRuntime;
import dev.converge.node.cluster.ReplicaCalls;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.files.FileService;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.node.health.HealthMonitor;
import dev.converge.node.health.StoreMemory;
import dev.converge.node.index.IndexService;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.metrics.NodeStates;
import dev.converge.node.metrics.RegionStates;
import dev.converge.node.region.RegionMember;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.store.NodeStore;
import dev.converge.pekko.connection.AddressExchange;
import dev.converge.pekko.connection.PeerConnections;
import dev.converge.pekko.requests.NodeRequests;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * The services on top of a node's partitions, and the reports on all its parts.
 *
 * @param region present on a worker
 */
record ServiceWiring(
    IndexService indexes,
    Optional<FileService> files,
    NodeStore store,
    ClusterRuntime cluster,
    HealthMonitor monitor,
    Supplier<Health> health,
    NodeMetrics metrics,
    Optional<RegionStates> region) {

  static ServiceWiring start(
      NodeSetup setup,
      StorageWiring storage,
      TypeWiring types,
      ReplicationWiring replication,
      RunState run,
      Lifetime lifetime) {
    NodeConfig config = setup.config();
    LocalPartitions partitions = storage.partitions();
    PeerConnections connections = replication.connections();
    Optional<WorkerWiring> worker = storage.worker();
    // Services register their metrics as they start, but a scrape needs all of them.
    CompletableFuture<NodeStates> states = new CompletableFuture<>();
    NodeMetrics metrics = new NodeMetrics(() -> states.join().collect());
    metrics.addProjections(replication.entities().feed(), setup.wallMillis());
    metrics.addSetAside(replication.entities()::setAside);
    metrics.addPools(storage.shared().journals());
    if (partitions instanceof WorkerPartitions hosted) {
      metrics.addLeases(hosted.leases());
    }
    metrics.addLosses(partitions, setup.wallMillis());
    IndexService indexes = IndexWiring.start(setup, storage, types, metrics, lifetime);
    NodeRequests requests = new NodeRequests(partitions);
    AddressExchange addresses =
        AddressExchange.start(requests, requests::known, connections, lifetime.ended());
    lifetime.add("addresses", addresses::close);

    StoreMembers members = new StoreMembers(partitions::open);
    Optional<FileService> files =
        FileWiring.startAttachments(setup, partitions, types.hosted(), members, lifetime);
    files.ifPresent(metrics::addFiles);
    NodeStore store = StoreWiring.start(config, storage, replication, members, lifetime);
    metrics.stuck().add(() -> StoreWiring.alarms(store));
    ClusterRuntime cluster =
        new ClusterRuntime(
            config,
            setup.hasHttp(),
            replication.secret(),
            worker
                .map(it -> ClusterPlacement.inRegion(config, partitions, it.member()))
                .orElseGet(() -> ClusterPlacement.local(config, partitions)),
            connections,
            lifetime.ended());
    lifetime.add("discovery", cluster::close);
    cluster.start();

    Readiness readiness =
        LinkWiring.readiness(
            config,
            partitions,
            () -> store.hasMetPeers() && !StartupWait.isForming(config, partitions, connections));
    HealthMonitor monitor =
        new HealthMonitor(
            NodeStorage.folder(config),
            partitions,
            partitions::detail,
            worker
                .map(
                    it ->
                        HealthMonitor.Placement.inRegion(
                            partitions,
                            it.member()::isServedElsewhere,
                            number -> partitions.state(number).isFailure()))
                .orElseGet(() -> HealthMonitor.Placement.local(partitions.layout())),
            store.condition(),
            new StoreMemory(
                store::heapBytes,
                NodeStore.heapCapacity(),
                storage.shared().budget(),
                storage.shared().entities()::displace),
            lifetime.ended());
    lifetime.add("health", monitor::close);
    Supplier<Health> health =
        () ->
            monitor.health(
                run.transition()
                    .or(() -> worker.flatMap(WorkerWiring::absence))
                    .or(
                        () ->
                            readiness.isReached()
                                ? Optional.empty()
                                : Optional.of(Cause.STARTING)));
    states.complete(
        new NodeStates(config, partitions, worker.isPresent(), cluster, health, store::size));
    Optional<RegionStates> region = Optional.empty();
    if (worker.isPresent()) {
      RegionMember member = worker.get().member();
      ReplicaCalls.serve(member, partitions);
      metrics.stuck().shareIn(member);
      region =
          Optional.of(
              new RegionStates(
                  config, setup.hasHttp(), member, partitions, cluster, health, store::size));
      metrics.addRegion(region.get());
    }
    return new ServiceWiring(indexes, files, store, cluster, monitor, health, metrics, region);
  }
}
