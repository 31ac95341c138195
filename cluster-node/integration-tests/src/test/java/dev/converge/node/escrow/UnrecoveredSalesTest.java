package dev.converge.node.escrow;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.Suspensions;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.Operator;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.Requests.Response;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The sales of a node that returns with some writes that it cannot recover. */
@Tag("integration")
class UnrecoveredSalesTest {
  private final AtomicBoolean isBroken = new AtomicBoolean();
  private final EntityType<Line, Line, Line> diary =
      EntityType.of(
          "diary",
          Line.class,
          id -> {
            if (id.equals("fragile") && isBroken.get()) {
              throw new IllegalStateException("broken code");
            }
            return new Diary();
          });
  private final Deployment deployment =
      new Deployment(Deployment.BUILT_IN.offers(), node -> node.serve(diary));

  @TempDir Path folder;
  private ClockedCluster cluster;
  private Operator operator;

  public record Line(String text) {}

  /** Has no conflict keys, but the order of its events matters. */
  public static final class Diary extends ReplicatedEntity<Line, Line, Line> {
    @Override
    public Line emptyState() {
      return new Line("");
    }

    @Override
    public Effect<Line> onCommand(Line state, Line command) {
      return Effect.persist(command);
    }

    @Override
    public Line onEvent(Line state, Line event, EventContext context) {
      return new Line(state.text() + event.text());
    }
  }

  @BeforeEach
  void isolateANodeWithTenUnits() {
    cluster = new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT);
    operator = new Operator(cluster);
    cluster.restartEndedNodes();
    cluster.settings("converge.replicas.suspend-after = 2s");
    cluster.start(deployment, 0, 1, 2);
    Suspensions.awaitConsent(cluster);
    run(0, "escrow/tea", "'add','amount':30").expect(200);
    run(0, "note/order", "'patch','fields':{'by':'first'}").expect(200);
    await("the share").until(() -> state(2, "escrow/tea").at("/shares/node:node-3").asInt() == 10);
    run(2, "counter/confirmed?write=final", "'increment'").expect(200);
    cluster.settle();
    cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private Response run(int node, String entity, String command) {
    return cluster.write(node, entity, json("{'command':%s}".formatted(command)));
  }

  private JsonNode state(int node, String entity) {
    return cluster.read(node, entity).expect(200).body().path("state");
  }

  /** Sells four units with an order and six without, each time with a count and a diary line. */
  private void sellAtTheIsolatedNode(String diaryId) {
    String parts =
        """
        {'type':'note','id':'order','body':{'command':'patch','fields':{'by':'isolated'}}},
        {'type':'note','id':'receipt','body':{'command':'patch','fields':{'tea':4}}},
        {'type':'escrow','id':'tea','body':{'command':'take','amount':4}},
        {'type':'counter','id':'sales','body':{'command':'increment','by':4}},
        {'type':'diary','id':'%s','body':{'command':'line','text':'a'}}\
        """
            .formatted(diaryId);
    cluster.post(2, "/v1/batch", json("{'commands':[" + parts + "]}"), "").expect(200);
    run(2, "escrow/tea", "'take','amount':6").expect(200);
    run(2, "counter/sales", "'increment','by':6").expect(200);
    run(2, "diary/" + diaryId, "'line','text':'b'").expect(200);
    run(2, "note/receipt", "'patch','fields':{'paid':true}").expect(200);
    stopAndAwaitSuspension();
  }

  private void stopAndAwaitSuspension() {
    cluster.stop(2);
    cluster.forgetAcknowledgements();
    operator.awaitAlarm(0, "member-suspended");
  }

  private void assertSold(int units, int counted) {
    for (int node : cluster.running()) {
      operator.awaitCount(node, "sales", counted);
      operator.eventually(
          () -> assertThat(state(node, "escrow/tea").path("sold").asInt()).isEqualTo(units));
    }
  }

  @Test
  void salesReturnWithoutABatchFromBeyondTheHorizonAndSurviveGivingItUp() throws IOException {
    sellAtTheIsolatedNode("plain");
    cluster.post(0, "/v1/replicas/retire", json("{'replicas':['node-3']}"), "").expect(200);
    run(0, "note/order", "'patch','fields':{'by':'unseen'}").expect(200);
    for (int period = 0; period < 3; period++) {
      cluster.pass(Duration.ofDays(45));
    }
    cluster.launch(2, deployment);

    assertThat(operator.awaitAlarm(2, "unrecovered")).contains("offline horizon");
    assertSold(10, 6);
    assertThat(state(2, "diary/plain").path("text").asText()).isEqualTo("b");
    assertThat(state(2, "note/receipt").path("fields")).isEmpty();

    cluster.stop(2);
    Files.move(cluster.dataFolder(2).resolve("attic"), folder.resolve("given-up"));
    cluster.start(deployment, 2);
    operator.awaitNoAlarm(2);
    assertThat(run(2, "escrow/tea", "'take','amount':21").expect(422).body().path("code").asText())
        .isEqualTo("sold-out");
    assertSold(10, 6);
  }

  @Test
  void salesReturnAtOnceAndTheRestOfTheirBatchOnceItsCodeIsFixed() {
    sellAtTheIsolatedNode("fragile");
    isBroken.set(true);
    cluster.launch(2, deployment);

    assertThat(operator.awaitAlarm(2, "unrecovered")).contains("broken code");
    assertSold(10, 6);

    cluster.stop(2);
    isBroken.set(false);
    cluster.start(deployment, 2);
    operator.awaitNoAlarm(2);
    assertSold(10, 10);
    assertThat(state(2, "diary/fragile").path("text").asText()).isEqualTo("ab");
    assertThat(state(2, "note/receipt").path("fields")).isEqualTo(json("{'tea':4,'paid':true}"));
  }

  @Test
  void aNodeThatCannotRecoverASaleNeitherSpendsNorGivesAwayItsShare() throws SQLException {
    run(2, "escrow/tea", "'take','amount':7").expect(200);
    run(2, "escrow/tea", "'take','amount':2").expect(200);
    run(2, "escrow/tea", "'take','amount':1").expect(200);
    stopAndAwaitSuspension();
    String url = "jdbc:sqlite:" + cluster.dataFolder(2).resolve("journal.db");
    try (var journal = DriverManager.getConnection(url);
        var statement = journal.createStatement()) {
      statement.executeUpdate(
          "UPDATE event_log SET crc = 0 WHERE position = (SELECT position FROM event_log"
              + " WHERE persistence_id = 'escrow|tea' ORDER BY position DESC LIMIT 1 OFFSET 2)");
    }
    cluster.launch(2, deployment);

    assertThat(operator.awaitAlarm(2, "unrecovered")).contains("escrow/tea", "damaged");
    await("the return").until(() -> cluster.get(2, "/health/ready").status() == 200);
    assertThat(run(2, "escrow/tea", "'take','amount':1").expect(503).body().toString())
        .contains("unrecovered");
    run(0, "escrow/tea?timeout=2s", "'take','amount':21").expect(422);
  }
}
