package dev.converge.node.cluster.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.engine.internal.membership.ReplicaSet;
import dev.converge.node.json.Json;
import dev.converge.node.members.ClusterView;
import dev.converge.replica.Partition;
import dev.converge.replica.Partitions;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.remote.Region;
import dev.converge.replica.requests.NodeRequests;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The members and peers of the open partitions at one moment, by node name. On a worker it includes
 * the partitions of the other workers, as they last published them.
 */
public final class NodeMembership {
  private static final String FACT = "membership";

  private final String self;
  private final List<Partition> open;
  private final Map<String, Long> incarnations = new TreeMap<>();

  /** The number of replica sets that each node is a member of. */
  private final Map<String, Integer> memberships = new TreeMap<>();

  private final Set<String> known = new TreeSet<>();
  private final Set<String> reachable = new TreeSet<>();
  private final Set<String> retiredElsewhere = new TreeSet<>();
  private @Nullable UUID clusterIdElsewhere;
  private int partitions;
  private int sets;

  NodeMembership(String self, Partitions local) {
    this.self = self;
    this.open = local.open();
    this.partitions = open.size();
    NodeRequests questions = new NodeRequests(local);
    known.addAll(questions.known());
    reachable.addAll(questions.peers());
    for (Partition partition : open) {
      ReplicaSet set = partition.replicas().set();
      if (set != null) {
        sets++;
        for (ReplicaId member : set.voters()) {
          String node = partition.id().nodeName(member.name());
          incarnations.merge(node, member.incarnation(), Math::max);
          memberships.merge(node, 1, Integer::sum);
        }
      }
    }
  }

  /** Returns the present membership of a worker's region. */
  public static NodeMembership inRegion(Region region, Partitions partitions) {
    NodeMembership membership = new NodeMembership(region.name(), partitions);
    membership.addOtherWorkers(region);
    return membership;
  }

  /** Lets the other workers include this worker's partitions. */
  static void publish(Region region, Partitions partitions) {
    region.publish(FACT, () -> new NodeMembership(region.name(), partitions).toJson().toString());
  }

  private void addOtherWorkers(Region region) {
    for (Region.WorkerState worker : region.workers()) {
      String fact = worker.facts().get(FACT);
      if (fact != null && worker.isReachable() && !worker.name().equals(region.worker())) {
        add(Json.read(fact.getBytes(StandardCharsets.UTF_8)));
      }
    }
  }

  private ObjectNode toJson() {
    ObjectNode json = Json.object().put("partitions", partitions).put("sets", sets);
    UUID id = clusterId();
    if (id != null) {
      json.put("clusterId", id.toString());
    }
    Set<String> names = new TreeSet<>(known);
    names.addAll(members());
    names.add(self);
    ArrayNode nodes = json.putArray("nodes");
    for (String name : names) {
      nodes
          .addObject()
          .put("name", name)
          .put("sets", memberships.getOrDefault(name, 0))
          .put("incarnation", incarnation(name))
          .put("peer", known.contains(name))
          .put("reachable", reachable.contains(name))
          .put("retired", isRetired(name));
    }
    return json;
  }

  private void add(JsonNode json) {
    partitions += json.path("partitions").asInt();
    sets += json.path("sets").asInt();
    if (json.has("clusterId")) {
      clusterIdElsewhere = UUID.fromString(json.path("clusterId").asText());
    }
    for (JsonNode node : json.path("nodes")) {
      String name = node.path("name").asText();
      if (node.path("sets").asInt() > 0) {
        memberships.merge(name, node.path("sets").asInt(), Integer::sum);
        incarnations.merge(name, node.path("incarnation").asLong(), Math::max);
      }
      if (node.path("peer").asBoolean()) {
        known.add(name);
      }
      if (node.path("reachable").asBoolean()) {
        reachable.add(name);
      }
      if (node.path("retired").asBoolean()) {
        retiredElsewhere.add(name);
      }
    }
  }

  /** Returns the peers of any partition, whether they are reachable or not. */
  Set<String> known() {
    return known;
  }

  /** Returns the peers that any partition reaches. */
  Set<String> reachable() {
    return reachable;
  }

  /** Returns the nodes that are a member in any partition. */
  public Set<String> members() {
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
    if (count >= (isSelf ? partitions : sets)) {
      return "Up";
    }
    return isRetired(node) ? "Leaving" : "Joining";
  }

  /** Returns whether any partition has retired a node that has not joined it again. */
  public boolean isRetired(String node) {
    return retiredElsewhere.contains(node)
        || open.stream().anyMatch(it -> it.replicas().isRetired(it.id().replicaName(node)));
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
    return clusterIdElsewhere;
  }

  /** Omits incarnations with several partitions, or the id would depend on which ones are open. */
  private static String founders(PartitionId partition, ReplicaSet first) {
    return first.members().stream()
        .map(member -> partition.isWhole() ? member.toString() : partition.nodeName(member.name()))
        .collect(Collectors.joining(" "));
  }
}
