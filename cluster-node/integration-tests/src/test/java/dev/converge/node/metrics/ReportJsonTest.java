package dev.converge.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.EntitiesStatus;
import dev.converge.pekko.TypesStatus;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.peer.LinkReport;
import dev.converge.replica.peer.PeerStatus;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ReportJsonTest {
  private static final ReplicaId SELF = new ReplicaId("eu.3", 1_798_362_514_000L);
  private static final ReplicaId PEER = new ReplicaId("us.3", 8);

  private static ReplicaSample sample(Map<String, String> damaged) {
    VersionVector held = VersionVector.of(Map.of(SELF, 1L << 40, PEER, 5L));
    VersionVector none = VersionVector.empty();
    return new ReplicaSample(
        SELF,
        held,
        new EntitiesStatus(
            1,
            2,
            3,
            damaged,
            Map.of("cart/new", 4L),
            Map.of("cart/odd", "hashes"),
            Map.of("cart/late", List.of("us:1")),
            5,
            Map.of("cart/hooked eu:1", "timeout")),
        6,
        Map.of(
            "us.3",
            new PeerStatus(
                "us.3",
                true,
                PEER,
                held,
                7,
                8,
                -9,
                false,
                10,
                11,
                12,
                13,
                new PeerStatus.Saturation(14.5, 2)),
            "ap.3",
            new PeerStatus("ap.3", false, null, none, 0, -1, 0, true, 0, 0, 0, 0)),
        List.of(new LinkReport(LinkReport.Kind.DAMAGED, "us.3", PEER, 14, "hash")),
        new TypesStatus(
            List.of(new TypesStatus.Difference("cart", "us", "revision 2", "revision 1")),
            Map.of("cart/old", "no migration")));
  }

  @Test
  void everyFieldOfAReportArrives() {
    ReplicasStatus replicas =
        new ReplicasStatus(
            SELF,
            15,
            "checking",
            "it is checking",
            List.of(
                new ReplicasStatus.Member(SELF, true, Map.of(), 16),
                new ReplicasStatus.Member(PEER, false, Map.of(SELF, 17L), -1)),
            new HybridTimestamp(1_798_362_514_000L, 18),
            19,
            List.of(PEER),
            List.of(SELF, PEER),
            List.of("retire us.3"),
            List.of("a note"));
    PartitionReport report =
        new PartitionReport(
            sample(Map.of("cart/c", "row 3")), Optional.of(replicas), Optional.of("no route"));

    assertThat(ReportJson.read(ReportJson.write(report))).isEqualTo(report);
  }

  @Test
  void aReportOfManyDamagedEntitiesIsBounded() {
    Map<String, String> damaged = new HashMap<>();
    for (int i = 0; i < 5_000; i++) {
      damaged.put("cart/" + i, "row 3");
    }
    PartitionReport report =
        ReportJson.read(
            ReportJson.write(
                new PartitionReport(sample(damaged), Optional.empty(), Optional.empty())));

    assertThat(report.sample().entities().damaged()).hasSize(ReportJson.MOST_OF_A_KIND);
    assertThat(report.replicas()).isEmpty();
    assertThat(report.problem()).isEmpty();
  }
}
