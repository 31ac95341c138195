package dev.converge.replica.partition;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.pekko.SessionToken;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class PartitionIdTest {
  private static VersionVector positions(String... replicas) {
    VersionVector positions = VersionVector.empty();
    for (String replica : replicas) {
      positions = positions.with(new ReplicaId(replica, 7), 1);
    }
    return positions;
  }

  @ParameterizedTest
  @CsvSource({
    "0,  1, node-1, node-1",
    "0,  1, eu.0,   eu.0",
    "0,  4, node-1, node-1.0",
    "3,  4, node-1, node-1.3",
    "3,  4, eu.3,   eu.3.3",
    "63, 64, node-1, node-1.63"
  })
  void a_replica_is_named_after_its_node_and_partition(
      int number, int count, String node, String replica) {
    PartitionId partition = new PartitionId(number, count);
    assertThat(partition.replicaName(node)).isEqualTo(replica);
    assertThat(partition.nodeName(replica)).isEqualTo(node);
    assertThat(PartitionReplicas.nodeName(replica, count)).isEqualTo(node);
    assertThat(partition.owns(new ReplicaId(replica, 7))).isTrue();
  }

  @ParameterizedTest
  @ValueSource(strings = {"node-1", "node.", ".3", "node.16", "node.03", "node.103", "node.x"})
  void a_name_without_the_suffix_of_a_partition_is_unchanged(String name) {
    assertThat(PartitionReplicas.nodeName(name, 16)).isEqualTo(name);
  }

  @Test
  void a_partition_keeps_its_own_entries_and_those_from_before_a_split() {
    VersionVector all = positions("a.3", "b.3", "a.13", "a.3.1", "a", "a.16");
    assertThat(new PartitionId(3, 16).own(all)).isEqualTo(positions("a.3", "b.3", "a", "a.16"));
    assertThat(new PartitionId(3, 16).own(all, positions("a.13")))
        .isEqualTo(positions("a.3", "b.3", "a.13", "a", "a.16"));
    assertThat(PartitionId.WHOLE.own(all)).isEqualTo(all);
  }

  @Test
  void a_session_keeps_the_entries_of_clusters_with_another_layout() {
    VersionVector all = positions("a.3", "a.13", "a.3.1", "a", "a.16");
    assertThat(new PartitionId(3, 16).own(all)).isEqualTo(positions("a.3", "a", "a.16"));
    assertThat(PartitionId.WHOLE.own(all)).isEqualTo(all);
  }

  @Test
  void a_token_of_64_partitions_on_three_nodes_fits_the_usual_header_limit_of_8_kib() {
    VersionVector positions = VersionVector.empty();
    for (int number = 0; number < PartitionLayout.MAX_COUNT; number++) {
      PartitionId partition = new PartitionId(number, PartitionLayout.MAX_COUNT);
      for (int node = 1; node <= 3; node++) {
        ReplicaId replica =
            new ReplicaId(partition.replicaName("node-" + node), 1_800_000_000_000L);
        positions = positions.with(replica, 1_000_000_000L);
      }
    }
    SessionToken token = SessionToken.of(positions);
    assertThat(token.text()).hasSizeLessThan(8_000);
    assertThat(SessionToken.parse(token.text())).isEqualTo(token);
  }

  @ParameterizedTest
  @ValueSource(ints = {-1, 4})
  void the_number_is_below_the_count(int number) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> new PartitionId(number, 4))
        .withMessageEndingWith("the partitions are 0 to 3");
  }
}
