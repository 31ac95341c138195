package dev.converge.node.timer;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.lifecycle.WebhookReceiver;
import dev.converge.node.lifecycle.WebhookReceiver.Delivery;
import dev.converge.node.testing.Alarms;
import dev.converge.node.testing.Requests;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Webhooks of real nodes, to receivers on loopback. */
@Tag("integration")
@Tag("blocked-common-pool")
class WebhooksTest {
  private static final JsonNode INCREMENT = json("{'command':'increment'}");
  private static final JsonNode REASON = json("{'reason':'a request'}");

  @TempDir Path folder;
  private final TestClock clock = TestClock.inThePast();
  private WebhookReceiver billing;
  private WebhookReceiver audit;

  @BeforeEach
  void listen() {
    billing = new WebhookReceiver(folder.resolve("billing.key"));
    audit = new WebhookReceiver(folder.resolve("audit.key"));
  }

  @AfterEach
  void close() {
    billing.close();
    audit.close();
  }

  private ClockedCluster cluster(int nodes) {
    return new ClockedCluster(folder, nodes, clock, () -> DatabaseConfig.DEFAULT);
  }

  private Deployment deployment(String more) {
    String settings =
        billing.settings("billing", "counter, note", "final")
            + audit.settings("audit", "counter", "stored")
            + more;
    return new Deployment(
        Alarms.DEPLOYMENT.offers(), node -> node.settings(ConfigFactory.parseString(settings)));
  }

  private static List<Integer> values(List<Delivery> deliveries) {
    return deliveries.stream().map(one -> one.envelope().at("/data/state/value").asInt()).toList();
  }

  private static JsonNode hooks(ClockedCluster cluster) {
    return cluster.get(0, "/v1/hooks?reaction=webhook-billing").expect(200).body();
  }

  private static void retry(ClockedCluster cluster) {
    cluster.post(0, "/v1/hooks/retry", json("{}"), "").expect(200);
  }

  @Test
  void aReceiverThatFailsForAnHourLosesNothingAndDelaysNoOtherWebhook() {
    try (ClockedCluster cluster = cluster(1)) {
      cluster.start(deployment(""), 0);
      billing.respondWith(307);
      // Enough for a snapshot, after which compaction would remove the events.
      cluster.writeAll(0, "counter/a", Collections.nCopies(250, INCREMENT));
      List<Integer> all = IntStream.rangeClosed(1, 250).boxed().toList();
      await("the other webhook")
          .untilAsserted(() -> assertThat(values(audit.accepted("a"))).isEqualTo(all));
      await("the failure").until(() -> hooks(cluster).path("total").asInt() == 1);
      assertThat(hooks(cluster).at("/failing/0/error").asText())
          .contains("webhook 'billing' at http://127.0.0.1:", "307", "redirects are not followed")
          .doesNotContain("private");
      assertThat(cluster.get(0, "/v1/types/counter").body().path("hooks").asInt()).isEqualTo(2);

      billing.respondWith(503);
      cluster.pass(Duration.ofDays(8));
      // The stop writes the snapshot, but only of released events.
      cluster.read(0, "counter/a");
      cluster.awaitRelease(0);
      cluster.stop(0);
      cluster.start(deployment(""), 0);
      cluster.pass(Duration.ofHours(1));
      assertThat(billing.accepted()).isEmpty();

      billing.respondWith(200);
      retry(cluster);
      await("the delivery")
          .untilAsserted(() -> assertThat(values(billing.accepted("a"))).isEqualTo(all));
      assertThat(billing.accepted("a")).extracting(Delivery::messageId).doesNotHaveDuplicates();
      cluster.awaitCompaction("counter/a");
    }
  }

  @Test
  void aStartWithoutAWebhookIsRefusedUntilItsCallsAreDeliveredOrSkipped() {
    try (ClockedCluster cluster = cluster(1)) {
      cluster.start(deployment(""), 0);
      billing.respondWith(503);
      cluster.write(0, "counter/a", INCREMENT).expect(200);
      await("the failure").until(() -> hooks(cluster).path("total").asInt() == 1);
      cluster.stop(0);
      for (Deployment changed :
          List.of(deployment("converge.webhooks.billing.when = stored"), Deployment.BUILT_IN)) {
        assertThatThrownBy(() -> cluster.start(changed, 0))
            .hasMessageContainingAll("'webhook-billing' of type 'counter'", "1 pending calls");
      }

      billing.respondWith(200);
      cluster.start(deployment(""), 0);
      retry(cluster);
      await("the delivery").until(() -> billing.accepted("a").size() == 1);
      billing.respondWith(503);
      cluster.write(0, "counter/b", INCREMENT).expect(200);
      await("the next failure")
          .until(() ->
              hooks(cluster).path("total").asInt() == 1
                  && hooks(cluster).at("/failing/0/id").asText().equals("b"));
      cluster.post(0, "/v1/hooks/counter/b/skip", json("{}"), "").expect(200);
      cluster.stop(0);
      cluster.start(Deployment.BUILT_IN, 0);
    }
  }

