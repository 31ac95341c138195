package dev.converge.node.http.admin;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.node.cluster.internal.ReplicaSummary;
import dev.converge.node.json.Json;
import dev.converge.pekko.ReplicaNames;
import dev.converge.replica.membership.state.MembershipException;
import dev.converge.replica.membership.state.ReplicasStatus;
import dev.converge.replica.partition.PartitionId;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

/** The status and the progress that node {@code a} reports for its four partitions. */
class PartitionReportsTest {
  private static PartitionStatus open(int number, long epoch, String phase, long lag) {
    PartitionId id = new PartitionId(number, 4);
    ReplicaId self = new ReplicaId(id.replicaName("a"), 10 + number);
    ReplicaId peer = new ReplicaId(id.replicaName("b"), 20 + number);
    ReplicasStatus status =
        new ReplicasStatus(
            self,
            epoch,
            phase,
            null,
            List.of(
                new ReplicasStatus.Member(self, true, Map.of(), 0),
                new ReplicasStatus.Member(peer, lag == 0, Map.of(self, 2L), lag == 0 ? 99_000 : 7)),
            new HybridTimestamp(10_000 - lag, 0),
            lag,
            lag == 0 ? List.of() : List.of(peer),
            List.of(),
            List.of("retire [" + peer + "]"),
            lag == 0 ? List.of() : List.of("1.2 GB are free at 10.0.0.2:25520"));
    return new PartitionStatus(id, Optional.empty(), 5, Optional.of(status));
  }

  private static PartitionStatus closed(int number) {
    return PartitionStatus.closed(new PartitionId(number, 4), "it is restarting");
  }

  private static JsonNode shown(List<PartitionStatus> partitions) {
    ReplicasStatus summary = ReplicaSummary.of("a", Set.of("b"), partitions);
    return PartitionJson.addTo(
        ReplicaRoutes.shown(summary, new ReplicaNames(List.of())), partitions);
  }

  private static String quoted(JsonNode json) {
    return json.toString().replace('"', '\'');
  }

  @Test
  void theSummaryNamesNodesAndHasTheWorstValuesOfTheOpenPartitions() {
    JsonNode json =
        shown(
            List.of(
                closed(0),
                open(1, 3, "active", 0),
                open(2, 2, "checking", 4_000),
                open(3, 3, "joining", 0)));
    assertThat(json.path("self").asText()).isEqualTo("a");
    assertThat(json.path("epoch").asLong()).isEqualTo(2);
    assertThat(json.path("phase").asText()).isEqualTo("joining");
    assertThat(json.path("refusesWrites").asText()).isEqualTo("partition 0: it is restarting");
    assertThat(json.path("finalTime").asText()).isEqualTo("6000.0");
    assertThat(json.path("finalityLagMillis").asLong()).isEqualTo(4_000);
    assertThat(quoted(json.path("heldBackBy"))).isEqualTo("['b']");
    assertThat(quoted(json.at("/members/1")))
        .isEqualTo("{'replica':'b','id':'b','reachable':true,'lag':{'a':6},'promiseAgeMillis':7}");
    assertThat(quoted(json.path("proposals"))).isEqualTo("['partitions 1, 2, 3: retire [b]']");
    assertThat(quoted(json.path("notes")))
        .isEqualTo("['partition 2: 1.2 GB are free at 10.0.0.2:25520']");
    assertThat(quoted(json.at("/forms"))).isEqualTo("{'written':6}");

    assertThat(quoted(json.at("/partitions/0")))
        .isEqualTo("{'partition':0,'open':false,'reason':'it is restarting'}");
    assertThat(quoted(json.at("/partitions/2/members/1")))
        .isEqualTo("{'node':'b','id':'b.2~m','reachable':false,'rowsBehind':2}");
  }

  @Test
  void aNodeWithoutAnOpenPartitionStillReports() {
    JsonNode json = shown(List.of(closed(0), closed(1), closed(2), closed(3)));
    assertThat(json.path("phase").asText()).isEqualTo("closed");
    assertThat(json.path("epoch").asLong()).isEqualTo(-1);
    assertThat(json.path("refusesWrites").asText()).isEqualTo("all partitions: it is restarting");
  }

  @Test
  void aNodeWithOnePartitionListsNone() {
    assertThat(PartitionJson.addTo(Json.object(), List.of()).has("partitions")).isFalse();
  }

  @Test
  void anIncompleteActionSaysWhatRemainsAndIsRetryableUnlessItWasRefused() {
    PartitionProgress progress = new PartitionProgress("the retirement", 4, Set.of("a", "b"));
    assertThat(progress.problem()).isEmpty();

    progress.failed(1, new CompletionException(new MembershipException("b.1~5 is needed")));
    progress.failed(3, new MembershipException("b.3~6 is needed"));
    JsonNode refused = progress.problem().orElseThrow().json();
    assertThat(refused.path("status").asInt()).isEqualTo(409);
    assertThat(refused.path("detail").asText())
        .contains("succeeded in 2 of 4 partitions", "partitions 1, 3: b is needed", "repeat");

    progress.failed(0, new TimeoutException());
    JsonNode late = progress.problem().orElseThrow().json();
    assertThat(late.path("status").asInt()).isEqualTo(503);
    assertThat(quoted(late.path("pendingPartitions"))).isEqualTo("[0,1,3]");
  }
}
