package dev.converge.node.metrics;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.replica.merge.MergedStatus;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * Adds up the samples of several partitions by node name, as if the node had one log. It remembers
 * what closed partitions contributed, because Prometheus takes any decrease of a counter for a
 * restart and then counts its whole value again. No I/O; not thread-safe.
 */
final class NodeTotals {
  private final ReplicaId self;

  /** The latest positions of each partition that has been open. */
  private final Map<PartitionId, VersionVector> held = new HashMap<>();

  /** The rows, by node, that partitions gained while they were hosted elsewhere. */
  private final Map<ReplicaId, Long> elsewhere = new HashMap<>();

  private final Map<String, PeerTotals> peers = new TreeMap<>();

  NodeTotals(String node) {
    this.self = ReplicaId.of(node);
  }

  /**
   * Excludes the rows that a partition brings along to a worker, which would otherwise appear as a
   * burst of writes.
   */
  void opened(PartitionId id, VersionVector positions) {
    add(elsewhere, id, positions, 1);
    add(elsewhere, id, held.getOrDefault(id, VersionVector.empty()), -1);
    held.put(id, positions);
  }

  private static void add(Map<ReplicaId, Long> rows, PartitionId id, VersionVector logs, int sign) {
    logs.entries()
        .forEach(
            (log, lsn) -> rows.merge(ReplicaId.of(id.nodeName(log.name())), sign * lsn, Long::sum));
  }

  /** Returns the totals, given the current samples of the open partitions. */
  ReplicaSample update(Map<PartitionId, ReplicaSample> open) {
    open.forEach((id, sample) -> held.put(id, sample.held()));
    Map<ReplicaId, Long> rows = new TreeMap<>();
    held.forEach((id, logs) -> add(rows, id, logs, 1));
    elsewhere.forEach(
        (node, count) -> rows.put(node, Math.max(0, rows.getOrDefault(node, 0L) - count)));
    VersionVector total = VersionVector.of(rows);
    Collection<ReplicaSample> samples = open.values();
    return new ReplicaSample(
        self,
        total,
        MergedStatus.entities(samples.stream().map(ReplicaSample::entities).toList()),
        samples.stream().mapToInt(ReplicaSample::conflicts).sum(),
        peerStatus(open, total),
        reports(open),
        MergedStatus.types(samples.stream().map(ReplicaSample::types).toList()));
  }

  private Map<String, PeerStatus> peerStatus(
      Map<PartitionId, ReplicaSample> open, VersionVector total) {
    Map<String, List<PeerTotals.Link>> links = new TreeMap<>();
    open.forEach((id, sample) -> {
      for (PeerStatus peer : sample.peers().values()) {
        links
            .computeIfAbsent(id.nodeName(peer.name()), _ -> new ArrayList<>())
            .add(new PeerTotals.Link(id, sample.self(), sample.held(), peer));
      }
    });
    Map<String, PeerStatus> status = new TreeMap<>();
    links.forEach((node, all) ->
        status.put(node, peers.computeIfAbsent(node, PeerTotals::new).update(all, self, total)));
    return status;
  }

  private static List<LinkReport> reports(Map<PartitionId, ReplicaSample> open) {
    List<LinkReport> reports = new ArrayList<>();
    open.forEach((id, sample) -> {
      for (LinkReport it : sample.reports()) {
        reports.add(
            new LinkReport(
                it.kind(), id.nodeName(it.peer()), it.origin(), it.lsn(), id + ": " + it.detail()));
      }
    });
    return reports;
  }
}
