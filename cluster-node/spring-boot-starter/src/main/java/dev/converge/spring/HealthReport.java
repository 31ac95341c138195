package dev.converge.spring;

import dev.converge.node.ConvergeNode;
import dev.converge.node.members.ClusterView;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;

/**
 * The health of a node. Lost peers are details only: a node that is cut off still takes writes. A
 * worker's peers are regions, and its status does not depend on how many partitions it hosts.
 *
 * @param status one of Actuator's status codes
 */
record HealthReport(String status, Map<String, Object> details) {
  static HealthReport of(ConvergeNode node) {
    CompletableFuture<Void> terminated = node.terminated().toCompletableFuture();
    Map<String, Object> details = new LinkedHashMap<>();
    details.put("node", node.name());
    node.region()
        .ifPresent(region -> {
          details.put("region", region);
          details.put("hostedPartitions", node.hostedPartitions());
        });
    if (terminated.isDone()) {
      details.put(
          "reason",
          terminated.handle((_, error) -> error == null ? "stopped" : error.toString()).join());
      return new HealthReport("DOWN", details);
    }
    if (node.over().toCompletableFuture().isDone()) {
      details.put(
          "reason",
          "the replica was retired, or its database was rolled back; restart the application");
      return new HealthReport("DOWN", details);
    }
    ClusterView cluster = node.cluster();
    List<String> reachable = new ArrayList<>();
    List<String> unreachable = new ArrayList<>(cluster.absent());
    cluster
        .members()
        .forEach(member -> (member.reachable() ? reachable : unreachable).add(member.name()));
    Optional<String> cause = node.notReadyCause();
    cause.ifPresent(code -> details.put("reason", code));
    List<Integer> unavailable = node.unavailablePartitions();
    if (!unavailable.isEmpty()) {
      details.put("unavailablePartitions", unavailable);
    }
    details.put("reachable", reachable);
    details.put("unreachable", unreachable);
    return new HealthReport(cause.isEmpty() ? "UP" : "OUT_OF_SERVICE", details);
  }
}
