package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The unreplicated writes of a retired node, against those that the others made meanwhile. */
@Tag("integration")
class RecoveredWritesTest {
  /** Offers are {@code last-writer-wins}, and notes {@code field-merge}. */
  private static final Deployment DEPLOYMENT =
      new Deployment(Resolver.LAST_WRITER_WINS, node -> node);

  private static void patch(ClockedCluster cluster, int node, String entity, String fields) {
    cluster
        .write(node, entity, json("{'command':'patch','fields':{%s}}".formatted(fields)))
        .expect(200);
  }

  private static void assertFields(ClockedCluster cluster, String entity, String fields) {
    assertThat(cluster.get(0, "/v1/entities/" + entity).body().at("/state/fields"))
        .as(entity)
        .isEqualTo(json("{%s}".formatted(fields)));
  }

  @Test
  void aRecoveredWriteWinsOnlyWhereItWasTheLatest(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(DEPLOYMENT, 0, 1, 2);
      List.of("offer/lost", "offer/won", "note/n").forEach(it -> patch(cluster, 0, it, "'a':0"));
      cluster.replicate();

      cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
      patch(cluster, 0, "offer/won", "'a':1");
      patch(cluster, 0, "note/n", "'b':1");
      patch(cluster, 2, "offer/lost", "'a':2");
      patch(cluster, 2, "offer/lost", "'b':2");
      patch(cluster, 2, "offer/won", "'a':2");
      patch(cluster, 2, "note/n", "'a':2,'b':2,'c':2");
      patch(cluster, 0, "offer/lost", "'a':3");
      patch(cluster, 0, "note/n", "'a':3");
      patch(cluster, 2, "note/last", "'a':4");
      cluster.stop(2);
      await("the retirement")
          .untilAsserted(
              () ->
                  cluster
                      .post(0, "/v1/replicas/retire", json("{'replicas':['node-3']}"), "")
                      .expect(200));

      cluster.forgetAcknowledgements();
      cluster.rejoin(DEPLOYMENT, 2);
      await("the last write").untilAsserted(() -> assertFields(cluster, "note/last", "'a':4"));
      await("the outcomes")
          .untilAsserted(
              () -> {
                assertFields(cluster, "offer/won", "'a':2");
                assertFields(cluster, "offer/lost", "'a':3");
                assertFields(cluster, "note/n", "'a':3,'b':2,'c':2");
              });
    }
  }
}
