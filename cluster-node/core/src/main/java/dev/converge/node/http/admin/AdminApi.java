package dev.converge.node.http.admin;

import dev.converge.node.backup.NodeBackup;
import dev.converge.node.cluster.ClusterRuntime;
import dev.converge.node.cluster.ReplicaCalls;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.health.Health;
import dev.converge.node.http.AccessGuard;
import dev.converge.node.http.Problem;
import dev.converge.node.http.RouteContext;
import dev.converge.node.http.RouteGroup;
import dev.converge.node.http.Router;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.node.metrics.NodeState;
import dev.converge.node.metrics.RegionStates;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.connection.Secret;
import dev.converge.pekko.region.Region;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;

/** The routes for operators. Comes after the groups whose routes it relays to other nodes. */
public final class AdminApi implements RouteGroup {
  private final ClusterRuntime cluster;
  private final Partitions partitions;
  private final ReplicaNames names;
  private final NodeBackup backup;
  private final NodeMetrics metrics;
  private final Supplier<Health> health;
  private final Runnable drain;

  /**
   * Creates the group.
   *
   * @param health what the readiness check reports
   * @param drain begins to stop the node
   */
  public AdminApi(
      ClusterRuntime cluster,
      Partitions partitions,
      ReplicaNames names,
      NodeBackup backup,
      NodeMetrics metrics,
      Supplier<Health> health,
      Runnable drain) {
    this.cluster = cluster;
    this.partitions = partitions;
    this.names = names;
    this.backup = backup;
    this.metrics = metrics;
    this.health = health;
    this.drain = drain;
  }

  @Override
  public void addTo(Router router, RouteContext context) {
    Optional<RegionStates> region = metrics.region();
    ReplicaHost host = replicaHost();
    AccessGuard access = context.access();
    new ReplicaRoutes(host, names, Secret.of(context.system().settings().config())).addTo(router);
    new BackupRoutes(backup, host).addTo(router);
    Optional<String> worker = partitions.region().map(Region::worker);
    new NodeRoutes(cluster, worker, context.types().names(), health, drain)
        .addTo(router, context.config().faultsEnabled(), context.blocking());
    new MetricsRoutes(metrics).addTo(router);
    new RegionRoutes(() -> region.map(RegionStates::view)).addTo(router);
    String rulesHash = context.rules().rules().hash();
    new StatusRoutes(this::state, cluster.faults()::cutOff, names, access::warnings, rulesHash)
        .addTo(
            router,
            metrics.stuck()::alarms,
            json -> region.ifPresent(it -> RegionRoutes.addToStatus(json, it.view())));
    new RelayRoutes(context.system(), context.config(), access, this::httpPeer).addTo(router);
  }

  private ReplicaHost replicaHost() {
    Optional<Region> region = partitions.region();
    if (region.isPresent()) {
      return new RegionReplicas(
          partitions.layout().count(),
          cluster,
          metrics.region().orElseThrow(),
          new ReplicaCalls(region.get()));
    }
    return partitions.layout().isPartitioned()
        ? new PartitionedReplicas(partitions, cluster)
        : ReplicaHost.of(partitions.get(0).replicas());
  }

  private CompletionStage<NodeState> state() {
    return metrics
        .region()
        .map(region -> region.collect(RegionStates.REPORT_LIMIT))
        .orElseGet(metrics::state);
  }

  /** Explains a missing address itself on a worker, where {@code converge.peers} is no remedy. */
  private Optional<Peer> httpPeer(String name) {
    Optional<Peer> peer = cluster.httpPeer(name);
    if (peer.isPresent() || partitions.region().isEmpty()) {
      return peer;
    }
    if (cluster.nodes().contains(name)) {
      throw Problem.unavailable(
          "the region " + name + " has not reported an HTTP address; check the link to it");
    }
    throw Problem.notFound(
        "region '"
            + name
            + "' not found; the relay addresses regions, not workers. GET /v1/region lists both");
  }
}
