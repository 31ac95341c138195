package dev.converge.spring;

import dev.converge.node.ConvergeNode;
import dev.converge.node.cluster.ClusterView;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.springframework.boot.health.contributor.Health;
import org.springframework.boot.health.contributor.HealthIndicator;
import org.springframework.boot.health.contributor.Status;

/**
 * The health of a node. Lost peers are details only: a node that is cut off still takes writes. A
 * worker's peers are regions, and its status does not depend on how many partitions it hosts.
 */
record NodeHealth(ConvergeNode node) implements HealthIndicator {
  @Override
  public Health health() {
    CompletableFuture<Void> terminated = node.terminated().toCompletableFuture();
    Health.Builder health = Health.down().withDetail("node", node.name());
    node.region()
        .ifPresent(
            region ->
                health
                    .withDetail("region", region)
                    .withDetail("hostedPartitions", node.hostedPartitions()));
    if (terminated.isDone()) {
      return health
          .withDetail(
              "reason",
              terminated
                  .handle((stopped, error) -> error == null ? "stopped" : error.toString())
                  .join())
          .build();
    }
    if (node.over().toCompletableFuture().isDone()) {
      return health
          .withDetail(
              "reason",
              "the replica was retired, or its database was rolled back; restart the"
                  + " application")
          .build();
    }
    ClusterView cluster = node.cluster();
    List<String> reachable = new ArrayList<>();
    List<String> unreachable = new ArrayList<>(cluster.absent());
    cluster
        .members()
        .forEach(member -> (member.reachable() ? reachable : unreachable).add(member.name()));
    Optional<String> cause = node.notReadyCause();
    cause.ifPresent(code -> health.withDetail("reason", code));
    List<Integer> unavailable = node.unavailablePartitions();
    if (!unavailable.isEmpty()) {
      health.withDetail("unavailablePartitions", unavailable);
    }
    return health
        .status(cause.isEmpty() ? Status.UP : Status.OUT_OF_SERVICE)
        .withDetail("reachable", reachable)
        .withDetail("unreachable", unreachable)
        .build();
  }
}
