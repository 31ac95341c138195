package dev.converge.node.http.admin;

import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.json.Json;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionId;
import java.util.List;

/** The field {@code partitions} of the status routes, which a node with one partition omits. */
final class PartitionJson {
  private PartitionJson() {}

  static ObjectNode addTo(ObjectNode response, List<PartitionStatus> partitions) {
    if (!partitions.isEmpty()) {
      ArrayNode all = response.putArray("partitions");
      partitions.forEach(partition -> fill(all.addObject(), partition));
    }
    return response;
  }

  private static void fill(ObjectNode json, PartitionStatus partition) {
    json.put("partition", partition.id().number()).put("open", partition.isOpen());
    if (partition.isOpen()) {
      json.put("rows", partition.rows());
    }
    partition.closedBecause().ifPresent(reason -> json.put("reason", reason));
    partition.replicas().ifPresent(status -> addReplicas(json, partition.id(), status));
  }

  private static void addReplicas(ObjectNode json, PartitionId id, ReplicasStatus status) {
    json.put("epoch", status.epoch()).put("phase", status.phase());
    ArrayNode members = json.putArray("members");
    for (ReplicasStatus.Member member : status.members()) {
      ObjectNode shown =
          members
              .addObject()
              .put("node", id.nodeName(member.replica().name()))
              .put("id", member.replica().toString())
              .put("reachable", member.reachable())
              .put(
                  "rowsBehind",
                  member.lagRows().values().stream().mapToLong(Long::longValue).sum());
      if (member.suspended()) {
        shown.put("suspended", true);
      }
      if (member.released()) {
        shown.put("released", true);
      }
    }
    json.put("finalTime", status.finalTime().toString())
        .put("finalityLagMillis", status.finalityLagMillis());
    json.set(
        "heldBackBy",
        Json.tree(
            status.heldBackBy().stream().map(it -> id.nodeName(it.name())).distinct().toList()));
  }
}
