package dev.converge.node.http.admin;

import dev.converge.node.cluster.internal.ClusterRuntime;
import dev.converge.node.cluster.internal.ReplicaCalls;
import dev.converge.node.http.Problem;
import dev.converge.node.metrics.RegionStates;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.remote.Region;
import java.time.Duration;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The replica sets of a region's partitions, addressed by region name and reached at their hosts.
 * As with {@link PartitionedReplicas}, repeating an action resumes it. Thread-safe.
 */
final class RegionReplicas implements ReplicaHost {
  private static final Duration REJOIN_LIMIT = Duration.ofSeconds(12);

  private final int count;
  private final ClusterRuntime cluster;
  private final RegionStates states;
  private final ReplicaCalls calls;

  /** The incarnation that each partition was told to give up, while a rejoin is incomplete. */
  private final Map<Integer, Long> givenUp = new ConcurrentHashMap<>();

  RegionReplicas(int count, ClusterRuntime cluster, RegionStates states, ReplicaCalls calls) {
    this.count = count;
    this.cluster = cluster;
    this.states = states;
    this.calls = calls;
  }

  /** Waits longer than {@link #report} for a moving partition, because actions rely on it. */
  @Override
  public CompletionStage<ReplicasStatus> status() {
    return collect(Region.DEFAULT_TIMEOUT).thenApply(Report::complete);
  }

  @Override
  public CompletionStage<Report> report() {
    return collect(RegionStates.REPORT_LIMIT);
  }

  private CompletionStage<Report> collect(Duration limit) {
    return states
        .collect(limit)
        .thenApply(state -> new Report(state.replicas().orElseThrow(), state.partitions()));
  }

  /** Accepts any name, because published memberships lag; {@link #retire} asks the hosts. */
  @Override
  public boolean mayResumeRetirement(String node) {
    return true;
  }

  @Override
  public CompletionStage<Void> retire(Collection<String> nodes, boolean force, Duration limit) {
    return requireKnown(nodes)
        .thenCompose(_ ->
            inEach("the retirement", limit, number -> calls.retire(number, nodes, force, limit)));
  }

  /** Fails if partitions respond and none of them knows a name, so that a typo retires nothing. */
  private CompletionStage<Void> requireKnown(Collection<String> nodes) {
    Set<String> known = ConcurrentHashMap.newKeySet();
    Set<Integer> responded = ConcurrentHashMap.newKeySet();
    CompletableFuture<?>[] all =
        IntStream.range(0, count)
            .mapToObj(number ->
                calls
                    .known(number, nodes)
                    .thenAccept(names -> {
                      known.addAll(names);
                      responded.add(number);
                    })
                    .toCompletableFuture())
            .toArray(CompletableFuture<?>[]::new);
    // The retirement itself reports the partitions that do not respond.
    return CompletableFuture.allOf(all)
        .handle((_, _) -> !responded.isEmpty())
        .thenAccept(hasResponse -> {
          for (String node : nodes) {
            if (hasResponse && !known.contains(node)) {
              throw Problem.notFound(
                  "region '"
                      + node
                      + "' not found in the replica sets; name a region, not a worker. To"
                      + " remove a worker, stop it");
            }
          }
        });
  }

  @Override
  public CompletionStage<Void> restored() {
    return report()
        .thenApply(Report::toRejoin)
        .thenCompose(wanted ->
            inEach(
                "the request to rejoin",
                REJOIN_LIMIT,
                number -> wanted.test(number) ? rejoin(number) : CompletableFuture.allOf()))
        .thenRun(givenUp::clear);
  }

  private CompletionStage<?> rejoin(int number) {
    Long earlier = givenUp.get(number);
    CompletionStage<Long> incarnation =
        earlier == null ? calls.incarnation(number) : CompletableFuture.completedFuture(earlier);
    return incarnation.thenCompose(
        old -> calls.rejoin(number, old).thenRun(() -> givenUp.put(number, old)));
  }

  @Override
  public void introduce(String node, String address) {
    cluster.introduce(node, address);
  }

  @Override
  public CompletionStage<Void> catchUp(Duration limit) {
    return inEach("catching up", limit, number -> calls.catchUp(number, limit));
  }

  private CompletionStage<Void> inEach(
      String name, Duration limit, IntFunction<CompletionStage<?>> action) {
    return new PartitionProgress(name, count, cluster.nodes()).run(limit, action);
  }
}
