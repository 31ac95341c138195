package dev.converge.pekko;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.ReplicaId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicaNamesTest {
  private static final ReplicaId FIRST = new ReplicaId("node-1.3", 5);
  private static final ReplicaId SECOND = new ReplicaId("node-1.3", 9);

  @Test
  void a_replica_is_shown_as_its_node_and_ranked_within_its_partition() {
    ReplicaId other = new ReplicaId("node-1.2", 7);
    ReplicaNames names = new ReplicaNames(List.of(FIRST, SECOND, other), 4);
    assertThat(names.display(FIRST)).isEqualTo("node-1");
    assertThat(names.display(other)).isEqualTo("node-1");
    assertThat(names.display(SECOND)).isEqualTo("node-1~2");
    assertThat(names.nodeOf(SECOND)).isEqualTo("node-1");
  }

  @Test
  void a_node_name_that_ends_like_a_partition_is_kept() {
    assertThat(new ReplicaNames(List.of(FIRST)).display(FIRST)).isEqualTo("node-1.3");
    ReplicaNames names = new ReplicaNames(List.of(), 4);
    assertThat(names.display(new ReplicaId("eu.1.3", 5))).isEqualTo("eu.1");
    assertThat(names.display(ReplicaId.of("eu.1"))).isEqualTo("eu.1");
  }

  @Test
  void the_names_of_a_node_follow_those_of_a_partition() {
    ReplicaNames partition = new ReplicaNames(List.of(FIRST), 4);
    ReplicaNames node = new ReplicaNames(List.of(), 4);
    partition.shareWith(node);
    partition.learn(SECOND);
    assertThat(node.display(new ReplicaId("node-1.3", 12))).isEqualTo("node-1~3");
  }
}
