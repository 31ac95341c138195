package dev.converge.node.device;

import static dev.converge.node.device.BrokerCluster.LIMIT;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.hivemq.client.mqtt.datatypes.MqttQos;
import com.hivemq.client.mqtt.mqtt5.Mqtt5BlockingClient;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.Status;
import dev.converge.edge.internal.mqtt.Broker;
import dev.converge.edge.internal.mqtt.BrokerClients;
import dev.converge.edge.internal.mqtt.BrokerTls;
import dev.converge.node.json.Json;
import java.io.File;
import java.nio.file.Path;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.condition.EnabledIf;
import org.junit.jupiter.api.io.TempDir;

/** Real devices, nodes and broker. */
@Tag("integration")
@EnabledIf(
    value = "dev.converge.node.cli.local.LocalBroker#isInstalled",
    disabledReason = "Mosquitto is not installed")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
@Tag("any-partitions")
class SyncOverMqttTest {
  @TempDir static Path folder;
  private static BrokerCluster cluster;

  @BeforeAll
  static void startTheNodesBeforeTheBroker() throws Exception {
    cluster = new BrokerCluster(folder);
    cluster.awaitMetric("connected", 0);
    cluster.startBroker();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static void assertTaken(Written write) {
    assertThat(write.verdict())
        .succeedsWithin(LIMIT)
        .extracting(QueuedWrite::status)
        .isIn(Status.APPLIED, Status.SAFE);
  }

  private static void assertSyncs(EdgeClient device) {
    await().atMost(LIMIT).untilAsserted(() -> assertThat(device.sync().get().error()).isNull());
  }

  private static void assertRefused(EdgeConfig config, String why) {
    try (EdgeClient device = EdgeClient.open(config)) {
      await()
          .atMost(LIMIT)
          .untilAsserted(
              () -> assertThat(device.sync().get().error()).contains(why).doesNotContain("secret"));
    }
  }

  @Test
  void messagesFarLargerThanTheBrokersPacketsGoUpAndArePushedDown() throws Exception {
    byte[] noise = new byte[150_000];
    new Random(1).nextBytes(noise);
    String text = Base64.getEncoder().encodeToString(noise);
    try (EdgeClient ann = EdgeClient.open(cluster.device("ann"));
        EdgeClient bob = EdgeClient.open(cluster.device("bob"))) {
      bob.pause();
      for (int i = 0; i < 100; i++) {
        bob.document("note", UUID.randomUUID().toString()); // for a hello in fragments
      }
      EdgeDocument followed = bob.document("note", "large");
      bob.resume();
      assertSyncs(bob);

      assertTaken(ann.document("note", "large").patch(Map.of("text", text)));

      await().atMost(LIMIT).until(() -> followed.view().value().toString().contains(text));
      // Both devices may be at the other node, which is asked only once the link to it is up.
      await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(cluster.ask(0, "GET", "/v1/devices/bob", ""))
                  .contains("\"transport\":\"mqtt\""));
    }
  }

  @Test
  void aDeviceThatGoesLeavesItsRoomAndNoLinkOrThread() throws Exception {
    AtomicInteger others = new AtomicInteger();
    try (EdgeClient ann = EdgeClient.open(cluster.device("ann"))) {
      ann.document("note", "room").join("here", peers -> others.set(peers.size()));
      try (EdgeClient bob = EdgeClient.open(cluster.device("bob"))) {
        bob.document("note", "room").join("here", peers -> {});
        await().atMost(LIMIT).until(() -> others.get() == 1);
      }
      await().atMost(LIMIT).until(() -> others.get() == 0);
    }
    cluster.awaitMetric("links", 0);
    await()
        .atMost(LIMIT)
        .untilAsserted(() ->
            assertThat(Thread.getAllStackTraces().keySet())
                .noneMatch(thread -> thread.getName().equals("converge-mqtt-" + cluster.port)));
  }

  @Test
  void writesOutlastABrokerThatIsKilledAndRemembersNothing() throws Exception {
    try (EdgeClient ann = EdgeClient.open(cluster.device("ann"))) {
      EdgeEntity counter = ann.entity("counter", "restart");
      JsonNode increment = Json.object().put("command", "increment");
      assertTaken(counter.write(increment));
      counter.write(increment);
      cluster.stopBroker();
      cluster.awaitMetric("connected", 0);
      Written offline = counter.write(increment);
      cluster.startBroker();

      assertTaken(offline);
      await()
          .atMost(LIMIT)
          .untilAsserted(() ->
              assertThat(cluster.ask(1, "GET", "/v1/entities/counter/restart", ""))
                  .contains("\"value\":3"));
    }
  }

