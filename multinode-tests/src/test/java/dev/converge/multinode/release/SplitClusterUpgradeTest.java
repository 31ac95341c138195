package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RestartingNode;
import dev.converge.node.config.NodeConfig;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Clusters of 0.5.0 whose nodes belong to two replica sets in silence, and their upgrade. */
@Tag("integration")
class SplitClusterUpgradeTest {
  @TempDir private Path folder;
  private final Map<Integer, ReleasedNode> released = new TreeMap<>();
  private final List<RestartingNode> upgraded = new ArrayList<>();
  private Members members;

  @BeforeEach
  void configure() {
    Release.FIFTH.requireJars();
    members = new Members(folder);
  }

  @AfterEach
  void stop() {
    released.values().forEach(ReleasedNode::kill);
    upgraded.forEach(RestartingNode::stop);
  }

  @Test
  void nodesThatWereFirstStartedAlone() throws Exception {
    startReleased(node -> members.config(node).toBuilder().peers(List.of()).build(), 1, 3);
    increment(1);
    increment(3);
    stopReleased();
    startReleased(members::config, 1);
    startReleased(members::config, 2);
    awaitCount(2, 1);
    startReleased(members::config, 3);
    increment(3);
    assertUpgradeNamesTheRemedy(3);
  }

  @Test
  void aNodeThatMissedARestore() throws Exception {
    startReleased(members::config, 1, 2, 3);
    increment(1);
    awaitCount(2, 1);
    Path backup =
        Files.write(folder.resolve("backup"), members.bytes(2, "/v1/backup?complete=true"));
    stopReleased();
    for (String name : List.of("node-1", "node-2")) {
      Files.move(folder.resolve(name), folder.resolve(name + ".lost"));
    }
    Path output = folder.resolve("restore.log");
    String config = folder.resolve("node-1.conf").toString();
    List<String> restore =
        List.of(
            "dev.converge.node.cli.Main", "restore-from", backup.toString(), "--config", config);
    int status = Release.FIFTH.java(output, List.of(), restore).waitFor();
    assertThat(status).as(Files.readString(output)).isZero();
    startReleased(members::config, 1, 2);
    awaitCount(2, 1);
    startReleased(members::config, 3);
    increment(3);
    increment(1);
    assertUpgradeNamesTheRemedy(3);
  }

  private void assertUpgradeNamesTheRemedy(int count) throws Exception {
    for (int node = 1; node <= 3; node++) {
      assertThat(members.alarms(node)).as("before the upgrade").doesNotContain("rejoin");
    }
    for (int node = 1; node <= 3; node++) {
      released.remove(node).close();
      upgraded.add(members.builder(node).startRestarting());
    }
    Members.await(
        "the alarm at node 1", () -> members.alarms(1).contains("'converge rejoin' on node-3"));
    Members.await(
        "the alarm at node 3", () -> members.alarms(3).contains("'converge rejoin' on this node"));
    members.rejoin(3);
    for (int node = 1; node <= 3; node++) {
      int asked = node;
      awaitCount(node, count);
      Members.await("the end of the alarm", () -> members.alarms(asked).equals("[]"));
    }
    members
        .http(3)
        .post("/v1/entities/counter/c?write=final", Map.of("command", "increment"))
        .expectSuccess();
  }

  private void increment(int node) {
    members
        .http(node)
        .post("/v1/entities/counter/c", Map.of("command", "increment"))
        .expectSuccess();
  }

  private void awaitCount(int node, int count) throws Exception {
    members.awaitCount(node, "/v1/entities/counter/c", count);
  }

  private void startReleased(IntFunction<NodeConfig> configs, int... nodes) {
    Map<Integer, CompletableFuture<ReleasedNode>> starts = new TreeMap<>();
    IntStream.of(nodes)
        .forEach(
            it -> starts.put(it, CompletableFuture.supplyAsync(() -> start(configs.apply(it)))));
    starts.forEach((node, start) -> released.put(node, start.join()));
  }

  private static ReleasedNode start(NodeConfig config) {
    try {
      return ReleasedNode.start(Release.FIFTH, config);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private void stopReleased() {
    released.values().forEach(ReleasedNode::close);
    released.clear();
  }
}
