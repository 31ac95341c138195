package dev.converge.node.metrics;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.health.Health;
import dev.converge.node.members.ClusterView;
import dev.converge.node.security.NodeTls;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.connection.LayoutMismatch;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * The state of a node at one moment, from which a scrape is rendered. With several partitions, the
 * values are their totals, and a replica id is only a node's name.
 *
 * @param self this replica
 * @param health whether it can commit, and why not
 * @param cluster the membership of Pekko's cluster
 * @param held {origin → LSN}: what the journal here has
 * @param entities the hosted entities
 * @param conflicts how many entities have a conflict that waits for a person
 * @param storeKeys how many keys the store shows
 * @param peers the peer links, by configured name
 * @param reports replication problems that need an operator
 * @param replicas the set of replicas; empty if it did not respond in time
 * @param tls the node's certificate; empty if it has none
 * @param types how the entity types fit the peers' and the stored data
 * @param partitions each partition; empty if there is only one
 * @param layoutMismatches the nodes that were refused for their partition layout
 */
public record NodeState(
    ReplicaId self,
    Health health,
    ClusterView cluster,
    VersionVector held,
    EntitiesStatus entities,
    int conflicts,
    int storeKeys,
    Map<String, PeerStatus> peers,
    List<LinkReport> reports,
    Optional<ReplicasStatus> replicas,
    Optional<NodeTls.State> tls,
    TypesStatus types,
    List<PartitionStatus> partitions,
    List<LayoutMismatch> layoutMismatches) {
  public NodeState {
    peers = Map.copyOf(peers);
    reports = List.copyOf(reports);
    partitions = List.copyOf(partitions);
    layoutMismatches = List.copyOf(layoutMismatches);
  }

  /** Creates the state of a node with one partition that has refused no peer. */
  public NodeState(
      ReplicaId self,
      Health health,
      ClusterView cluster,
      VersionVector held,
      EntitiesStatus entities,
      int conflicts,
      int storeKeys,
      Map<String, PeerStatus> peers,
      List<LinkReport> reports,
      Optional<ReplicasStatus> replicas,
      Optional<NodeTls.State> tls,
      TypesStatus types) {
    this(
        self, health, cluster, held, entities, conflicts, storeKeys, peers, reports, replicas, tls,
        types, List.of(), List.of());
  }

  /** Creates the state of a node of whose health only the readiness is known. */
  public NodeState(
      ReplicaId self,
      boolean isReady,
      ClusterView cluster,
      VersionVector held,
      EntitiesStatus entities,
      int conflicts,
      int storeKeys,
      Map<String, PeerStatus> peers,
      List<LinkReport> reports,
      Optional<ReplicasStatus> replicas,
      Optional<NodeTls.State> tls,
      TypesStatus types) {
    this(
        self,
        Health.of(isReady),
        cluster,
        held,
        entities,
        conflicts,
        storeKeys,
        peers,
        reports,
        replicas,
        tls,
        types);
  }

  /** Returns what the readiness check reports. */
  public boolean isReady() {
    return health.isReady();
  }

  /** Returns how many rows of this node's own log a peer has not confirmed. */
  public long rowsBehind(PeerStatus peer) {
    return Math.max(0, held.get(self) - peer.acknowledged());
  }

  /** Returns how many rows, of any log, a peer said it has and this node has not. */
  long rowsMissing(PeerStatus peer) {
    long missing = 0;
    for (Map.Entry<ReplicaId, Long> log : peer.held().entries().entrySet()) {
      missing += Math.max(0, log.getValue() - held.get(log.getKey()));
    }
    return missing;
  }

  /** Returns the number of rows held of other replicas' logs. */
  long rowsOfOthers() {
    return held.entries().values().stream().mapToLong(Long::longValue).sum() - held.get(self);
  }
}
