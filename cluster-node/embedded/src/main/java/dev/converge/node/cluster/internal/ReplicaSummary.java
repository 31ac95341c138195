package dev.converge.node.cluster.internal;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Summarizes the replica sets of several partitions as one set of nodes, so that clients that know
 * nothing of partitions understand it. Incarnations differ between partitions, so each id in a
 * summary is only a node's name. Pure.
 */
public final class ReplicaSummary {
  private static final String ACTIVE = "active";
  private static final String JOINING = "joining";

  private record Reported(PartitionId id, ReplicasStatus status) {
    ReplicaId node(ReplicaId replica) {
      return ReplicaId.of(id.nodeName(replica.name()));
    }

    List<ReplicaId> nodes(List<ReplicaId> replicas) {
      return replicas.stream().map(this::node).distinct().toList();
    }
  }

  private ReplicaSummary() {}

  /**
   * Returns the summary: the lowest epoch and final time, the worst finality lag, and the members
   * of any partition with the sum of their lags. Closed partitions only appear as rejecting writes.
   *
   * @param node this node's name
   * @param peers the names of the other nodes
   * @param partitions the status of every partition
   */
  public static ReplicasStatus of(
      String node, Set<String> peers, List<PartitionStatus> partitions) {
    Set<String> nodes = new TreeSet<>(peers);
    nodes.add(node);
    PartitionRemarks refusals = new PartitionRemarks(partitions.size(), nodes);
    PartitionRemarks proposals = new PartitionRemarks(partitions.size(), nodes);
    PartitionRemarks notes = new PartitionRemarks(partitions.size(), nodes);
    List<Reported> reported = new ArrayList<>();
    for (PartitionStatus partition : partitions) {
      PartitionId id = partition.id();
      if (!partition.isOpen()) {
        refusals.add(id, partition.closedBecause().orElseThrow());
      } else if (partition.replicas().isEmpty()) {
        notes.add(id, "the replica set did not report its status in time");
      } else {
        ReplicasStatus status = partition.replicas().get();
        reported.add(new Reported(id, status));
        String refusal = status.refusesWrites();
        if (refusal != null) {
          refusals.add(id, refusal);
        }
        status.open().forEach(proposal -> proposals.add(id, proposal));
        status.notes().forEach(note -> notes.add(id, note));
      }
    }
    reported.sort(Comparator.comparingLong((Reported it) -> -it.status().finalityLagMillis()));
    Reported worst = reported.isEmpty() ? null : reported.get(0);
    List<String> refused = refusals.lines();
    return new ReplicasStatus(
        ReplicaId.of(node),
        reported.stream().mapToLong(it -> it.status().epoch()).min().orElse(-1),
        phase(reported),
        refused.isEmpty() ? null : String.join("; ", refused),
        members(reported),
        reported.stream()
            .map(it -> it.status().finalTime())
            .min(Comparator.naturalOrder())
            .orElse(HybridTimestamp.ZERO),
        worst == null ? 0 : worst.status().finalityLagMillis(),
        worst == null ? List.of() : worst.nodes(worst.status().heldBackBy()),
        reported.stream()
            .flatMap(it -> it.nodes(it.status().fenced()).stream())
            .distinct()
            .sorted()
            .toList(),
        proposals.lines(),
        notes.lines());
  }

  /** Returns a phase that needs attention. Joining comes first: such a node lacks data. */
  private static String phase(List<Reported> reported) {
    List<String> phases = reported.stream().map(it -> it.status().phase()).toList();
    if (phases.contains(JOINING)) {
      return JOINING;
    }
    return phases.stream()
        .filter(phase -> !phase.equals(ACTIVE))
        .findFirst()
        .orElse(phases.isEmpty() ? "closed" : ACTIVE);
  }

  /**
   * Merges the members. A watermark's age is that in the partition with the worst finality lag,
   * which comes first, because it grows harmlessly in an idle partition.
   */
  private static List<ReplicasStatus.Member> members(List<Reported> reported) {
    Map<ReplicaId, ReplicasStatus.Member> members = new TreeMap<>();
    for (Reported partition : reported) {
      for (ReplicasStatus.Member member : partition.status().members()) {
        ReplicaId node = partition.node(member.replica());
        ReplicasStatus.Member before = members.get(node);
        Map<ReplicaId, Long> lag = new TreeMap<>();
        if (before != null) {
          lag.putAll(before.lagRows());
        }
        member.lagRows().forEach((log, rows) -> lag.merge(partition.node(log), rows, Long::sum));
        members.put(
            node,
            new ReplicasStatus.Member(
                node,
                member.reachable() || (before != null && before.reachable()),
                lag,
                before == null ? member.promiseAgeMillis() : before.promiseAgeMillis(),
                member.suspended() || (before != null && before.suspended()),
                member.released() && (before == null || before.released())));
      }
    }
    return List.copyOf(members.values());
  }
}
