package dev.converge.node.http.admin;

import dev.converge.node.backup.NodeBackup;
import dev.converge.node.backup.RegionBackup;
import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.cluster.internal.ReplicaCalls;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.health.Health;
import dev.converge.node.http.Problem;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.AccessGuard;
import dev.converge.node.http.server.RouteContext;
import dev.converge.node.http.server.RouteGroup;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.metrics.NodeState;
import dev.converge.node.metrics.RegionStates;
import dev.converge.pekko.ReplicaNames;
import dev.converge.replica.Partitions;
import dev.converge.replica.connection.Secret;
import dev.converge.replica.remote.Region;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;

/** The routes for operators. Comes after the groups whose routes it relays to other nodes. */
public final class AdminApi implements RouteGroup {
  /**
   * What the routes need on any node.
   *
   * @param health what the readiness check reports
   * @param drain begins to stop the node
   */
  public record Setup(
      ClusterRuntime cluster,
      Partitions partitions,
      ReplicaNames names,
      NodeBackup backup,
      NodeMetrics metrics,
      Supplier<Health> health,
      Supplier<List<String>> typeWarnings,
      Runnable drain) {}

  /**
   * What differs between a node and a worker.
   *
   * @param state the state of the node, or of the whole region
   * @param relayTarget finds the peer to which a request is relayed
   */
  private record Placement(
      ReplicaHost replicas,
      BackupRoutes backup,
      Optional<String> worker,
      Optional<RegionStates> region,
      Supplier<CompletionStage<NodeState>> state,
      Function<String, Optional<Peer>> relayTarget) {}

  private final Setup setup;
  private final Placement placement;

  private AdminApi(Setup setup, Placement placement) {
    this.setup = setup;
    this.placement = placement;
  }

  /** Returns the routes of a node that hosts all its partitions, which must have started. */
  public static AdminApi local(Setup setup) {
    Partitions partitions = setup.partitions();
    ReplicaHost replicas =
        partitions.layout().isPartitioned()
            ? new PartitionedReplicas(partitions, setup.cluster())
            : ReplicaHost.of(partitions.get(0).replicas());
    return new AdminApi(
        setup,
        new Placement(
            replicas,
            BackupRoutes.local(setup.backup(), replicas),
            Optional.empty(),
            Optional.empty(),
            setup.metrics()::state,
            setup.cluster()::httpPeer));
  }

  /** Returns the routes of a worker, which report on its whole region. */
  public static AdminApi inRegion(Setup setup, Region region, RegionStates states) {
    ClusterRuntime cluster = setup.cluster();
    Partitions partitions = setup.partitions();
    return new AdminApi(
        setup,
        new Placement(
            new RegionReplicas(
                partitions.layout().count(), cluster, states, new ReplicaCalls(region)),
            BackupRoutes.inRegion(
                setup.backup(), new RegionBackup(setup.backup(), region, partitions)),
            Optional.of(region.worker()),
            Optional.of(states),
            () -> states.collect(RegionStates.REPORT_LIMIT),
            name ->
                Optional.of(cluster.httpPeer(name).orElseThrow(() -> noRegion(cluster, name)))));
  }

  /** Explains a missing address on a worker, where {@code converge.peers} is no remedy. */
  private static Problem noRegion(ClusterRuntime cluster, String name) {
    return cluster.nodes().contains(name)
        ? Problem.unavailable(
            "the region " + name + " has not reported an HTTP address; check the link to it")
        : Problem.notFound(
            "region '"
                + name
                + "' not found; the relay addresses regions, not workers. GET /v1/region lists both");
  }

  @Override
  public void addTo(Router router, RouteContext context) {
    ClusterRuntime cluster = setup.cluster();
    Optional<RegionStates> region = placement.region();
    AccessGuard access = context.access();
    new ReplicaRoutes(
            placement.replicas(),
            setup.names(),
            Secret.of(context.system().settings().config(), context.config().tls().isPresent()))
        .addTo(router);
    placement.backup().addTo(router);
    new NodeRoutes(
            cluster, placement.worker(), context.types().names(), setup.health(), setup.drain())
        .addTo(router, context.config().faultsEnabled(), context.blocking());
    new MetricsRoutes(setup.metrics()).addTo(router);
    new RegionRoutes(() -> region.map(RegionStates::view)).addTo(router);
    String rulesHash = context.rules().rules().hash();
    Supplier<List<String>> warnings =
        () ->
            Stream.concat(access.warnings().stream(), setup.typeWarnings().get().stream()).toList();
    new StatusRoutes(
            placement.state(), cluster.faults()::cutOff, setup.names(), warnings, rulesHash)
        .addTo(
            router,
            setup.metrics().alarms(),
            json -> region.ifPresent(it -> RegionRoutes.addToStatus(json, it.view())));
    new RelayRoutes(context.system(), context.config(), access, placement.relayTarget())
        .addTo(router);
  }
}
