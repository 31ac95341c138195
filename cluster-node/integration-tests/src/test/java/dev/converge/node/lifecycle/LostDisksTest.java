package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.Deployment.BUILT_IN;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.config.DatabaseConfig;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients and operators see when a node starts from an older copy of its disk, or none. */
@Tag("integration")
class LostDisksTest {
  @TempDir private Path folder;
  private final TestClock clock = TestClock.inThePast();
  private ClockedCluster cluster;
  private Operator operator;

  @BeforeEach
  void create() {
    cluster = new ClockedCluster(folder, 3, clock, () -> DatabaseConfig.DEFAULT);
    operator = new Operator(cluster);
    cluster.restartEndedNodes();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void increment(int node, int times) {
    for (int i = 0; i < times; i++) {
      // Only a refusal is repeated, which has changed nothing.
      operator.eventually(() -> operator.increment(node, "c", "").expect(200));
    }
  }

  private JsonNode replicas(int node) {
    return cluster.get(node, "/v1/replicas").expect(200).body();
  }

  private void awaitSuspension() {
    operator.awaitAlarm(0, "member-suspended");
  }

  private static void copy(Path from, Path to) throws IOException {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file).toString()));
      }
    }
  }

  @ParameterizedTest(name = "after a return: {0}")
  @ValueSource(booleans = {true, false})
  void writesOnAnOlderCopyAreRecovered(boolean hasReturned) throws IOException {
    cluster.settings("converge.replicas.suspend-after = 10s");
    cluster.start(BUILT_IN, 0, 1, 2);
    increment(2, 2);
    cluster.settle();
    cluster.stop(2);
    Path backup = folder.resolve("backup");
    copy(cluster.dataFolder(2), backup);
    cluster.start(BUILT_IN, 2);
    increment(2, 20);
    cluster.settle();
    cluster.stop(2);
    awaitSuspension();
    if (hasReturned) {
      cluster.launch(2);
      cluster.running().forEach(operator::awaitNoAlarm);
    }
    cluster.close();
    Files.move(cluster.dataFolder(2), folder.resolve("lost"));
    Files.move(backup, cluster.dataFolder(2));
    cluster.launch(2);
    increment(2, 3);
    cluster.launch(0);
    cluster.launch(1);

    cluster.running().forEach(node -> operator.awaitCount(node, "c", 25));
    cluster.running().forEach(operator::awaitNoAlarm);
  }

  @ParameterizedTest(name = "disk lost: {0}")
  @ValueSource(booleans = {true, false})
  void aSessionNeverGoesBackBehindAWriteOfOneNode(boolean isLost) {
    cluster.settings("converge.replicas.suspend-after = 10s");
    cluster.start(BUILT_IN, 0, 1, 2);
    increment(2, 1);
    cluster.settle();
    cluster.post(2, "/v1/faults/partition", json("{'from':['node-1','node-2']}"), "").expect(200);
    increment(2, 1);
    awaitSuspension();
    cluster.stop(2);
    if (isLost) {
      cluster.wipe(2);
    }
    cluster.launch(2);

    for (int node : cluster.running()) {
      operator.awaitNoAlarm(node);
      operator.awaitCount(node, "c", isLost ? 1 : 2);
      operator.eventually(() -> cluster.read(node, "counter/c").expect(isLost ? 410 : 200));
    }
  }

  @Test
  void aSessionWithAWriteOfARetiredNodeIsGone() {
    cluster.start(BUILT_IN, 0, 1, 2);
    increment(2, 1);
    cluster.settle();
    cluster.post(2, "/v1/faults/partition", json("{'from':['node-1','node-2']}"), "").expect(200);
    increment(2, 1);
    cluster.stop(2);
    cluster.post(0, "/v1/replicas/retire", json("{'replicas':['node-3']}"), "").expect(200);

    cluster.read(0, "counter/c").expect(410);
    cluster.list(0, "counter?read=session").expect(410);
  }

  @Test
  void aNodeOutsideAnyReplicaSetIsNotReady() {
    cluster.launch(2);
    assertThat(operator.awaitAlarm(2, "joining")).contains("node-1 has not been reached yet");
    assertThat(replicas(2).path("phase").asText()).isEqualTo("unformed");
    cluster.get(2, "/health/ready").expect(503);
    operator.increment(2, "c", "").expect(503);
    JsonNode add = json("{'type':'gcounter','op':'increment'}");
    cluster.post(2, "/v1/data/k", add, "").expect(503);
    cluster.start(BUILT_IN, 0, 1);
    operator.eventually(() -> operator.increment(2, "c", "?write=final").expect(200));
    cluster.post(2, "/v1/data/k", add, "").expect(200);
  }

  @Test
  void aMemberThatCannotCommitIsSuspendedAndReturnsWhenItCan() throws SQLException {
    cluster.settings("converge.replicas.suspend-after = 10s");
    cluster.start(BUILT_IN, 0, 1, 2);
    cluster.settle();
    String journal =
        "jdbc:sqlite:" + cluster.dataFolder(1).resolve("journal.db") + "?busy_timeout=60000";
    try (Connection connection = DriverManager.getConnection(journal);
        Statement statement = connection.createStatement()) {
      statement.execute("BEGIN IMMEDIATE");
      increment(0, 1);
      assertThat(operator.awaitAlarm(0, "member-suspended")).startsWith("node-2 is suspended");
      operator.increment(2, "c", "?write=final").expect(200);
    }
    cluster.running().forEach(operator::awaitNoAlarm);
    operator.awaitCount(1, "c", 2);
  }

  @Test
  void afterARestartTheStatusNamesTheMissingNodesAndTheAgeOfTheOldestEvent() {
    cluster.start(BUILT_IN, 0, 1, 2);
    cluster.settle();
    cluster.close();
    clock.advance(Duration.ofDays(1));
    cluster.launch(0);
    increment(0, 1);
    clock.advance(Duration.ofMinutes(1));

    operator.eventually(
        () -> assertThat(replicas(0).path("finalityLagMillis").asLong()).isPositive());
    JsonNode replicas = replicas(0);
    assertThat(replicas.path("finalityLagMillis").asLong()).isBetween(59_000L, 300_000L);
    assertThat(replicas.path("heldBackBy").valueStream().map(JsonNode::asText))
        .isEqualTo(List.of("node-2", "node-3"));
    operator.awaitNoAlarm(0); // after a jump, it waits for its peers' clocks

    clock.advance(Duration.ofMinutes(30));
    increment(0, 1);
    assertThat(operator.awaitAlarm(0, "journal-growing"))
        .containsPattern("for 3\\d minutes \\(waiting for node-2, node-3\\)");
  }
}
