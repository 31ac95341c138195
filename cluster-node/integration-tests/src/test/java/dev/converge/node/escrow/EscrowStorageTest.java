package dev.converge.node.escrow;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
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

@Tag("integration")
class EscrowStorageTest {
  private static final String TEA = "escrow/tea";

  @Test
  void sharesSurviveCompactionANewDiskAndARestore(@TempDir Path folder) throws Exception {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(Deployment.BUILT_IN, 0, 1, 2);
      cluster.write(0, TEA, json("{'command':'add','amount':9000}")).expect(200);
      await("the shares").until(() -> cluster.read(1, TEA).body().at("/state/shares").size() == 3);
      for (int half = 0; half < 2; half++) {
        cluster.writeAll(1, TEA, Collections.nCopies(600, json("{'command':'take','amount':1}")));
      }
      cluster.pass(Duration.ofDays(8));
      cluster.awaitCompaction(TEA);
      JsonNode before = cluster.read(0, TEA).body().path("state");

      cluster.stop(1);
      cluster.wipe(1);
      cluster.start(Deployment.BUILT_IN, 1);
      assertThat(cluster.read(1, TEA).body().path("state")).isEqualTo(before);
      cluster.backUpAndRestore(2, Deployment.BUILT_IN);
      cluster.forgetAcknowledgements();
      await("all stock at one node")
          .until(() ->
              cluster.write(2, TEA, json("{'command':'take','amount':7800}")).status() == 200);
      cluster.write(0, TEA, json("{'command':'take','amount':1}")).expect(422);
    }
  }
}
