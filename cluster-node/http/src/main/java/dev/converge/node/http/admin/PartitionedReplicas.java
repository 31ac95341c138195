package dev.converge.node.http.admin;

import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.cluster.internal.ReplicaCalls;
import dev.converge.node.http.Problem;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.membership.state.ReplicasStatus;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/**
 * The replica sets of several partitions, addressed by node name. Each partition decides on its
 * own, so an action can succeed in some of them; repeating it resumes it. Thread-safe.
 */
final class PartitionedReplicas implements ReplicaHost {
  private static final Duration REJOIN_LIMIT = Duration.ofSeconds(10);

  private final Partitions partitions;
  private final ClusterRuntime cluster;

  /** The incarnation that each partition was told to give up, while a rejoin is incomplete. */
  private final Map<Integer, Long> givenUp = new ConcurrentHashMap<>();

  PartitionedReplicas(Partitions partitions, ClusterRuntime cluster) {
    this.partitions = partitions;
    this.cluster = cluster;
  }

  @Override
  public CompletionStage<ReplicasStatus> status() {
    return report().thenApply(Report::complete);
  }

  @Override
  public CompletionStage<Report> report() {
    return PartitionStatus.collect(partitions)
        .thenApply(all -> new Report(cluster.summarize(all), all));
  }

  @Override
  public boolean mayResumeRetirement(String node) {
    return cluster.isRetired(node) || partitions.open().isEmpty();
  }

  @Override
  public CompletionStage<Void> retire(Collection<String> nodes, boolean force, Duration limit) {
    return inEach(
        "the retirement",
        limit,
        partition -> ReplicaCalls.retireIn(partition, nodes, force, limit));
  }

  @Override
  public CompletionStage<Void> restored() {
    return report()
        .thenApply(Report::toRejoin)
        .thenCompose(wanted ->
            inEach(
                "the request to rejoin",
                REJOIN_LIMIT,
                it -> wanted.test(it.id().number()) ? rejoin(it) : CompletableFuture.allOf()))
        .thenRun(givenUp::clear);
  }

  /** Skips a partition that has a newer incarnation than in the previous, incomplete attempt. */
  private CompletionStage<?> rejoin(Partition partition) {
    int number = partition.id().number();
    long incarnation = partition.database().self().incarnation();
    if (incarnation > givenUp.getOrDefault(number, Long.MAX_VALUE)) {
      return CompletableFuture.completedFuture(true);
    }
    return partition.replicas().rejoin().thenRun(() -> givenUp.put(number, incarnation));
  }

  @Override
  public void introduce(String node, String address) {
    cluster.introduce(node, address);
  }

  @Override
  public CompletionStage<Void> catchUp(Duration limit) {
    CompletableFuture<?>[] all =
        partitions.covering("").stream()
            .map(partition -> partition.replicas().catchUpForBackup(limit).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(all);
  }

  /** Runs an action in all partitions at once, and fails with a problem unless all succeed. */
  private CompletionStage<Void> inEach(
      String name, Duration limit, Function<Partition, CompletionStage<?>> action) {
    return new PartitionProgress(name, partitions.layout().count(), cluster.nodes())
        .run(
            limit,
            number -> {
              Optional<Partition> partition = partitions.find(number);
              if (partition.isEmpty()) {
                return CompletableFuture.failedFuture(
                    Problem.unavailable(partitions.closedBecause(number)));
              }
              return action.apply(partition.get());
            });
  }
}
