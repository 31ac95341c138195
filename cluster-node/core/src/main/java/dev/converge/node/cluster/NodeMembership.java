package dev.converge.node.cluster;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.membership.ReplicaSet;
import dev.converge.pekko.Partition;
import dev.converge.pekko.partition.PartitionId;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The members of the open partitions' replica sets at one moment, by node name. */
final class NodeMembership {
  private final String self;
  private final List<Partition> open;
  private final Map<String, Long> incarnations = new TreeMap<>();

  /** The number of replica sets that each node is a member of. */
  private final Map<String, Integer> memberships = new TreeMap<>();

  private final int sets;

  NodeMembership(String self, List<Partition> open) {
    this.self = self;
    this.open = open;
    int formed = 0;
    for (Partition partition : open) {
      ReplicaSet set = partition.replicas().set();
      if (set != null) {
        formed++;
        for (ReplicaId member : set.voters()) {
          String node = partition.id().nodeName(member.name());
          incarnations.merge(node, member.incarnation(), Math::max);
          memberships.merge(node, 1, Integer::sum);
        }
      }
    }
    this.sets = formed;
  }

  /** Returns the nodes that are a member in any partition. */
  Set<String> members() {
    return incarnations.keySet();
  }

  /** Returns whether this node already forms a cluster with another one. */
  boolean isEstablished() {
    return members().stream().anyMatch(node -> !node.equals(self));
  }

  /** Returns a node's latest incarnation in any partition; 0 if it is not a member. */
  long incarnation(String node) {
    return incarnations.getOrDefault(node, 0L);
  }

  /** See {@link ClusterView.MemberView#status}. */
  String status(String node) {
    int count = memberships.getOrDefault(node, 0);
    boolean isSelf = node.equals(self);
    if (count == 0) {
      return isSelf ? ClusterView.OUT : "Joining";
    }
    if (count >= (isSelf ? open.size() : sets)) {
      return "Up";
    }
    return isRetired(node) ? "Leaving" : "Joining";
  }

  /** Returns whether any partition has retired a node that has not joined it again. */
  boolean isRetired(String node) {
    return open.stream().anyMatch(it -> it.replicas().isRetired(it.id().replicaName(node)));
  }

  /** Returns the id that follows from the initial replica set; null if there is none yet. */
  @Nullable UUID clusterId() {
    for (Partition partition : open) {
      ReplicaSet first = partition.replicas().firstSet();
      if (first != null) {
        return UUID.nameUUIDFromBytes(
            founders(partition.id(), first).getBytes(StandardCharsets.UTF_8));
      }
    }
    return null;
  }

  /** Omits incarnations with several partitions, or the id would depend on which ones are open. */
  private static String founders(PartitionId partition, ReplicaSet first) {
    return first.members().stream()
        .map(member -> partition.isWhole() ? member.toString() : partition.nodeName(member.name()))
        .collect(Collectors.joining(" "));
  }
}
