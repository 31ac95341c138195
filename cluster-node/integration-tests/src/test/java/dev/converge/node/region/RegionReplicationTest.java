package dev.converge.node.region;

import static dev.converge.node.region.RegionCounters.addEverywhere;
import static dev.converge.node.region.RegionCounters.awaitEverywhere;
import static dev.converge.node.region.RegionCounters.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.tuple;

import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.members.ClusterView;
import dev.converge.node.members.ClusterView.MemberView;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.Loopback;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Replication between a region and its peers, while partitions move. */
@Tag("integration")
class RegionReplicationTest {
  private static final String FAULTS = "converge.faults.enabled = on";

  @TempDir private Path directory;

  @Test
  void two_regions_converge_through_moves_and_a_network_partition() throws Exception {
    try (LogCapture log = new LogCapture();
        TestRegion eu = new TestRegion(directory, "eu", 4).settings(FAULTS);
        TestRegion us = new TestRegion(directory, "us", 4).settings(FAULTS)) {
      TestRegion.connect(eu, us);
      TestRegion.found(eu, us);
      addEverywhere(eu, us);
      awaitEverywhere(2, eu, us);

      // The third workers are not contacts.
      eu.launch(3);
      us.start(3);
      eu.awaitBalanced();
      addEverywhere(eu, us);
      awaitEverywhere(4, eu, us);

      eu.node(1).faults().cut(Set.of("us"));
      eventually(() -> assertThat(eu.node(3).faults().cutOff()).containsExactly("us"));
      addEverywhere(eu);
      eventually(() -> assertThat(isReachable(us.node(1), "eu")).isFalse());
      us.stop(1);
      us.awaitBalanced();
      awaitEverywhere(4, us);

      // No contact of us is running now.
      eu.node(3).faults().heal();
      awaitEverywhere(5, eu, us);
      addEverywhere(us);
      awaitEverywhere(6, eu, us);

      assertThat(log.containing("the clock of")).isEmpty();
      assertThat(log.containing("replication problem")).isEmpty();
    }
  }

  @Test
  void a_plain_node_joins_through_a_worker_that_hosts_nothing_and_follows_a_move()
      throws Exception {
    try (TestRegion eu = new TestRegion(directory, "eu", 1).start(1, 2)) {
      int host = eu.hostOf(0);
      int idle = 3 - host;
      addEverywhere(eu);
      NodeConfig config =
          Loopback.config(Loopback.peer("plain"), directory.resolve("plain"))
              .peers(
                  List.of(
                      new NodeConfig.Peer("eu", new Endpoint("127.0.0.1", eu.remotePort(idle)))))
              .build();
      try (ConvergeNode plain = ConvergeNode.start(config, ConfigFactory.empty())) {
        for (ConvergeNode node : List.of(plain, eu.node(host), eu.node(idle))) {
          eventually(() -> {
            ClusterView view = node.cluster();
            assertThat(view.members())
                .extracting(MemberView::name, MemberView::status, MemberView::reachable)
                .containsExactly(tuple("eu", "Up", true), tuple("plain", "Up", true));
            assertThat(view.clusterId()).isNotNull().isEqualTo(plain.cluster().clusterId());
            assertThat(node.isReady()).isTrue();
          });
        }

        eu.stop(host);
        eu.awaitBalanced();
        addEverywhere(eu);
        var counter = plain.entities().get(new CounterType().type(), eu.idIn(0, "c"));
        counter.run(RegionCounters.ONE).toCompletableFuture().join();
        awaitEverywhere(3, eu);
        eventually(
            () -> assertThat(counter.get().toCompletableFuture().join().state()).isEqualTo(3));
      }
    }
  }

  private static boolean isReachable(ConvergeNode node, String peer) {
    return node.cluster().member(peer).orElseThrow().reachable();
  }
}
