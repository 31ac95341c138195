package dev.converge.node.wiring;

import dev.converge.node.cluster.internal.ClusterPlacement;
import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.cluster.internal.ReplicaCalls;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.node.health.HealthMonitor;
import dev.converge.node.health.StoreMemory;
import dev.converge.node.index.internal.IndexService;
import dev.converge.node.region.RegionMember;
import dev.converge.node.storage.NodeStorage;
import dev.converge.node.store.internal.NodeStore;
import dev.converge.replica.connection.AddressExchange;
import dev.converge.replica.connection.PeerConnections;
import dev.converge.replica.requests.NodeRequests;
import java.util.Optional;
import java.util.function.Supplier;

/** The services on top of a node's partitions, and the reports on all its parts. */
public record ServiceWiring(
    IndexService indexes,
    NodeStore store,
    ClusterRuntime cluster,
    HealthMonitor monitor,
    Supplier<Health> health) {

  static ServiceWiring start(
      NodeSetup setup,
      StorageWiring storage,
      TypeWiring types,
      ReplicationWiring replication,
      RunState run,
      NodeFeatures features,
      Lifetime lifetime) {
    NodeConfig config = setup.config();
    LocalPartitions partitions = storage.partitions();
    PeerConnections connections = replication.connections();
    Optional<WorkerWiring> worker = storage.worker();
    IndexService indexes = IndexWiring.start(setup, storage, types, lifetime);
    features.startTimers(partitions, indexes);
    NodeRequests requests = new NodeRequests(partitions);
    AddressExchange addresses =
        AddressExchange.start(requests, requests::known, connections, lifetime.ended());
    lifetime.add("addresses", addresses::close);

    StoreMembers members = new StoreMembers(partitions::open);
    features.startAttachments(partitions, types, members::names);
    NodeStore store = StoreWiring.start(config, storage, replication, members, lifetime);

    ClusterRuntime cluster =
        new ClusterRuntime(
            config,
            setup.hasHttp(),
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
                .map(it ->
                    HealthMonitor.Placement.inRegion(
                        partitions,
                        it.member()::isServedElsewhere,
                        number -> partitions.state(number).isFailure()))
                .orElseGet(() -> HealthMonitor.Placement.local(partitions.layout())),
            connections,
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
                    .or(() ->
                        readiness.isReached() && setup.isPrepared().getAsBoolean()
                            ? Optional.empty()
                            : Optional.of(Cause.STARTING)));
    Optional<RegionMember> member = worker.map(WorkerWiring::member);
    member.ifPresent(it -> ReplicaCalls.serve(it, partitions));
    ServiceWiring services = new ServiceWiring(indexes, store, cluster, monitor, health);
    features.startMetrics(
        storage,
        replication.entities(),
        services,
        partitions instanceof WorkerPartitions hosted
            ? Optional.of(hosted.leases())
            : Optional.empty(),
        member);
    return services;
  }
}