  @Test
  void anEnrolledDeviceIsHeldToItsNameAndScopesAndStopsWhenRevoked() throws Exception {
    String enrolled =
        cluster.ask(
            0,
            "POST",
            "/v1/devices",
            "{'device':'van','types':['note:north/'],'writes':['note:north/van/']}");
    String token = Json.read(enrolled.getBytes(UTF_8)).path("token").asText();
    assertRefused(cluster.device("bob").credential(token), "the token is for the device 'van'");
    try (EdgeClient van = EdgeClient.open(cluster.device("van").credential(token))) {
      assertTaken(van.document("note", "north/van/1").patch(Map.of("a", 1)));
      assertThat(van.document("note", "north/other").patch(Map.of("a", 1)).verdict())
          .succeedsWithin(LIMIT)
          .extracting(QueuedWrite::status)
          .isEqualTo(Status.REFUSED);

      cluster.ask(0, "DELETE", "/v1/devices/van", "");

      await().atMost(LIMIT).until(() -> van.stopped().isPresent());
    }
  }

  @Test
  void eachRefusalSaysWhoRefusedAndWhy() throws Exception {
    assertRefused(cluster.device("ann").credential(""), "require a valid token");
    assertRefused(cluster.device("ann").credential("wrong"), "unknown token");
    assertRefused(cluster.device("ann").credential("long".repeat(500)), "too small for the topic");
    assertRefused(cluster.device("ann").gateway(cluster.url("nobody")), "NOT_AUTHORIZED");
    assertRefused(cluster.device("ann").gateway(cluster.url("bob")), "NOT_AUTHORIZED");
  }

  @Test
  void tlsChecksTheBrokersAuthorityAndNameAndShowsAClientCertificate() throws Exception {
    File authority = folder.resolve("ca.crt").toFile();
    assertRefused(
        cluster.device("ann").gateway("mqtts://127.0.0.1:" + (cluster.port + 1)),
        "certification path");
    assertRefused(
        cluster.device("ann").gateway("mqtts://localhost:" + (cluster.port + 1)).trust(authority),
        "matching localhost");

    cluster.run(
        "openssl pkcs12 -export -in client.crt -inkey client.key -out client.p12 -passout pass:secret");
    String url =
        "mqtts://ann:secret@127.0.0.1:"
            + (cluster.port + 2)
            + "?key-store-password=secret&key-store="
            + folder.resolve("client.p12");
    try (EdgeClient ann = EdgeClient.open(cluster.device("ann").gateway(url).trust(authority))) {
      assertSyncs(ann);
    }
  }

  @Test
  void junkOnTheTopicsIsCountedAndDisturbsNobody() throws Exception {
    Mqtt5BlockingClient other =
        BrokerClients.builder(
                Broker.parse(cluster.url(BrokerCluster.GATEWAY)), new BrokerTls(null, null))
            .buildBlocking();
    other.connect();
    try (EdgeClient ann = EdgeClient.open(cluster.device("ann"))) {
      EdgeDocument note = ann.document("note", "junk");
      assertSyncs(ann);
      for (String topic : List.of("ann/up", "/up", "ann/down", "_gone")) {
        other
            .publishWith()
            .topic("converge/" + topic)
            .qos(MqttQos.AT_LEAST_ONCE)
            .payload(new byte[] {-1, 0})
            .send();
      }
      cluster.awaitMetric("dropped_total{reason=\"malformed\"}", 2);
      assertTaken(note.patch(Map.of("a", 1)));
    } finally {
      other.disconnect();
    }
  }

  @Test
  @Order(Integer.MAX_VALUE - 1) // another test counts malformed packets from 0
  void anAccountThatJoinsTheDefaultGroupDivertsNoPackets() throws Exception {
    Mqtt5BlockingClient kim =
        BrokerClients.builder(Broker.parse(cluster.url("kim")), new BrokerTls(null, null))
            .buildBlocking();
    Mqtt5BlockingClient ann =
        BrokerClients.builder(Broker.parse(cluster.url("ann")), new BrokerTls(null, null))
            .buildBlocking();
    kim.connect();
    ann.connect();
    try {
      kim.subscribeWith().topicFilter("$share/converge/converge/+/up").send();
      String malformed = "dropped_total{reason=\"malformed\"}";
      double before = cluster.metric(0, malformed) + cluster.metric(1, malformed);
      for (int i = 0; i < 9; i++) {
        ann.publishWith()
            .topic("converge/ann/up")
            .qos(MqttQos.AT_LEAST_ONCE)
            .payload(new byte[] {-1, 0})
            .send();
      }
      cluster.awaitMetric(malformed, before + 9);
    } finally {
      kim.disconnect();
      ann.disconnect();
    }
  }

  @Test
  @Order(Integer.MAX_VALUE) // the nodes stay down
  void aDeviceMovesToAnotherGatewayAndIsToldWhenNoneIsLeft() throws Exception {
    try (EdgeClient ann = EdgeClient.open(cluster.device("ann"))) {
      EdgeDocument note = ann.document("note", "failover");
      assertTaken(note.patch(Map.of("a", 1)));
      cluster.awaitMetric("links", 1);
      int gateway = cluster.metric(0, "links") == 1 ? 0 : 1;

      cluster.stopNode(gateway);

      await().atMost(LIMIT).until(() -> cluster.metric(1 - gateway, "links") == 1);
      assertTaken(note.patch(Map.of("a", 2)));
      cluster.stopNode(1 - gateway);
    }
    assertRefused(cluster.device("bob"), "no gateway is subscribed");
  }
}
