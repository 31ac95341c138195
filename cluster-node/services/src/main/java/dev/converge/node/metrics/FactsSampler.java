package dev.converge.node.metrics;

import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.health.Cause;
import dev.converge.node.health.Health;
import dev.converge.replica.Partitions;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntSupplier;
import java.util.function.Supplier;

/** Samples the {@link WorkerFacts} of this worker. Thread-safe; nothing blocks. */
final class FactsSampler {
  private static final Set<String> WILDCARDS = Set.of("0.0.0.0", "::", "[::]");

  private final NodeConfig config;
  private final String http;
  private final Partitions partitions;
  private final ClusterRuntime cluster;
  private final Supplier<Health> health;
  private final IntSupplier storeKeys;

  /** Replica sets respond asynchronously, so each sample uses their previous response. */
  private CompletableFuture<List<PartitionStatus>> pending =
      CompletableFuture.completedFuture(List.of());

  private List<PartitionStatus> statuses = List.of();

  FactsSampler(
      NodeConfig config,
      boolean hasHttp,
      Partitions partitions,
      ClusterRuntime cluster,
      Supplier<Health> health,
      IntSupplier storeKeys) {
    this.config = config;
    this.http = hasHttp ? httpAddress(config).toString() : "";
    this.partitions = partitions;
    this.cluster = cluster;
    this.health = health;
    this.storeKeys = storeKeys;
  }

  private static Endpoint httpAddress(NodeConfig config) {
    return WILDCARDS.contains(config.http().host())
        ? new Endpoint(config.remote().host(), config.http().port())
        : config.http();
  }

  synchronized WorkerFacts sample() {
    if (pending.isDone()) {
      statuses = pending.join();
      pending = PartitionStatus.collect(partitions).toCompletableFuture();
    }
    Map<Integer, WorkerFacts.Progress> progress = new TreeMap<>();
    Map<String, WorkerFacts.Link> regions = new TreeMap<>();
    for (PartitionStatus partition : statuses) {
      int number = partition.id().number();
      if (partition.replicas().isPresent() && partitions.find(number).isPresent()) {
        ReplicasStatus set = partition.replicas().get();
        progress.put(
            number,
            new WorkerFacts.Progress(
                set.phase(),
                partition.rows(),
                set.finalTime().toString(),
                set.finalityLagMillis()));
        for (ReplicasStatus.Member member : set.members()) {
          String region = partition.id().nodeName(member.replica().name());
          long behind = member.lagRows().values().stream().mapToLong(Long::longValue).sum();
          regions.merge(
              region,
              new WorkerFacts.Link(member.reachable() ? 1 : 0, behind),
              WorkerFacts.Link::plus);
        }
      }
    }
    cluster
        .view()
        .absent()
        .forEach(region -> regions.putIfAbsent(region, new WorkerFacts.Link(0, 0)));
    regions.remove(config.name());
    Health now = health.get();
    Runtime runtime = Runtime.getRuntime();
    return new WorkerFacts(
        http,
        config.remote().toString(),
        now.cause().map(Cause::code).orElse(""),
        runtime.totalMemory() - runtime.freeMemory(),
        runtime.maxMemory(),
        storeKeys.getAsInt(),
        progress,
        now.unavailablePartitions(),
        regions);
  }
}