  @Test
  @Tag("any-partitions")
  void anErasureReplacesThePendingEventsAndSurvivesFailuresAndARestart() {
    try (ClockedCluster cluster = cluster(1)) {
      cluster.start(deployment(""), 0);
      billing.respondWith(500);
      cluster.write(0, "counter/failing", INCREMENT).expect(200);
      cluster.write(0, "counter/failing", INCREMENT).expect(200);
      await("the failure").until(() -> hooks(cluster).path("total").asInt() == 1);
      await("both events").until(() -> audit.accepted("failing").size() == 2);
      cluster.post(0, "/v1/entities/counter/failing/erase", REASON, "").expect(200);
      await("the erasure").until(() -> audit.accepted("failing").size() == 3);
      await("the failure of the erasure")
          .until(() -> hooks(cluster).at("/failing/0/dot/seq").asInt() == 3);
      cluster.stop(0);

      billing.respondWith(204);
      cluster.start(deployment(""), 0);
      await("no waiting events")
          .until(
              () -> !billing.accepted().isEmpty() && hooks(cluster).path("waiting").asInt() == 0);
      assertThat(billing.accepted("failing")).hasSize(1);
      Delivery erasure = billing.accepted("failing").get(0);
      assertThat(erasure.envelope()).isEqualTo(audit.accepted("failing").get(2).envelope());
      assertThat(erasure.text("type")).isEqualTo("dev.converge.erasure");
      assertThat(erasure.envelope().path("data")).isEqualTo(json("{'event':null,'state':null}"));
    }
  }

  @Test
  void aWebhookThatDoesNotWaitForFinalityGetsNoConditionalCommandThatLoses() throws Exception {
    String settings = audit.settings("audit", "note", "stored");
    try (ClockedCluster cluster = cluster(2)) {
      cluster.start(
          new Deployment(
              Alarms.DEPLOYMENT.offers(), it -> it.settings(ConfigFactory.parseString(settings))),
          0,
          1);
      String path = "/v1/entities/note/n?timeout=1s";
      for (int node = 0; node < 2; node++) {
        // A node's first linearizable command needs its peers' types.
        String patch = "{'command':'patch','fields':{'a':1}}";
        Requests.text(
            cluster.uri(node, ""), "POST", "/v1/entities/note/first", patch, "If-None-Match", "*");
      }
      cluster.node(0).faults().cut(Set.of(cluster.name(1)));
      for (int node = 0; node < 2; node++) {
        String patch = "{'command':'patch','fields':{'by':%s}}".formatted(node);
        assertThat(
                Requests.text(cluster.uri(node, ""), "POST", path, patch, "If-None-Match", "*")
                    .statusCode())
            .isEqualTo(503);
      }
      assertThat(audit.accepted("n")).isEmpty();
      cluster.node(0).faults().heal();
      cluster.get(1, "/v1/entities/note/n?read=linearizable").expect(200);
      cluster.write(1, "note/n?write=final", json("{'command':'delete'}")).expect(200);

      await("the winner and the deletion").until(() -> audit.accepted("n").size() >= 2);
      assertThat(audit.accepted("n")).hasSize(2);
    }
  }

