package dev.converge.node.http.admin;

import dev.converge.engine.membership.ReplicaSet;
import dev.converge.node.cluster.ClusterRuntime;
import dev.converge.node.cluster.PartitionStatus;
import dev.converge.node.http.Problem;
import dev.converge.pekko.Partition;
import dev.converge.pekko.Partitions;
import dev.converge.pekko.membership.ReplicasStatus;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;

/**
 * The replica sets of several partitions, addressed by node name. Each partition decides on its
 * own, so an action can succeed in some of them; repeating it resumes it. Thread-safe.
 */
final class PartitionedReplicas implements ReplicaHost {
  /** A partition's own timeout has the better message, but it ends when the partition closes. */
  private static final Duration GRACE = Duration.ofSeconds(2);

  private static final Duration REJOIN_LIMIT = Duration.ofSeconds(10);

  private final Partitions partitions;
  private final ClusterRuntime cluster;

  /** The incarnation that each partition was told to give up, while a rejoin is incomplete. */
  private final Map<Integer, Long> givenUp = new ConcurrentHashMap<>();

  PartitionedReplicas(Partitions partitions, ClusterRuntime cluster) {
    this.partitions = partitions;
    this.cluster = cluster;
  }

  /** Fails if an open partition does not respond, because actions rely on the result. */
  @Override
  public CompletionStage<ReplicasStatus> status() {
    return report()
        .thenApply(
            report -> {
              for (PartitionStatus partition : report.partitions()) {
                if (partition.isOpen() && partition.replicas().isEmpty()) {
                  throw Problem.unavailable(
                      partition.id() + " did not report its status in time; retry later");
                }
              }
              return report.status();
            });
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
    return inEach("the retirement", limit, partition -> retireIn(partition, nodes, force, limit));
  }

  private static CompletionStage<?> retireIn(
      Partition partition, Collection<String> nodes, boolean force, Duration limit) {
    ReplicaSet set = partition.replicas().set();
    // Without a set, the partition gets all names and explains why it cannot retire them.
    List<String> members =
        nodes.stream()
            .map(partition.id()::replicaName)
            .filter(
                name ->
                    set == null || set.members().stream().anyMatch(it -> it.name().equals(name)))
            .toList();
    if (members.isEmpty()) {
      return CompletableFuture.completedFuture(true);
    }
    return partition.replicas().retire(members, force, limit);
  }

  @Override
  public CompletionStage<Void> restored() {
    return inEach("the request to rejoin", REJOIN_LIMIT, this::rejoin).thenRun(givenUp::clear);
  }

  /** Skips a partition that has a newer incarnation than in the previous, incomplete attempt. */
  private CompletionStage<?> rejoin(Partition partition) {
    int number = partition.id().number();
    long incarnation = partition.database().self().incarnation();
    if (incarnation > givenUp.getOrDefault(number, Long.MAX_VALUE)) {
      return CompletableFuture.completedFuture(true);
    }
    return partition.replicas().restored().thenRun(() -> givenUp.put(number, incarnation));
  }

  @Override
  public void introduce(String node, String address) {
    cluster.introduce(node, address);
  }

  @Override
  public CompletionStage<Void> catchUp(Duration limit) {
    CompletableFuture<?>[] all =
        partitions.covering("").stream()
            .map(partition -> partition.replicas().catchUp(limit).toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    return CompletableFuture.allOf(all);
  }

  /** Runs an action in all partitions at once, and fails with a problem unless all succeed. */
  private CompletionStage<Void> inEach(
      String name, Duration limit, Function<Partition, CompletionStage<?>> action) {
    int count = partitions.layout().count();
    PartitionProgress progress = new PartitionProgress(name, count, cluster.nodes());
    List<CompletableFuture<?>> running = new ArrayList<>();
    for (int i = 0; i < count; i++) {
      int number = i;
      Optional<Partition> partition = partitions.find(number);
      if (partition.isEmpty()) {
        progress.failed(number, Problem.unavailable(partitions.closedBecause(number)));
        continue;
      }
      running.add(
          action
              .apply(partition.get())
              .thenApply(result -> true)
              .toCompletableFuture()
              .orTimeout(limit.plus(GRACE).toMillis(), TimeUnit.MILLISECONDS)
              .exceptionally(
                  error -> {
                    progress.failed(number, error);
                    return false;
                  }));
    }
    return CompletableFuture.allOf(running.toArray(new CompletableFuture<?>[0]))
        .thenRun(
            () -> {
              Optional<Problem> problem = progress.problem();
              if (problem.isPresent()) {
                throw problem.get();
              }
            });
  }
}
