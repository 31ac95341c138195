package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Requests.send;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Requests.Response;
import java.net.http.HttpRequest;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Writes to documents that expire, on one node with a simulated clock. */
@Tag("integration")
class ExpiringDocumentsTest {
  private static final TestClock CLOCK = TestClock.inThePast();

  @TempDir private static Path folder;
  private static ClockedCluster cluster;

  @BeforeAll
  static void start() {
    cluster = new ClockedCluster(folder, 1, CLOCK, Lifecycle.SQLITE);
    cluster.start(Deployment.BUILT_IN, 0);
    patch("unreadable", "'until':'2099-12-31'").expect(200);
    cluster.stop(0);
    cluster.settings("converge.lifetimes.note { expire-after = 1h, expire-at = until }");
    cluster.start(Deployment.BUILT_IN, 0);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static Response patch(String id, String fields) {
    return cluster.write(0, "note/" + id, json("{'command':'patch','fields':{" + fields + "}}"));
  }

  private static JsonNode state(String id) {
    return cluster.read(0, "note/" + id).expect(200).body().path("state");
  }

  private static void awaitExpiry(String id) {
    await("the expiry of " + id).until(() -> state(id).path("deleted").asBoolean());
  }

  private static void expire(String id) {
    patch(id, "'user':'ada','role':'admin'").expect(200);
    CLOCK.advance(Duration.ofHours(2));
    awaitExpiry(id);
  }

  private static String code(Response refusal) {
    return refusal.expect(422).body().path("code").asText();
  }

  @Test
  void aPatchOfAnExpiredDocumentIsRefusedAndLeavesItRestorable() {
    expire("login");
    Response refusal = patch("login", "'seenOn':'today'");
    assertThat(code(refusal)).isEqualTo("expired");
    assertThat(refusal.body().path("detail").asText()).contains("restore", "replace");
    JsonNode edit = json("{'command':'edit','edits':[{'op':'increment','path':'n','value':1}]}");
    assertThat(code(cluster.write(0, "note/login", edit))).isEqualTo("expired");

    cluster.write(0, "note/login", json("{'command':'restore'}")).expect(200);
    assertThat(state("login").path("fields")).isEqualTo(json("{'user':'ada','role':'admin'}"));
  }

  @Test
  void anExpiredDocumentIsAbsentForPreconditions() {
    expire("key");
    replaceIf("If-Match").expect(412);
    replaceIf("If-None-Match").expect(200);
    replaceIf("If-None-Match").expect(412);
    assertThat(state("key").path("fields")).isEqualTo(json("{'by':'bob'}"));

    expire("part");
    JsonNode batch =
        json(
            "{'commands':[{'type':'note','id':'part','ifNoneMatch':'*','body':{'command':'replace','fields':{}}}]}");
    cluster.post(0, "/v1/batch?write=local", batch, "").expect(200);
  }

  private static Response replaceIf(String header) {
    String command = json("{'command':'replace','fields':{'by':'bob'}}").toString();
    return send(
        HttpRequest.newBuilder(cluster.uri(0, "/v1/entities/note/key"))
            .header("Content-Type", "application/json")
            .header(header, "*")
            .POST(HttpRequest.BodyPublishers.ofString(command)));
  }

  @Test
  void anUnreadableTimeIsRefusedOverHttpAndInBatches() {
    JsonNode bad = json("{'command':'replace','fields':{'until':'2099-12-31'}}");
    Response refusal = cluster.write(0, "note/bad", bad);
    assertThat(code(refusal)).isEqualTo("invalid-time");
    assertThat(refusal.body().path("detail").asText()).contains("'until'", "2027-05-01T09:00:00Z");
    assertThat(code(cluster.writeTogether(0, Map.of("note/bad", bad)))).isEqualTo("invalid-time");
    assertThat(state("bad").path("fields")).isEmpty();
  }

  @Test
  void anUnreadableTimeFromADeviceIsRefused() {
    try (EdgeClient device = cluster.device("phone", 0)) {
      device.entity("note", "device").write(json("{'command':'patch','fields':{'until':'soon'}}"));
      await("the refusal")
          .untilAsserted(() -> {
            device.sync().join();
            cluster.passBatchDeadline();
            assertThat(device.queue().all())
                .singleElement()
                .satisfies(write -> assertThat(write.refusalCode()).isEqualTo("invalid-time"));
          });
    }
    assertThat(state("device").path("fields")).isEmpty();
  }

  @Test
  void theImporterNamesTheOptionForATimeWithoutAnOffset() throws Exception {
    Path file = Files.writeString(folder.resolve("notes.csv"), "id;until\nrow;31.01.2020 18:00\n");
    Path rejects = folder.resolve("rejects.csv");
    String url = cluster.uri(0, "").toString();
    String[] arguments = {
      "import", "note", "" + file, "--date", "until", "--url", url, "--rejects", "" + rejects
    };
    assertThat(Main.run(Main.class, RestartingNode::start, arguments)).isNotZero();
    assertThat(rejects).content().contains("--time-zone");

    Transfer.converge(
        "import", "note", "" + file, "--date", "until", "--url", url, "--time-zone", "Asia/Tokyo");
    CLOCK.advance(Duration.ofMinutes(2));
    awaitExpiry("row");
  }

  @Test
  void aStoredTimeThatCannotBeReadKeepsTheDocumentAndRaisesAnAlarm() {
    expire("sentinel");
    assertThat(state("unreadable").path("deleted").asBoolean()).isFalse();
    Operator operator = new Operator(cluster);
    assertThat(operator.awaitAlarm(0, "timer")).contains("note/unreadable", "'until'");
    cluster.stop(0);
    cluster.start(Deployment.BUILT_IN, 0);
    assertThat(operator.awaitAlarm(0, "timer")).contains("note/unreadable", "'until'");

    patch("unreadable", "'other':1").expect(200);
    patch("unreadable", "'until':null").expect(200);
    operator.awaitNoAlarm(0);
  }

  @Test
  void furtherWritesDoNotPostponeAnOverdueDocument() {
    String past = "'until':'" + Instant.ofEpochMilli(CLOCK.wallMillis()).minusSeconds(5) + "'";
    for (int round = 0; round < 2; round++) {
      if (round == 0) {
        patch("offer", past).expect(200);
      } else {
        cluster.write(0, "note/offer", json("{'command':'restore'}")).expect(200);
      }
      for (String fields : List.of("'views':1", past + ",'views':2")) {
        CLOCK.advance(Duration.ofSeconds(10));
        patch("offer", fields).expect(200);
      }
      Instant soon = Instant.ofEpochMilli(CLOCK.wallMillis()).plusSeconds(2);
      patch("witness" + round, "'until':'" + soon + "'").expect(200);
      awaitExpiry("witness" + round);
      assertThat(state("offer").path("deleted").asBoolean()).as("within its minute").isFalse();

      CLOCK.advance(Duration.ofSeconds(40));
      await("the expiry during writes").until(() -> patch("offer", "'views':3").status() == 422);
    }
  }
}
