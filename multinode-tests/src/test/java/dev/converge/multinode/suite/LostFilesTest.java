package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes without a boot id, as on macOS and Windows, whose files are deleted or put back. */
@Tag("integration")
@MultiNodeTest(
    nodes = {"node-1", "node-2", "node-3"},
    node = ConvergeTestNode.class,
    config = "converge { replicas.suspend-after = 10s, database.durability = process }",
    jvmFlags = "-Ddev.converge.boot-id-file=no-such-file")
class LostFilesTest extends Scenario {
  LostFilesTest(MultiNode group) {
    super(group);
  }

  private void count(int node, String counter, long by) {
    nodes.await(
        "node-" + node + " is ready",
        () -> cluster.node(node).http().get("/health/ready").status() == 200);
    command(node, "counter/" + counter, Map.of("command", "increment", "by", by));
  }

  private JsonNode get(int node, String path) {
    return cluster.node(node).http().get(path).body();
  }

  private void awaitAlarm(int node, String kind) {
    nodes.await(
        "node-" + node + " has the alarm " + kind,
        () -> get(node, "/v1/status").path("alarms").findValuesAsText("kind").contains(kind));
  }

  private void awaitFinal(String counter, long value) {
    nodes.awaitCounted("all nodes", counter, value, all);
    for (int node : all) {
      nodes.await(
          "all is final", () -> entity(node, "counter/" + counter).path("final").asBoolean());
    }
  }

  private void each(Consumer<TestClusterNode> action, int... numbers) {
    for (int number : numbers) {
      action.accept(cluster.node(number));
    }
  }

  @Test
  void anUncleanStopCountsAsACrashOfTheMachine(@TempDir Path earlier) {
    count(1, "crash", 1);
    awaitFinal("crash", 1);
    // Running nodes could suspend a slow starter, whose copy would then be of an ended incarnation.
    each(TestClusterNode::kill, all);
    cluster.node(1).backUp(earlier);
    each(TestClusterNode::start, all);
    count(1, "crash", 10);
    awaitFinal("crash", 11);
    each(TestClusterNode::kill, all);
    cluster.node(1).restoreFrom(earlier);

    cluster.node(1).start();
    awaitAlarm(1, "checking");
    assertThat(get(1, "/v1/replicas").path("phase").asText()).isEqualTo("checking");
    each(TestClusterNode::start, 2, 3);
    count(1, "crash", 100);
    awaitFinal("crash", 111);
  }

  @Test
  void aDeletedWriteAheadLogRaisesAnAlarm() throws IOException {
    TestClusterNode node = cluster.node(2);
    Path witness = node.dataFolder().resolve("commits/node-2.txt");
    count(2, "log", 1);
    awaitFinal("log", 1);
    node.terminate();
    // Otherwise the stop would count as a crash of the machine, which is expected to lose commits.
    Files.writeString(
        ConvergeTestNode.ownSettings(node.dataFolder()), "converge.database.durability = power");
    node.start();
    count(2, "log", 10);
    awaitFinal("log", 11);
    each(TestClusterNode::kill, 1, 3);
    String before = Files.readString(witness);
    count(2, "log", 100);
    nodes.await("the record of the commit", () -> !Files.readString(witness).equals(before));
    node.kill();
    Files.delete(node.dataFolder().resolve("journal.db-wal"));

    node.start();

    awaitAlarm(2, "lost-commits");
    each(TestClusterNode::start, 1, 3);
    count(2, "log", 1_000);
    awaitFinal("log", 1_011);
    Files.delete(ConvergeTestNode.ownSettings(node.dataFolder()));
    node.terminate();
    node.start();
  }

  @Test
  void aSuspendedNodeRetiresTwoRestoredOnesByForce(@TempDir Path earlier) {
    // Node 1 stops first and is suspended. In this order, no slow start causes another suspension.
    restoreTwoNodes(earlier, "restored", () -> each(TestClusterNode::start, 3, 2, 1));
    awaitAlarm(3, "member-suspended");
    retireTheRestoredNodes();
    for (int node : List.of(1, 2)) {
      awaitAlarm(node, "foreign-peer");
      cluster.node(node).http().post("/v1/replicas/restore", Map.of()).expectSuccess();
    }
    awaitFinal("restored", 231);
  }

  /** The restored nodes repeat a suspension, and then adopt the return that had followed it. */
  @Test
  void soDoesANodeThatHasALaterEpoch(@TempDir Path earlier) {
    restoreTwoNodes(
        earlier,
        "ahead",
        () -> {
          each(TestClusterNode::start, 1, 2);
          awaitSuspensionOfTheThirdNode();
          cluster.node(3).start();
        });
    awaitAlarm(3, "forked-log");
    retireTheRestoredNodes();
    // Node 3 is active, so it keeps the replica set, and the retired nodes rejoin by themselves.
    awaitFinal("ahead", 231);
  }

  private void awaitSuspensionOfTheThirdNode() {
    nodes.await(
        "node-3 is suspended", () -> get(1, "/v1/replicas").at("/members/2/suspended").asBoolean());
  }

  private void restoreTwoNodes(Path earlier, String counter, Runnable startAfterBackup) {
    count(3, counter, 1);
    awaitFinal(counter, 1);
    each(TestClusterNode::terminate, all);
    each(it -> it.backUp(earlier.resolve(it.name())), 1, 2);
    startAfterBackup.run();
    for (int node : all) {
      count(node, counter, 10);
    }
    awaitFinal(counter, 31);
    each(TestClusterNode::kill, all);
    each(it -> it.restoreFrom(earlier.resolve(it.name())), 1, 2);
    each(TestClusterNode::start, 1, 2);
    awaitSuspensionOfTheThirdNode();
    awaitAlarm(1, "member-suspended");
    count(1, counter, 100);
    count(2, counter, 100);

    cluster.node(3).start();
    awaitAlarm(1, "forked-log");
    awaitAlarm(2, "forked-log");
  }

  private void retireTheRestoredNodes() {
    JsonNode set =
        cluster
            .node(3)
            .http()
            .post(
                "/v1/replicas/retire",
                Map.of("replicas", List.of("node-1", "node-2"), "force", true))
            .expectSuccess()
            .body();
    assertThat(set.path("members")).hasSize(1);
  }
}
