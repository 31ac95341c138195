package dev.converge.node.metrics;

import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.health.Health;
import dev.converge.node.security.NodeTls;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Collects a node's state from its partitions, for metrics and status. Thread-safe. */
public final class NodeStates {
  private final NodeConfig config;
  private final Partitions partitions;
  private final boolean isWorker;
  private final ClusterRuntime cluster;
  private final Supplier<Health> health;
  private final IntSupplier storeKeys;
  private final NodeTotals totals;

  /**
   * Creates the collector. Keep one for each node, because it remembers counters.
   *
   * @param isWorker whether the other partitions are accounted for by the workers that host them
   */
  public NodeStates(
      NodeConfig config,
      Partitions partitions,
      boolean isWorker,
      ClusterRuntime cluster,
      Supplier<Health> health,
      IntSupplier storeKeys) {
    this.config = config;
    this.partitions = partitions;
    this.isWorker = isWorker;
    this.cluster = cluster;
    this.health = health;
    this.storeKeys = storeKeys;
    this.totals = new NodeTotals(config.name());
    if (isWorker) {
      partitions.onOpen(this::opened);
    }
  }

  private synchronized void opened(Partition partition) {
    totals.opened(partition.id(), partition.database().held());
  }

  /** Collects the state, omitting replica sets that do not respond quickly. */
  public CompletionStage<NodeState> collect() {
    return PartitionStatus.collect(partitions).thenApply(this::state);
  }

  private NodeState state(List<PartitionStatus> all) {
    // A worker accounts only for its own partitions, so that series add up across the region.
    List<PartitionStatus> statuses =
        isWorker ? all.stream().filter(PartitionStatus::isOpen).toList() : all;
    // A single partition is shown as it is, with its incarnations.
    boolean isSingle = !isWorker && statuses.size() == 1;
    ReplicaSample sample = isSingle ? ReplicaSample.of(partitions.get(0)) : total();
    return new NodeState(
        sample.self(),
        health.get(),
        cluster.view(),
        sample.held(),
        sample.entities(),
        sample.conflicts(),
        storeKeys.getAsInt(),
        sample.peers(),
        sample.reports(),
        isSingle ? statuses.get(0).replicas() : summary(statuses),
        config.tls().map(files -> NodeTls.of(files).state()),
        sample.types(),
        isSingle ? List.of() : statuses,
        cluster.layoutMismatches());
  }

  /** Samples under the lock, because the totals would take an older sample for a restart. */
  private synchronized ReplicaSample total() {
    Map<PartitionId, ReplicaSample> samples = new LinkedHashMap<>();
    partitions.open().forEach(it -> samples.put(it.id(), ReplicaSample.of(it)));
    return totals.update(samples);
  }

  private Optional<ReplicasStatus> summary(List<PartitionStatus> statuses) {
    return statuses.stream().anyMatch(status -> status.replicas().isPresent())
        ? Optional.of(cluster.summarize(statuses))
        : Optional.empty();
  }
}
