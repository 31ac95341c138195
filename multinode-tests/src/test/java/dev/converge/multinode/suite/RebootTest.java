package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import dev.converge.replica.membership.loss.BootId;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Locale;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node is down, and a second one reboots and loses the end of its journal. */
@Tag("integration")
@MultiNodeTest(
    nodes = {"node-1", "node-2", "node-3"},
    node = ConvergeTestNode.class,
    config = "converge { database.durability = process, replicas.suspend-after = off }",
    proxies = true)
class RebootTest extends Scenario {
  RebootTest(MultiNode group) {
    super(group);
  }

  private void countAtMajority(int node, long by) {
    command(node, "counter/c?write=majority", Map.of("command", "increment", "by", by));
  }

  private JsonNode replicas(int node) {
    return cluster.node(node).http().get("/v1/replicas").expectSuccess().body();
  }

  private static void sql(TestClusterNode node, String sql) throws SQLException {
    try (Connection connection =
            DriverManager.getConnection("jdbc:sqlite:" + node.dataFolder().resolve("journal.db"));
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  @Test
  void itWritesWithoutAnOperatorAndWhatOnlyTheAbsentNodeHeldReturnsWithIt(@TempDir Path earlier)
      throws Exception {
    assumeTrue(BootId.read() != null, "this system has no boot id");
    TestClusterNode rebooted = cluster.node(2);
    countAtMajority(2, 1);
    nodes.awaitCounted("before", "c", 1, all);
    rebooted.kill();
    rebooted.backUp(earlier);
    rebooted.start();

    // The journal of node-2 loses these: node-1 keeps the first, and only node-3 the others.
    countAtMajority(2, 10);
    nodes.awaitCounted("at all nodes", "c", 11, all);
    cluster.node(1).kill();
    countAtMajority(2, 100);
    countAtMajority(3, 1_000);
    cluster.node(3).kill();
    rebooted.kill();
    cluster.node(1).start();
    rebooted.restoreFrom(earlier);
    // CBOR: format version 1, the boot id "x", no clean stop.
    sql(rebooted, "REPLACE INTO converge_state VALUES ('boot', x'9f016178f4ff')");

    long start = System.nanoTime();
    rebooted.start();
    nodes.await("node-2 is ready", () -> rebooted.http().get("/health/ready").status() == 200);
    countAtMajority(2, 10_000);
    data(2, "k?write=majority", Map.of("type", "gcounter", "op", "increment"));
    System.out.printf(
        Locale.ROOT, "node-2 writes %.1f s after its start%n", (System.nanoTime() - start) / 1e9);
    nodes.awaitCounted("while node-3 is down", "c", 10_011, 1, 2);

    cluster.node(3).start();
    nodes.awaitCounted("node-3 is back", "c", 11_111, all);
    awaitSame("node-3 is back", "counter/c", 5, all);
    for (int node : all) {
      nodes.await("all is final", () -> entity(node, "counter/c").path("final").asBoolean());
      assertThat(replicas(node).path("members").findValuesAsText("replica"))
          .containsExactly("node-1", "node-2~2", "node-3");
      assertThat(replicas(node).path("notes")).isEmpty();
      assertThat(cluster.node(node).http().get("/v1/status").body().path("alarms")).isEmpty();
    }
  }
}
