package dev.converge.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.health.Health;
import dev.converge.node.members.ClusterView;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionId;
import dev.converge.replica.peer.PeerStatus;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** The metrics of a node with two partitions, and a peer {@code b}. */
class NodeTotalsTest {
  private static final PartitionId FIRST = new PartitionId(0, 2);
  private static final PartitionId SECOND = new PartitionId(1, 2);

  private final NodeTotals totals = new NodeTotals("a");

  /** This node has written 10 rows and has 5 of the peer's. */
  private static ReplicaSample sample(
      PartitionId id, boolean isUp, long acknowledged, long peerWrote, long sent, long skew) {
    ReplicaId self = new ReplicaId(id.replicaName("a"), 7);
    ReplicaId peer = new ReplicaId(id.replicaName("b"), 8);
    VersionVector peerHolds = VersionVector.of(Map.of(self, acknowledged, peer, peerWrote));
    return new ReplicaSample(
        self,
        VersionVector.of(Map.of(self, 10L, peer, 5L)),
        new EntitiesStatus(
            3,
            100,
            1,
            Map.of("cart/" + id.number(), "broken"),
            Map.of(),
            Map.of(),
            Map.of(),
            2,
            Map.of()),
        1,
        Map.of(
            peer.name(),
            new PeerStatus(
                peer.name(), isUp, peer, peerHolds, acknowledged, 250, skew, false, sent, 0, 0, 0)),
        List.of(),
        new TypesStatus(List.of(new TypesStatus.Difference("cart", "b", "2", "1")), Map.of()));
  }

  private Map<String, Double> scrape(
      Map<PartitionId, ReplicaSample> open, List<PartitionStatus> partitions) {
    ReplicaSample total = totals.update(open);
    NodeState state =
        new NodeState(
            total.self(),
            Health.of(true),
            new ClusterView("a", null, List.of(), List.of()),
            total.held(),
            total.entities(),
            total.conflicts(),
            0,
            total.peers(),
            total.reports(),
            Optional.empty(),
            Optional.empty(),
            total.types(),
            partitions,
            List.of());
    NodeMetrics metrics = new NodeMetrics(() -> CompletableFuture.completedFuture(state));
    PrometheusText text = PrometheusText.of(metrics.scrape("").toCompletableFuture().join().body());
    assertThat(text.complaints()).isEmpty();
    return text.samples();
  }

  @Test
  void theRowsThatAPartitionBringsToAWorkerAreNotCountedAsWrites() {
    ReplicaId self = new ReplicaId("a.0", 7);
    totals.opened(FIRST, VersionVector.of(Map.of(self, 2L)));
    Map<PartitionId, ReplicaSample> atTen = Map.of(FIRST, sample(FIRST, true, 4, 5, 0, 0));
    assertThat(scrape(atTen, List.of()))
        .containsEntry("converge_log_rows_written_total", 8.0)
        .containsEntry("converge_peer_rows_behind{peer=\"b\"}", 6.0);

    totals.opened(FIRST, VersionVector.of(Map.of(self, 1_000L)));
    assertThat(scrape(Map.of(), List.of())).containsEntry("converge_log_rows_written_total", 8.0);
  }

  @Test
  void theSeriesOfANodeAddUpItsPartitionsAndNamePeersByNode() {
    Map<String, Double> samples =
        scrape(
            Map.of(
                FIRST, sample(FIRST, true, 4, 2, 20, -1_500),
                SECOND, sample(SECOND, false, 9, 8, 30, 9_000)),
            List.of());
    assertThat(samples)
        .containsEntry("converge_log_rows_written_total", 20.0)
        .containsEntry("converge_log_rows_replicated_total", 10.0)
        .containsEntry("converge_peer_up{peer=\"b\"}", 1.0)
        .containsEntry("converge_peer_rows_behind{peer=\"b\"}", 7.0)
        .containsEntry("converge_peer_rows_missing{peer=\"b\"}", 3.0)
        .containsEntry("converge_peer_rows_sent_total{peer=\"b\"}", 50.0)
        .containsEntry("converge_peer_clock_skew_seconds{peer=\"b\"}", -1.5)
        .containsEntry("converge_entities_live", 6.0)
        .containsEntry("converge_entities_live_limit", 100.0)
        .containsEntry("converge_entities_damaged", 2.0)
        .containsEntry("converge_types_differing", 1.0)
        .containsEntry("converge_conflicts_open", 2.0);
    assertThat(samples.keySet()).noneMatch(series -> series.startsWith("converge_partition"));
  }

  @Test
  void countersDoNotDecreaseWhenAPartitionClosesAndOpensAgain() {
    ReplicaSample second = sample(SECOND, true, 10, 5, 30, 0);
    scrape(Map.of(FIRST, sample(FIRST, true, 4, 5, 20, 0), SECOND, second), List.of());
    assertThat(scrape(Map.of(SECOND, second), List.of()))
        .containsEntry("converge_log_rows_written_total", 20.0)
        .containsEntry("converge_peer_rows_behind{peer=\"b\"}", 0.0)
        .containsEntry("converge_peer_rows_sent_total{peer=\"b\"}", 50.0);
    assertThat(scrape(Map.of(FIRST, sample(FIRST, true, 10, 5, 6, 0), SECOND, second), List.of()))
        .containsEntry("converge_peer_rows_sent_total{peer=\"b\"}", 56.0);
  }

  @Test
  void eachPartitionHasItsOwnSeriesAndAClosedOneRaisesTheAlert() {
    ReplicasStatus lagging =
        new ReplicasStatus(
            new ReplicaId("a.1", 7),
            0,
            "active",
            null,
            List.of(),
            HybridTimestamp.ZERO,
            1_250,
            List.of(),
            List.of(),
            List.of(),
            List.of());
    List<PartitionStatus> partitions =
        List.of(
            PartitionStatus.closed(FIRST, "it is restarting"),
            new PartitionStatus(SECOND, Optional.empty(), 15, Optional.of(lagging)));
    assertThat(scrape(Map.of(SECOND, sample(SECOND, true, 10, 5, 0, 0)), partitions))
        .containsEntry("converge_partition_open{partition=\"0\"}", 0.0)
        .containsEntry("converge_partition_open{partition=\"1\"}", 1.0)
        .containsEntry(MonitoringFiles.WITH_PARTITIONS + "{partition=\"0\"}", 0.0)
        .containsEntry(MonitoringFiles.WITH_PARTITIONS + "{partition=\"1\"}", 1.0)
        .containsEntry("converge_partition_rows{partition=\"1\"}", 15.0)
        .containsEntry("converge_partition_finality_lag_seconds{partition=\"1\"}", 1.25)
        .doesNotContainKey("converge_partition_rows{partition=\"0\"}");
  }
}
