package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.backup.BackupContents;
import dev.converge.node.backup.BackupRestorer;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.replica.clock.MachineClock;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What clients and operators see when one machine's clock is 40 days ahead. */
@Tag("integration")
class WrongClockTest {
  private static final long WRONG = Duration.ofDays(40).toMillis();

  @TempDir private Path folder;
  private final TestClock clock = TestClock.inThePast();
  private final AtomicLong error = new AtomicLong();
  private final Deployment right = Deployment.BUILT_IN;
  private final Deployment wrong =
      new Deployment(
          right.offers(),
          node -> node.clock((MachineClock) () -> clock.wallMillis() + error.get()));
  private ClockedCluster cluster;
  private Operator operator;

  @BeforeEach
  void create() {
    cluster = new ClockedCluster(folder, 3, clock, () -> DatabaseConfig.DEFAULT);
    operator = new Operator(cluster);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void incrementOnce(int node) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(cluster.uri(node, "/v1/entities/counter/c"))
            .header("Content-Type", "application/json")
            .header("Idempotency-Key", "once")
            .POST(HttpRequest.BodyPublishers.ofString("{\"command\":\"increment\"}"))
            .build();
    assertThat(HTTP.send(request, BodyHandlers.discarding()).statusCode()).isEqualTo(200);
  }

  private long lead(int node) {
    JsonNode written = operator.increment(node, "probe", "?write=final").expect(200).body();
    String time = cluster.get(node, "/v1/replicas").body().path("finalTime").asText();
    assertThat(written.path("final").asBoolean()).isTrue();
    return Long.parseLong(time.substring(0, time.indexOf('.'))) - clock.wallMillis();
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 4})
  void theNodeRefusesWritesAndTheClusterKeepsItsTime(int partitions) {
    cluster.settings("converge.partitions.count = " + partitions);
    cluster.start(right, 0, 1, 2);
    cluster.settle();
    cluster.stop(2);
    error.set(WRONG);
    cluster.launch(2, wrong);
    assertRefusedUntilCorrected();
    error.set(WRONG);
    assertRefusedUntilCorrected();
  }

  private void assertRefusedUntilCorrected() {
    assertThat(operator.awaitAlarm(2, "clock-ahead"))
        .contains("40 days ahead of the clocks of node-");
    JsonNode store = json("{'type':'gcounter','op':'increment','by':1}");
    operator.increment(2, "c", "").expect(503);
    operator.eventually(() -> cluster.post(2, "/v1/data/visits", store, "").expect(503));
    cluster.get(2, "/health/ready").expect(503);
    assertThat(lead(0)).isLessThan(60_000);

    error.set(0);
    cluster.running().forEach(operator::awaitNoAlarm);
    cluster.post(2, "/v1/data/visits", store, "").expect(200);
    assertThat(lead(2)).isLessThan(60_000);
  }

  private void assertStoreReplicatesFromLastNode() {
    JsonNode increment = json("{'type':'gcounter','op':'increment','by':1}");
    operator.eventually(
        () -> cluster.post(2, "/v1/data/visits?write=all&timeout=2s", increment, "").expect(200));
  }

  @ParameterizedTest
  @ValueSource(ints = {1, -1})
  void theStoreReplicatesAfterABootWithAWrongClock(int direction) {
    cluster.start(right, 0, 1, 2);
    assertStoreReplicatesFromLastNode();
    cluster.stop(2);
    error.set(direction * WRONG);
    cluster.launch(2, wrong);
    error.set(0);
    assertStoreReplicatesFromLastNode();
    cluster.stop(2);
    cluster.wipe(2);
    cluster.start(right, 2);
    assertStoreReplicatesFromLastNode();
  }

  @Test
  void aReplacementWhoseClockIsBehindRaisesAnAlarmUntilItRestarts() {
    cluster.start(right, 0, 1, 2);
    assertStoreReplicatesFromLastNode();
    cluster.stop(2);
    cluster.wipe(2);
    error.set(-WRONG);
    cluster.launch(2, wrong);
    assertThat(operator.awaitAlarm(0, "store-peer-ignored")).contains("ignores node-3");
    cluster.stop(2);
    cluster.start(right, 2);
    assertStoreReplicatesFromLastNode();
    operator.awaitNoAlarm(0);
  }

  @Test
  void aClusterThatIsAheadRaisesAnAlarmRemembersRequestsAndRefusesAnUnknownRestorePoint()
      throws Exception {
    cluster.start(right, 0, 1, 2);
    incrementOnce(0);
    cluster.settle();
    cluster.close();
    error.set(WRONG);
    cluster.launch(2, wrong);
    operator.eventually(() -> operator.increment(2, "c", "").expect(200));
    cluster.stop(2);
    cluster.start(right, 0, 1, 2);
    for (int node : cluster.running()) {
      assertThat(operator.awaitAlarm(node, "events-ahead"))
          .contains("days ahead of this node's clock");
    }

    operator.increment(0, "c", "?write=final").expect(200);
    cluster.settle();
    cluster.read(0, "counter/c");
    cluster.awaitRelease(0);
    incrementOnce(0);
    operator.awaitCount(0, "c", 3);

    Instant afterAllWrites = Instant.ofEpochMilli(clock.wallMillis());
    Path backup = cluster.backUp(0);
    assertThatThrownBy(
            () -> BackupRestorer.prepare(backup, BackupContents.check(backup), afterAllWrites))
        .hasMessageContaining("a node's clock was ahead")
        .satisfies(refusal -> {
          String offered = refusal.getMessage().replaceAll(".*use --until (\\S+).*", "$1");
          BackupRestorer.prepare(backup, BackupContents.check(backup), Instant.parse(offered));
        });
  }
}
