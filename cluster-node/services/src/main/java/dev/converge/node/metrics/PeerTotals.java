package dev.converge.node.metrics;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.peer.PeerStatus;
import dev.converge.replica.peer.PeerStatus.Saturation;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Adds up the links of several partitions to one peer. No I/O; not thread-safe. */
final class PeerTotals {
  /** One partition's link, with that partition's own replica and positions. */
  record Link(PartitionId partition, ReplicaId self, VersionVector held, PeerStatus peer) {}

  /** A sum of counters, each of which starts at 0 again when its partition is reopened. */
  private static final class Counter {
    private final Map<PartitionId, Long> latest = new HashMap<>();
    private long total;

    void update(PartitionId partition, long value) {
      long before = latest.getOrDefault(partition, 0L);
      total += value >= before ? value - before : value;
      latest.put(partition, value);
    }
  }

  private final String node;
  private final Counter sent = new Counter();
  private final Counter received = new Counter();
  private final Counter resends = new Counter();

  PeerTotals(String node) {
    this.node = node;
  }

  /**
   * Returns the peer's status: up if any link is, with the worst round trip and clock skew. Its
   * positions are {@code total} plus or minus the sum of the differences in each partition, so that
   * a lead in one partition cannot hide a lag in another.
   *
   * @param links at least one
   * @param total this node's positions, by node
   */
  PeerStatus update(List<Link> links, ReplicaId self, VersionVector total) {
    Map<ReplicaId, Long> held = new TreeMap<>(total.entries());
    long behind = 0;
    for (Link link : links) {
      PeerStatus peer = link.peer();
      behind += Math.max(0, link.held().get(link.self()) - peer.acknowledged());
      for (Map.Entry<ReplicaId, Long> log : peer.held().entries().entrySet()) {
        long missing = Math.max(0, log.getValue() - link.held().get(log.getKey()));
        ReplicaId origin = ReplicaId.of(link.partition().nodeName(log.getKey().name()));
        held.merge(origin, missing, Long::sum);
      }
      sent.update(link.partition(), peer.rowsSent());
      received.update(link.partition(), peer.rowsReceived());
      resends.update(link.partition(), peer.resends());
    }
    List<PeerStatus> all = links.stream().map(Link::peer).toList();
    List<PeerStatus> up = all.stream().filter(PeerStatus::isUp).toList();
    // The measurements of a link that is down are out of date.
    List<PeerStatus> measured = up.isEmpty() ? all : up;
    return new PeerStatus(
        node,
        !up.isEmpty(),
        all.stream().anyMatch(peer -> peer.replica() != null) ? ReplicaId.of(node) : null,
        VersionVector.of(held),
        total.get(self) - behind,
        measured.stream().mapToLong(PeerStatus::roundTripMillis).max().orElse(-1),
        measured.stream()
            .max(Comparator.comparingLong((PeerStatus peer) -> Math.abs(peer.clockSkewMillis())))
            .orElseThrow()
            .clockSkewMillis(),
        measured.stream().anyMatch(PeerStatus::clockIsOff),
        sent.total,
        received.total,
        resends.total,
        all.stream().mapToLong(PeerStatus::convergedMillis).min().orElse(0),
        up.stream().map(PeerStatus::saturation).reduce(Saturation.NONE, Saturation::plus));
  }
}
