package dev.converge.node.metrics;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.Partition;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import java.util.List;
import java.util.Map;

/** The part of a {@link NodeState} that belongs to one partition, or the total of several. */
record ReplicaSample(
    ReplicaId self,
    VersionVector held,
    EntitiesStatus entities,
    int conflicts,
    Map<String, PeerStatus> peers,
    List<LinkReport> reports,
    TypesStatus types) {
  static ReplicaSample of(Partition partition) {
    return new ReplicaSample(
        partition.database().self(),
        partition.database().held(),
        partition.entities().status(),
        conflicts(partition),
        partition.link().status(),
        partition.link().reports(),
        partition.entities().types());
  }

  /** A replica that serves no reads, as while it joins, must still report its status. */
  private static int conflicts(Partition partition) {
    try {
      return partition.entities().conflicted().size();
    } catch (EntityUnavailableException e) {
      return 0;
    }
  }
}
