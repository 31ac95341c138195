package dev.converge.node.membership;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The offline horizon in a cluster whose nodes are all replaced within it. */
@Tag("integration")
class ReplacedNodesTest {
  private static final JsonNode ADD = json("{'command':'add','item':'tea'}");

  @Test
  void theHorizonNeitherShrinksNorStartsAgain(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(Deployment.BUILT_IN, 0, 1, 2);
      cluster.writeAll(0, "cart/c", Collections.nCopies(110, ADD));
      cluster.settle();
      for (int node : cluster.running()) {
        cluster.read(node, "cart/c");
        cluster.awaitRelease(node);
        cluster.stop(node);
        cluster.start(Deployment.BUILT_IN, node);
      }
      cluster.pass(Duration.ofHours(4));
      cluster.pass(Duration.ofDays(10));
      String context = cluster.write(0, "contract/c", price(10)).expect(200).context();
      cluster.write(0, "contract/c", price(12)).expect(200);
      for (int node : cluster.running()) {
        cluster.pass(Duration.ofDays(2));
        cluster.stop(node);
        cluster.wipe(node);
        cluster.start(Deployment.BUILT_IN, node);
      }

      cluster.pass(Duration.ofHours(4));
      cluster.pass(Duration.ofDays(15));
      // A node that has served a join pauses compaction for five real minutes; the last has not.
      cluster.awaitCompaction(2, "cart/c");
      cluster.write(2, "contract/c", price(11), context).expect(200);
      assertThat(cluster.get(2, "/v1/entities/contract/c/conflicts").body().path("conflicts"))
          .hasSize(1);
    }
  }

  @Test
  @Tag("full")
  void aNodeThatJoinsACompactedClusterRaisesNoAlarm(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(Deployment.BUILT_IN, 0, 1, 2);
      cluster.writeAll(0, "counter/c", Collections.nCopies(110, json("{'command':'increment'}")));
      cluster.settle();
      cluster.read(0, "counter/c");
      cluster.awaitRelease(0);
      cluster.stop(0);
      cluster.start(Deployment.BUILT_IN, 0);
      cluster.pass(Duration.ofHours(4));
      cluster.pass(Duration.ofDays(7));
      cluster.awaitCompaction(0, "counter/c");

      cluster.stop(2);
      cluster.wipe(2);
      cluster.start(Deployment.BUILT_IN, 2);

      assertThat(cluster.read(2, "counter/c").body().at("/state/value").asInt()).isEqualTo(110);
      assertThat(cluster.get(0, "/v1/status").expect(200).body().toString())
          .doesNotContain("link-compacted");
    }
  }

  private static JsonNode price(int price) {
    return json("{'command':'patch','fields':{'price':%s}}", price);
  }
}
