package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.Deployment.BUILT_IN;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.testing.Requests.Response;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Nodes of different replica sets that meet through an operator's mistake. */
@Tag("integration")
class ForeignPeersTest {
  private static final String ALARM = "foreign-peer";

  @TempDir private Path folder;
  private final TestClock clock = TestClock.inThePast();
  private ClockedCluster cluster;
  private Operator operator;

  private void create(int size, String kind) {
    boolean isOnServer = kind.equals("postgresql") || kind.equals("regions");
    cluster =
        new ClockedCluster(
            folder,
            size,
            clock,
            isOnServer ? LifecycleTest::newDatabase : () -> DatabaseConfig.DEFAULT);
    operator = new Operator(cluster);
    cluster.restartEndedNodes();
    if (kind.equals("regions")) {
      cluster.useRegions();
    } else if (kind.equals("partitions")) {
      cluster.settings("converge.partitions.count = 4");
    }
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  /** Runs a node without peers once, and writes to the counter and the store so many times. */
  private void runAlone(int node, int writes) {
    cluster.configureWithoutPeers(node);
    cluster.start(BUILT_IN, node);
    for (int i = 0; i < writes; i++) {
      operator.increment(node, "c", "").expect(200);
      addToStore(node, cluster.name(node), "").expect(200);
    }
    cluster.stop(node);
    cluster.forgetAcknowledgements();
    cluster.configureWithoutPeers();
  }

  private Response addToStore(int node, String key, String query) {
    return cluster.post(
        node, "/v1/data/" + key + query, json("{'type':'gcounter','op':'increment','by':1}"), "");
  }

  private void assertNothingIsConfirmed(int node) {
    for (String level : List.of("final", "majority")) {
      operator.increment(node, "c", "?timeout=700ms&write=" + level).expect(503);
    }
    addToStore(node, "withheld", "?timeout=700ms&write=majority").expect(503);
  }

  private void awaitOneCluster(long count) {
    for (int node : cluster.running()) {
      operator.awaitCount(node, "c", count);
      operator.awaitNoAlarm(node);
    }
    for (int node : cluster.running()) {
      operator.eventually(() -> operator.increment(node, "other", "?write=final").expect(200));
      operator.eventually(() -> addToStore(node, "shared", "?write=all").expect(200));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"sqlite", "partitions", "postgresql", "regions"})
  void nodesThatRanAloneExchangeNothingUntilOneRejoins(String kind) {
    create(2, kind);
    runAlone(0, 1);
    runAlone(1, 2);
    cluster.launch(0);
    cluster.launch(1);

    assertThat(operator.awaitAlarm(0, ALARM)).contains("node-2 belongs to", "converge rejoin");
    assertThat(operator.awaitAlarm(1, ALARM)).contains("node-1 belongs to", "converge rejoin");
    if (!kind.equals("regions")) { // there, only the partition's host counts it
      assertThat(cluster.metrics(0))
          .containsPattern("converge_alarms\\{kind=\"foreign-peer\"} [1-9]");
    }
    for (int node : List.of(0, 1)) {
      operator.eventually(() -> cluster.get(node, "/health/ready").expect(200));
      for (String level : List.of("final", "majority")) {
        operator.increment(node, "c", "?timeout=700ms&write=" + level).expect(503);
      }
    }
    // A region's store is partitioned like its entities, and the empty partitions have merged.
    if (!kind.equals("regions")) {
      addToStore(0, "withheld", "?timeout=700ms&write=majority").expect(503);
      cluster.get(0, "/v1/data/node-2").expect(404);
      cluster.get(1, "/v1/data/node-1").expect(404);
    }

    operator.rejoin(1);
    awaitOneCluster(7);
    operator.eventually(() -> cluster.get(0, "/v1/data/node-2").expect(200));
  }

  @Test
  void aForeignPeerIsRememberedUntilItIsNoLongerConfigured() {
    create(2, "sqlite");
    runAlone(0, 1);
    runAlone(1, 1);
    cluster.launch(0);
    cluster.launch(1);
    operator.awaitAlarm(0, ALARM);
    cluster.close();

    cluster.launch(0);
    assertNothingIsConfirmed(0);
    assertThat(
            cluster.post(0, "/v1/replicas/restore", json("{}"), "").expect(409).body().toString())
        .contains("cannot reach [node-2]");

    cluster.stop(0);
    cluster.configureWithoutPeers(0);
    cluster.launch(0);
    awaitOneCluster(3);
  }

  @ParameterizedTest
  @ValueSource(ints = {0, 1})
  void nodesWithoutDataJoinByThemselves(int writes) {
    create(3, "sqlite");
    runAlone(0, 0);
    runAlone(1, 0);
    runAlone(2, writes);
    for (int node : List.of(2, 1, 0)) {
      cluster.launch(node);
    }

    for (int node : List.of(0, 1, 2)) {
      operator.eventually(
          () -> assertThat(cluster.get(node, "/v1/replicas").body().path("members")).hasSize(3));
    }
    awaitOneCluster(writes);
  }

  @Test
  void oneNodeGrowsIntoThree() {
    create(3, "sqlite");
    runAlone(0, 1);
    cluster.start(BUILT_IN, 0);
    operator.increment(0, "c", "?write=final").expect(200);
    cluster.start(BUILT_IN, 1, 2);
    awaitOneCluster(2);
  }

  @Test
  void aStrangerRaisesTheAlarmButStopsNothing() {
    create(2, "sqlite");
    runAlone(1, 1);
    cluster.configureWithoutPeers(0);
    cluster.start(BUILT_IN, 0);
    cluster.launch(1);

    assertThat(operator.awaitAlarm(0, ALARM)).contains("'converge rejoin' on node-2");
    operator.awaitAlarm(1, ALARM);
    operator.increment(0, "c", "?write=final").expect(200);
    addToStore(0, "own", "?write=majority").expect(200);
    assertNothingIsConfirmed(1);
    cluster.get(0, "/v1/data/node-2").expect(404);

    operator.rejoin(1);
    awaitOneCluster(4);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aNodeThatMissedARestoreIsNotReadyUntilItRejoins(boolean isRolledBack) throws Exception {
    // The restore is dated by the system clock.
    clock.advance(Duration.ofMillis(-clock.offsetMillis()));
    create(3, "sqlite");
    cluster.start(BUILT_IN, 0, 1, 2);
    operator.increment(2, "c", "?write=final").expect(200);
    cluster.settle();
    Instant until = Instant.ofEpochMilli(clock.wallMillis() + 1);
    Path backup = cluster.backUp(0);
    operator.increment(2, "c", "?write=final").expect(200);
    cluster.close();
    cluster.forgetAcknowledgements();
    cluster.wipe(1);
    cluster.restoreFirst(backup, BUILT_IN, isRolledBack ? until : null);
    cluster.launch(2);
    operator.eventually(() -> operator.increment(2, "c", "").expect(200));
    addToStore(2, "abandoned", "").expect(200);
    cluster.stop(2);
    cluster.forgetAcknowledgements();
    cluster.start(BUILT_IN, 0, 1);
    cluster.launch(2);

    assertThat(operator.awaitAlarm(0, ALARM)).contains("'converge rejoin' on node-3");
    assertThat(operator.awaitAlarm(2, ALARM)).contains("'converge rejoin' on this node");
    // It is also not ready while it starts, and accepts writes until it has met both peers.
    operator.eventually(() ->
        assertThat(cluster.get(2, "/v1/replicas").body().path("refusesWrites").asText())
            .contains("restored"));
    await("node-3 is not ready").untilAsserted(() -> cluster.get(2, "/health/ready").expect(503));
    operator.increment(2, "c", "").expect(503);
    await("node-1 is ready").untilAsserted(() -> cluster.get(0, "/health/ready").expect(200));
    assertNothingIsConfirmed(0);
    cluster.get(0, "/v1/data/abandoned").expect(404);

    operator.rejoin(2);
    awaitOneCluster(isRolledBack ? 4 : 5);
  }
}
