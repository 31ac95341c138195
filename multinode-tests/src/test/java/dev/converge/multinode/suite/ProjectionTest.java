package dev.converge.multinode.suite;

import static dev.converge.multinode.suite.ProjectionTestNode.EARLY;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.multinode.MultiNode;
import dev.converge.multinode.MultiNodeTest;
import java.io.IOException;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Projections into PostgreSQL have each event once, through the faults of a cluster's life:
 * Converge's own, and a stock one that uses the read journal.
 */
@Tag("integration")
@Tag("any-partitions")
@MultiNodeTest(
    nodes = {"node-1", "node-2", "node-3"},
    node = ProjectionTestNode.class,
    config = "converge.entities.retention = 1h")
class ProjectionTest extends ProjectionScenario {
  private static final String LATE = "late";
  private static final String HOT = "hot";

  /** An entity with so many new events writes a snapshot when its node stops. */
  private static final int SNAPSHOT_EVENTS = 110;

  /** More than the retention. */
  private static final Duration AGE = Duration.ofMinutes(61);

  private static final int ROUNDS = Boolean.getBoolean("tests.full") ? 5 : 1;

  ProjectionTest(MultiNode group) {
    super(group);
  }

  @Test
  void eachEventIsAppliedOnce() throws IOException, SQLException {
    startProjections();
    for (int round = 1; round <= ROUNDS; round++) {
      killTheRunnerInATransaction();
      runTwoRunnersInANetworkPartition();
      deployOneByOne();
      compact(round);
    }
    addAProjection();
    retireTheRunner();
    assertEachEventOnce();
  }

  private void killTheRunnerInATransaction() throws SQLException {
    int runner = runner();
    try (Connection blocker = DriverManager.getConnection(url);
        Statement lock = blocker.createStatement()) {
      blocker.setAutoCommit(false);
      lock.execute("LOCK TABLE applied, stock IN SHARE MODE");
      write(others(runner));
      nodes.await(
          "both runners have stored an offset and wait in their handlers",
          () -> rows("SELECT pid FROM pg_locks WHERE NOT granted").size() >= 2);
      cluster.node(runner).kill();
      blocker.rollback();
    }
    write(others(runner));
    restart(runner);
    awaitApplied("after kill -9", EARLY);
  }

  private void runTwoRunnersInANetworkPartition() throws SQLException {
    int minority = others(runner())[0];
    String tokens = "SELECT runner FROM converge_projection_runner";
    List<String> before = rows(tokens);
    nodes.cut(minority, others(minority));
    group.runOn("node-" + minority, node -> node.node(ProjectionTestNode.class).addRival());
    nodes.await("the second runner has claimed the projection", () -> !rows(tokens).equals(before));
    write(all);
    nodes.heal();
    awaitApplied("after the network partition", EARLY);
    write(all);
    awaitApplied("with two runners", EARLY);
  }

  private void deployOneByOne() {
    for (int i = 0; i < SNAPSHOT_EVENTS; i++) {
      add(1 + i % all.length, HOT);
    }
    awaitApplied("before the deploy", EARLY);
    for (int node : all) {
      nodes.await("node-" + node + " can write a snapshot", () -> isSettled(node));
      write(others(node));
      cluster.node(node).terminate();
      write(others(node));
      restart(node);
    }
    awaitApplied("after the rolling deploy", EARLY);
  }

  private boolean isSettled(int number) {
    // The read loads the entity, and makes it look at the frontier.
    return entity(number, "counter/" + HOT).path("final").asBoolean()
        && group.<Boolean>callOn(
            "node-" + number, node -> node.node(ProjectionTestNode.class).isSettled());
  }

  private void compact(int round) {
    group.names().forEach(name -> group.setClock(name, AGE.multipliedBy(round)));
    for (int node : all) {
      nodes.await("node-" + node + " has compacted the hot counter", () -> isCompacted(node));
    }
    awaitWritable(all);
    write(all);
    awaitApplied("after compaction", EARLY);
  }

  private boolean isCompacted(int node) {
    JsonNode page =
        cluster.node(node).http().get("/v1/feed?from=oldest&limit=5000").expectSuccess().body();
    return page.path("truncated").asBoolean()
        && page.path("end").asBoolean()
        && Collections.frequency(page.findValuesAsText("id"), HOT) < SNAPSHOT_EVENTS;
  }

  private void addAProjection() throws SQLException {
    group.runOnAll(node -> node.node(ProjectionTestNode.class).addSingleton(LATE));
    write(all);
    awaitApplied("a projection that starts after compaction", LATE);
    assertThat(rows("SELECT is_event::text FROM applied WHERE projection = 'late' AND id = 'hot'"))
        .containsExactly("false");
    awaitApplied("beside the new projection", EARLY);
  }

  private void retireTheRunner() throws SQLException {
    int runner = runner();
    int[] rest = others(runner);
    cluster.node(runner).kill();
    write(rest);
    Map<String, ?> request = Map.of("replicas", List.of("node-" + runner));
    nodes.await(
        "node-" + runner + " is retired",
        () -> cluster.node(rest[0]).http().post("/v1/replicas/retire", request).status() < 300);
    awaitWritable(rest);
    write(rest);
    awaitApplied("after the retirement", EARLY);
    awaitApplied("after the retirement", LATE);
  }
}
