package dev.converge.node.device;

import static dev.converge.node.device.BrokerCluster.LIMIT;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeDocument;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.News;
import dev.converge.edge.client.core.Status;
import dev.converge.node.testing.Loopback;
import java.util.Base64;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;

/** What a device must be able to do over every transport. See {@link TransportAcceptanceTest}. */
abstract class TransportContract {
  /** Keeps the entities of one transport apart from those of the others. */
  private final String prefix = getClass().getSimpleName() + "-";

  abstract BrokerCluster cluster();

  /** Returns a device's configuration with the gateways and the transport under test. */
  abstract EdgeConfig routed(EdgeConfig device);

  /** Returns the transport's name in {@code GET /v1/devices}. */
  abstract String transport();

  private EdgeConfig device(String name) throws Exception {
    return routed(cluster().device(name));
  }

  private EdgeDocument note(EdgeClient device, String id) {
    return device.document("note", prefix + id);
  }

  private static void awaitSync(EdgeClient device) {
    await("a sync").untilAsserted(() -> assertThat(device.sync().get().error()).isNull());
  }

  private static void awaitFailure(EdgeClient device, String code, String why) {
    await("a failed sync")
        .untilAsserted(() -> {
          News.Synced result = device.sync().get();
          assertThat(result.error()).contains(why).doesNotContain("secret");
          assertThat(result.code()).isEqualTo(code);
        });
  }

  private static QueuedWrite verdict(Written write) {
    return assertThat(write.verdict()).succeedsWithin(LIMIT).actual();
  }

  private static void awaitAllSafe(EdgeClient device) {
    await("all writes are safe").untilAsserted(() -> assertThat(device.queue().unsent()).isEmpty());
  }

  @Test
  void writesCountOnceBecomeSafeAndReachAnotherDeviceUnasked() throws Exception {
    String id = prefix + "count";
    try (EdgeClient ann = EdgeClient.open(device("ann"));
        EdgeClient bob = EdgeClient.open(device("bob"))) {
      var followed = bob.entity("counter", id);
      awaitSync(bob);
      for (int i = 0; i < 5; i++) {
        verdict(ann.entity("counter", id).write(json("{'command':'increment'}")));
      }
      awaitAllSafe(ann);

      await("the change")
          .untilAsserted(() -> assertThat(followed.view().value()).hasToString("{\"value\":5}"));
      assertThat(cluster().ask(1, "GET", "/v1/entities/counter/" + id, "")).contains("\"value\":5");
      Written batch =
          ann.batch(b -> {
            note(b, "count").patch(Map.of("title", "tea"));
            b.entity("counter", id).write(json("{'command':'increment'}"));
          });
      assertThat(verdict(batch).rule()).isNull();
      await("the batch")
          .untilAsserted(() -> assertThat(followed.view().value()).hasToString("{\"value\":6}"));
      assertThat(
              cluster().ask(0, "GET", "/v1/devices/ann", "")
                  + cluster().ask(1, "GET", "/v1/devices/ann", ""))
          .contains("\"transport\":\"" + transport() + '"');
    }
  }

  @Test
  void aDeviceHearsThatItsWriteWasOverwritten() throws Exception {
    try (EdgeClient ann = EdgeClient.open(device("ann"));
        EdgeClient bob = EdgeClient.open(device("bob"))) {
      bob.pause();
      note(bob, "lost").set("title", "Bob's");
      note(ann, "lost").set("title", "Ann's");
      awaitAllSafe(ann);
      bob.resume();
      await("the notice")
          .untilAsserted(() ->
              assertThat(ann.queue().refused())
                  .extracting(QueuedWrite::refusalCode)
                  .containsExactly("overwritten"));
    }
  }

  @Test
  void aLargeWriteGoesUpAndComesDown() throws Exception {
    byte[] noise = new byte[100_000];
    new Random(1).nextBytes(noise);
    String photo = Base64.getEncoder().encodeToString(noise);
    try (EdgeClient ann = EdgeClient.open(device("ann"));
        EdgeClient bob = EdgeClient.open(device("bob"))) {
      EdgeDocument followed = note(bob, "large");
      note(ann, "large").patch(Map.of("photo", photo));

      await("the photo").until(() -> String.valueOf(followed.view().value()).contains(photo));
      awaitAllSafe(ann);
    }
  }