  @Test
  void deliveryResumesAfterARetirementAndTheDeadNodesWritesFollowOnce() {
    Deployment deployment = deployment("converge.replicas.retire-after = 10s");
    try (ClockedCluster cluster = cluster(3)) {
      cluster.start(deployment, 0, 1, 2);
      for (int node = 0; node < 3; node++) {
        cluster.write(node, "counter/shared", INCREMENT).expect(200);
      }
      await("the first events").until(() -> billing.accepted("shared").size() == 3);
      cluster.node(2).faults().cut(Set.of(cluster.name(0), cluster.name(1)));
      cluster.write(2, "counter/stranded", INCREMENT).expect(200);
      cluster.stop(2);
      cluster.forgetAcknowledgements();

      cluster.write(0, "counter/shared", INCREMENT).expect(200);
      await("the webhook that needs only a majority")
          .until(() -> audit.accepted("shared").size() >= 4);
      await("the retirement").until(() -> distinct(billing.accepted("shared")).size() == 4);
      assertThat(billing.accepted("stranded")).isEmpty();

      cluster.rejoin(deployment, 2);
      await("the recovered write").until(() -> !billing.accepted("stranded").isEmpty());
      cluster.settle();
      for (int node : cluster.running()) {
        await("no waiting events")
            .until(() -> cluster.get(node, "/v1/hooks").body().path("waiting").asInt() == 0);
      }
      assertThat(values(billing.accepted("stranded"))).containsExactly(1);
      List<Delivery> ordered = distinct(billing.accepted("shared"));
      assertThat(values(ordered)).containsExactly(1, 2, 3, 4);
      assertThat(ordered).extracting(one -> one.text("id")).isEqualTo(idsInFeed(cluster, "shared"));
    }
  }

  @Test
  void theListNamesTheNodeThatFinalEventsWaitFor() {
    try (ClockedCluster cluster = cluster(2)) {
      cluster.start(deployment(""), 0, 1);
      cluster.stop(1);
      cluster.write(0, "counter/a", INCREMENT).expect(200);
      await("the cause")
          .until(() -> hooks(cluster).at("/heldBackBy/0").asText().equals(cluster.name(1)));
      assertThat(billing.requests()).isZero();
    }
  }

  /** Deduplicates and orders as the manual tells receivers to. */
  private static List<Delivery> distinct(List<Delivery> deliveries) {
    return deliveries.stream()
        .distinct()
        .sorted(Comparator.comparing(one -> one.text("hybridtime")))
        .toList();
  }

  private static List<String> idsInFeed(ClockedCluster cluster, String id) {
    JsonNode events = cluster.get(0, "/v1/feed?type=counter&from=start").body().path("events");
    return events
        .valueStream()
        .filter(event -> event.path("id").asText().equals(id))
        .map(it ->
            "counter/%s/%s:%s@%s"
                .formatted(
                    id,
                    it.at("/dot/replica").asText(),
                    it.at("/dot/seq"),
                    it.path("incarnation").asText()))
        .toList();
  }

  @Test
  void aTypeThatTheNodeDoesNotServeStopsItsStart() {
    try (ClockedCluster cluster = cluster(1)) {
      Deployment typo = deployment("converge.webhooks.billing.types = [countr]");
      assertThatThrownBy(() -> cluster.start(typo, 0))
          .hasMessageContaining("converge.webhooks.billing.types names 'countr'");
    }
  }

  @Test
  void eventsAfterTwoRestoresOfOneBackupHaveDifferentIds() throws Exception {
    try (ClockedCluster cluster = cluster(1)) {
      cluster.start(deployment(""), 0);
      Path backup = cluster.backUp(0);
      for (int restores = 1; restores <= 2; restores++) {
        int expected = restores;
        cluster.forgetAcknowledgements();
        cluster.restore(backup, deployment(""));
        cluster.write(0, "counter/a", INCREMENT).expect(200);
        await("the delivery").until(() -> billing.accepted("a").size() == expected);
      }
      String incarnation = cluster.get(0, "/v1/feed").body().at("/events/0/incarnation").asText();
      assertThat(billing.accepted("a").stream().map(it -> it.envelope().path("id").asText()))
          .doesNotHaveDuplicates()
          .last()
          .asString()
          .endsWith(":1@" + incarnation);
    }
  }

  @Test
  void aReceiverThatIsGoneGetsNoRequestUntilARetry() {
    try (ClockedCluster cluster = cluster(1)) {
      cluster.start(deployment(""), 0);
      billing.respondWith(410);
      cluster.write(0, "counter/a", INCREMENT).expect(200);
      await("the failure").until(() -> hooks(cluster).path("total").asInt() == 1);
      billing.respondWith(200);
      cluster.write(0, "counter/b", INCREMENT).expect(200);
      await("the next event")
          .until(() -> hooks(cluster).path("total").asInt() == 2 || !billing.accepted().isEmpty());
      assertThat(billing.accepted()).isEmpty();
      retry(cluster);
      await("the delivery").until(() -> billing.accepted().size() == 2);
    }
  }
}
