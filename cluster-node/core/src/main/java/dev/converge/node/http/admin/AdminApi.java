package dev.converge.node.http.admin;

import dev.converge.node.backup.NodeBackup;
import dev.converge.node.cluster.ClusterRuntime;
import dev.converge.node.health.Health;
import dev.converge.node.http.AccessGuard;
import dev.converge.node.http.RouteContext;
import dev.converge.node.http.RouteGroup;
import dev.converge.node.http.Router;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.ReplicaNames;
import dev.converge.pekko.connection.Secret;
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
    ReplicaHost host =
        partitions.layout().isPartitioned()
            ? new PartitionedReplicas(partitions, cluster)
            : ReplicaHost.of(partitions.get(0).replicas());
    AccessGuard access = context.access();
    new ReplicaRoutes(host, names, Secret.of(context.system().settings().config())).addTo(router);
    new BackupRoutes(backup, host).addTo(router);
    new NodeRoutes(cluster, context.types().names(), health, drain)
        .addTo(router, context.config().faultsEnabled());
    new MetricsRoutes(metrics).addTo(router);
    String rulesHash = context.rules().rules().hash();
    new StatusRoutes(metrics::state, cluster.faults()::cutOff, names, access::warnings, rulesHash)
        .addTo(router);
    new RelayRoutes(context.system(), context.config(), access, cluster::httpPeer).addTo(router);
  }
}