  @Test
  void aTokenIsRenewedWithoutReopeningTheClient() throws Exception {
    AtomicReference<Supplier<String>> token = new AtomicReference<>(() -> "expired-secret");
    try (EdgeClient ann =
        EdgeClient.open(device("ann").credential(() -> requireNonNull(token.get()).get()))) {
      note(ann, "renewed").patch(Map.of("a", 1));
      awaitFailure(ann, "unauthenticated", "unknown token");

      token.set(() -> {
        throw new IllegalStateException("the user has signed out");
      });
      awaitFailure(ann, "unauthenticated", "the user has signed out");

      token.set(() -> "secret\nX-Other: header");
      awaitFailure(ann, "unauthenticated", "control or non-ASCII character");

      token.set(() -> BrokerCluster.OPERATOR + "\n");
      awaitSync(ann);
      awaitAllSafe(ann);
    }
  }

  @Test
  void aDeniedSubscriptionStartsWhenTheSupplierHasAWiderToken() throws Exception {
    String wanted = prefix + "widened-";
    cluster().ask(0, "POST", "/v1/entities/note/" + wanted, "{'command':'patch','fields':{'a':1}}");
    AtomicReference<String> token = new AtomicReference<>(BrokerCluster.NORTH);
    try (EdgeClient ann = EdgeClient.open(device("ann").credential(token::get))) {
      ann.want("note", wanted);
      awaitSync(ann);
      assertThat(ann.status().setAside()).hasSize(1);

      token.set(BrokerCluster.OPERATOR);
      await("the note").until(() -> !ann.entities("note", wanted).isEmpty());
      assertThat(ann.status().setAside()).isEmpty();
    }
  }

  @Test
  void aWriteOutsideTheScopeAffectsNoOther() throws Exception {
    String enrolment = "{'device':'kim','types':['note:%snorth/']}".formatted(prefix);
    String token =
        json("%s", cluster().ask(0, "POST", "/v1/devices", enrolment)).path("token").asText();
    try (EdgeClient kim = OneGateway.offline(device("kim").credential(token))) {
      Written outside = note(kim, "south/x").patch(Map.of("a", 1));
      Written inside = note(kim, "north/x").patch(Map.of("a", 1));
      kim.resume();

      assertThat(verdict(inside).status()).isIn(Status.APPLIED, Status.SAFE);
      assertThat(verdict(outside).rule()).isEqualTo("not-allowed");
      awaitSync(kim);
    }
  }

  @Test
  void aReaderGetsStatesAndItsWritesAreRefused() throws Exception {
    String path = "/v1/entities/note/" + prefix + "price";
    cluster().ask(0, "POST", path, "{'command':'patch','fields':{'cents':250}}");
    try (EdgeClient ann = EdgeClient.open(device("ann").credential(BrokerCluster.READER))) {
      EdgeDocument price = note(ann, "price");
      await("the state").until(() -> String.valueOf(price.view().value()).contains("250"));

      assertThat(verdict(price.patch(Map.of("cents", 1))).rule()).isEqualTo("not-allowed");
      assertThat(cluster().ask(0, "GET", path, "")).contains("\"cents\":250");
    }
  }

  @Test
  void devicesInARoomSeeEachOther() throws Exception {
    AtomicInteger others = new AtomicInteger();
    try (EdgeClient ann = EdgeClient.open(device("ann"));
        EdgeClient bob = EdgeClient.open(device("bob"))) {
      note(ann, "room").join("here", peers -> others.set(peers.size()));
      note(bob, "room").join("here", peers -> {});

      await("the peer").until(() -> others.get() == 1);
    }
  }

  @Test
  void aGatewayThatIsDownIsSkipped() throws Exception {
    EdgeConfig config = device("ann");
    String working = config.gateways().get(0);
    String down = working.replaceFirst(":\\d+$", ":" + Loopback.port());
    try (EdgeClient ann = EdgeClient.open(config.gateway(down, down, working))) {
      note(ann, "failover").patch(Map.of("a", 1));
      awaitAllSafe(ann);
    }
  }
}
