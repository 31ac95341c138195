package dev.converge.node.escrow;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEscrow;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.edge.client.RefusedException;
import dev.converge.edge.client.core.Status;
import dev.converge.engine.event.OriginId;
import dev.converge.entity.internal.escrow.HolderCommand;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.escrow.EscrowEvent;
import dev.converge.node.entity.EscrowType;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** The built-in type {@code escrow} on three nodes with the default settings. */
@Tag("integration")
@Tag("any-partitions")
class EscrowTest {
  private static ClusterTestKit cluster;
  private static Shop shop;

  @TempDir Path directory;

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(3)
            // A node that one test has isolated would restart for its return during the next.
            .settings("converge.replicas.suspend-after = off")
            .settings("converge.documents.order.schema { type = object, required = [item] }")
            .start();
    shop = new Shop(cluster);
  }

  @AfterEach
  void heal() {
    cluster.heal();
    shop.awaitLinks();
    cluster.awaitConverged();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static String refusal(Response response) {
    return response.expect(422).body().path("detail").asText();
  }

  private static List<String> oversold(int node) {
    return shop.get(node, "/v1/status")
        .body()
        .path("alarms")
        .valueStream()
        .filter(it -> it.path("kind").asText().equals("oversold"))
        .map(it -> it.path("id").asText() + " " + it.path("detail").asText().split(":", -1)[0])
        .toList();
  }

  @Test
  void anyNodeSellsAllStockRightAfterAnotherHasAddedIt() {
    cluster.delay(Duration.ofMillis(40));
    shop.run(1, "fresh", "add", 30, "Idempotency-Key", "delivery").expect(200);
    JsonNode state = shop.run(3, "fresh", "take", 30).expect(200).body().path("state");
    assertThat(state.toString())
        .isEqualTo(
            """
            {"added":30,"sold":30,"writtenOff":0,"transferred":0,"available":0,"oversold":0,\
            "closed":false,"shares":{}}\
            """);
    assertThat(refusal(shop.run(2, "fresh", "take", 1))).startsWith("sold-out: 0 units are left");
    shop.run(2, "fresh", "return", 4, "Idempotency-Key", "refund").expect(200);
    shop.run(1, "fresh", "take", 4).expect(200);
    assertThat(refusal(shop.run(1, "fresh", "return", 31))).contains("knows of 30 that are sold");
  }

  @Test
  void anIsolatedNodeSellsItsShareAndNoMore() {
    shop.stock("isolated", 30);
    cluster.partition(3);
    shop.run(3, "isolated", "take", 10).expect(200);
    assertThat(refusal(shop.run(3, "isolated", "take", 1))).startsWith("held-elsewhere: 20 units");
    assertThat(refusal(shop.run(3, "isolated", "take", 21))).startsWith("sold-out: ");
    shop.run(2, "isolated", "take", 20).expect(200);
    assertThat(refusal(shop.run(1, "isolated", "take", 1))).startsWith("held-elsewhere: ");
    shop.run(3, "isolated", "add", 2).expect(200);
    shop.run(3, "isolated", "take", 2).expect(200);
    heal();
    assertThat(shop.state(1, "isolated").available()).isZero();
  }

  @Test
  void aSaleWaitsForAPeerThatIsReconnecting() {
    shop.stock("reconnecting", 30);
    cluster.delay(Duration.ofMillis(200));
    try {
      cluster.partition(1);
      shop.run(1, "reconnecting", "take", 1).expect(200); // its row breaks the connections
      cluster.heal();
      await("the handshakes to begin, or to have ended")
          .until(() ->
              !shop.get(1, "/v1/status").body().findValuesAsText("up").contains("true")
                  || shop.state(3, "reconnecting").sold() == 1);
      shop.run(1, "reconnecting", "take", 29).expect(200);
    } finally {
      cluster.delay(Duration.ZERO);
    }
  }

  @Test
  void aDeliveryThatIsRepeatedAtAnotherNodeIsSoldOnce() {
    cluster.partition(3);
    for (int node : List.of(1, 3)) {
      shop.run(node, "twice", "add", 5, "Idempotency-Key", "delivery").expect(200);
      assertThat(refusal(shop.run(node, "twice", "take", 5))).startsWith("held-elsewhere: ");
    }
    heal();
    shop.run(3, "twice", "take", 5).expect(200);
    assertThat(refusal(shop.run(1, "twice", "take", 1))).startsWith("sold-out: ");
  }

  @Test
  void aSaleThatTwoNodesAcceptCountsOnceAndItsOtherUnitsCanBeSold() {
    shop.stock("retried", 30);
    cluster.partition(3);
    shop.run(1, "retried", "take", 7, "Idempotency-Key", "order").expect(200);
    shop.run(3, "retried", "take", 7, "Idempotency-Key", "order").expect(200);
    heal();
    assertThat(shop.state(2, "retried").sold()).isEqualTo(7);
    shop.run(2, "retried", "take", 23).expect(200);
  }

  @Test
  void sharesFollowDemandAndReachANodeThatWasAway() {
    cluster.partition(3);
    shop.run(1, "demand", "add", 9_000).expect(200);
    heal();
    await("a share for node 3").until(() -> shop.state(3, "demand").share("node:node-3") > 1_000);
    for (int sale = 0; sale < 20; sale++) {
      shop.run(3, "demand", "take", 50).expect(200);
    }
    await("half the target")
        .until(() -> shop.state(3, "demand").share("node:node-3") > 8_000 * 7 / 9 / 2);
    assertThat(shop.state(3, "demand").share("node:node-2")).isGreaterThan(800);
  }

  @ParameterizedTest
  @ValueSource(ints = {1, 7, 40})
  void buyersAtAllNodesGetExactlyWhatThereIs(int amount) {
    String id = "rush-" + amount;
    shop.stock(id, 100);
    cluster.delay(Duration.ofMillis(30));
    AtomicLong sold = new AtomicLong();
    Waits.inParallel(
        9,
        buyer -> {
          Response response = shop.run(1 + buyer % 3, id, "take", amount);
          while (response.status() == 200) {
            sold.addAndGet(amount);
            response = shop.run(1 + buyer % 3, id, "take", amount);
          }
          assertThat(refusal(response)).startsWith("sold-out: ");
        });
    assertThat(sold).hasValue(100L - 100 % amount);
  }

  @Test
  void aBatchGathersAllItsItemsOrStoresNothing() {
    shop.run(1, "shop%2Ftea", "add", 9).expect(200);
    shop.run(3, "shop%2Fjam", "add", 9).expect(200);
    String order =
        """
        {'commands': [
          {'type': 'order', 'id': 'shop/%s', 'body': {'command': 'patch', 'fields': {'item': 'tea'}}},
          {'type': 'escrow', 'id': 'shop/tea', 'body': {'command': 'take', 'amount': 8}},
          {'type': 'escrow', 'id': 'shop/jam', 'body': {'command': 'take', 'amount': 1}}]}\
        """;
    String path = "/v1/batch?timeout=60s";
    for (int node : List.of(2, 1)) {
      shop.post(node, path, order.replace("%s", "1"), "Idempotency-Key", "order-1").expect(200);
    }
    Response second = shop.post(3, path, order.replace("%s", "2"));
    assertThat(refusal(second)).contains("sold-out: ");
    assertThat(second.body().path("part").asInt()).isEqualTo(1);
    cluster.awaitConverged();
    assertThat(shop.state(1, "shop/jam").sold()).isEqualTo(1);
    assertThat(shop.get(3, "/v1/entities/order/shop%2F2").body().path("version")).isEmpty();
  }

  @Test
  void aCallerCannotNameAHolder() {
    shop.stock("named", 9);
    String path = "/v1/entities/escrow/named";
    shop.post(1, path, "{'command':'take','amount':1,'holder':'node:node-2'}").expect(400);
    shop.post(1, path, "{'command':'reclaim','holder':'node:node-2'}").expect(400);
    shop.run(1, "named", "take", 1, "Idempotency-Key", "~gate.r.1").expect(400);
    shop.run(1, "named", "take", 0).expect(400);
    shop.run(1, "named", "add", Escrow.MAX_AMOUNT + 1).expect(400);
    assertThat(refusal(shop.run(1, "named", "acquire", 1))).contains("only an enrolled device");
    assertThat(refusal(shop.post(1, "/v1/shares/reclaim", "{'holder':'node:node-2'}")))
        .contains("retire that node");
    shop.post(1, "/v1/shares/reclaim", "{'holder':'node-2'}").expect(400);
    var forged =
        new HolderCommand.AtNode(
            "node:node-2",
            "node-2",
            null,
            false,
            0,
            new HolderCommand.Members(Set.of(), null),
            new EscrowCommand.Take(1));
    assertThatThrownBy(() -> done(cluster.node(1).entities().get(Escrow.TYPE, "named").run(forged)))
        .hasMessageContaining("only an enrolled device");

    // A numbered request of an application is no device's, whose sales would not be checked.
    RunOptions numbered = RunOptions.DEFAULT.withRequest(new OriginId("~ada.1")).by("ada");
    assertThatThrownBy(() ->
            done(
                cluster
                    .node(1)
                    .entities()
                    .get(Escrow.TYPE, "named")
                    .run(new EscrowCommand.Take(10), numbered)))
        .hasMessageContaining(Escrow.SOLD_OUT);

    EdgeConfig stranger = EdgeConfig.in(directory.toFile()).type(new EscrowType());
    try (EdgeClient phone = shop.open(stranger, 1)) {
      assertThat(done(phone.escrow("named").acquire(1).verdict()).why()).contains("enroll");
    }
    assertThat(shop.state(1, "named").available()).isEqualTo(9);
  }

  @Test
  void aSaleThatWaitsForUnitsHoldsBackTheLaterCommandsOfItsBulkRequest() {
    shop.stock("bulk", 9);
    cluster.delay(Duration.ofMillis(40));
    String commands =
        """
        {'commands':[{'id':'bulk','body':{'command':'take','amount':5}},
          {'id':'bulk','body':{'command':'return','amount':5}},
          {'id':'bulk','body':{'command':'take','amount':9}},
          {'id':'bulk','body':{'command':'take','amount':1}}]}\
        """;
    JsonNode results = shop.post(2, "/v1/entities/escrow", commands).body().path("results");
    assertThat(results)
        .map(it -> it.has("state") ? it.at("/state/sold").asText() : it.path("code").asText())
        .containsExactly("5", "0", "9", "sold-out");
  }

  @Test
  void theSalesOfABulkRequestKeepTheirOrderWhenTheShareRunsOut() {
    shop.stock("row", 90);
    cluster.delay(Duration.ofMillis(40));
    String take = "{'id':'row','body':{'command':'take','amount':%s}}";
    List<Integer> amounts = new ArrayList<>(Collections.nCopies(20, 1));
    amounts.addAll(List.of(68, 1, 2, 1, 1));
    String commands =
        amounts.stream()
            .map(take::formatted)
            .collect(Collectors.joining(",", "{'commands':[", "]}"));
    JsonNode results = shop.post(2, "/v1/entities/escrow", commands).body().path("results");
    assertThat(results)
        .map(it -> it.has("state") ? it.at("/state/sold").asText() : it.path("code").asText())
        .startsWith("1", "2", "3")
        .endsWith("19", "20", "88", "89", "sold-out", "90", "sold-out");
  }

  @Test
  void aRetryThatWaitsForItsFirstAttemptHoldsBackTheLaterCommands() {
    cluster.delay(Duration.ofMillis(40));
    String commands =
        """
        {'commands':[
          {'id':'retry','key':'carried:node-1:1:0:1:%s.0','body':{'command':'add','item':'tea'}},
          {'id':'retry','body':{'command':'checkout'}}]}\
        """
            .formatted(System.currentTimeMillis());
    JsonNode results = shop.post(2, "/v1/entities/cart", commands).body().path("results");
    assertThat(results.at("/1/state").toString())
        .isEqualTo("{\"items\":{\"tea\":1},\"checkedOut\":true}");
  }

  private static void acquire(EdgeEscrow escrow, long amount) {
    long before = escrow.share();
    assertThat(done(escrow.acquire(amount).verdict()).rule()).isNull();
    await("the share").until(() -> escrow.share() == before + amount);
  }

  @Test
  void aDeviceSellsItsShareOfflineAndGivesTheRestBack() {
    shop.stock("gate", 30);
    EdgeConfig config = shop.enrolled("gate-1", directory);
    try (EdgeClient gate = shop.open(config, 2)) {
      EdgeEscrow tickets = gate.escrow("gate");
      assertThat(done(tickets.acquire(31).verdict()).why()).startsWith("sold-out: ");
      acquire(tickets, 25);
      gate.pause();
      tickets.take(20);
      tickets.putBack(1);
      tickets.acquire(1);
      assertThatThrownBy(() -> tickets.take(6))
          .isInstanceOf(RefusedException.class)
          .hasMessageContaining("held-elsewhere: this device holds 5 units");
    }
    assertThat(refusal(shop.run(1, "gate", "take", 6))).startsWith("held-elsewhere: ");
    shop.run(1, "gate", "take", 4).expect(200);
    try (EdgeClient gate = shop.open(config, 3)) {
      EdgeEscrow tickets = gate.escrow("gate");
      await("the returned and acquired units").until(() -> tickets.share() == 7);
      done(tickets.release(7).verdict());
      assertThat(tickets.share()).isZero();
    }
    shop.run(1, "gate", "take", 7).expect(200);
    assertThat(shop.state(1, "gate").available()).isZero();
  }

  @Test
  void aDeviceGetsTheCodeOfARefusalAndKeepsItOverARestart() {
    shop.stock("coded", 9);
    EdgeConfig config = shop.enrolled("till-2", directory);
    try (EdgeClient till = shop.open(config, 1)) {
      assertThatThrownBy(() -> till.escrow("coded").take(1))
          .isInstanceOfSatisfying(
              RefusedException.class,
              it ->
                  assertThat(List.of(it.code(), it.refusalCode()))
                      .containsExactly("command", "held-elsewhere"));
      assertThat(done(till.escrow("coded").acquire(10).verdict()).refusalCode())
          .isEqualTo("sold-out");
      var inBatch =
          till.batch(batch -> {
            batch.document("order", "coded").patch(Map.of("item", "tea"));
            batch.escrow("coded").putBack(1);
          });
      assertThat(done(inBatch.verdict()).refusalCode()).isEqualTo("not-sold");
    }
    try (EdgeClient till = shop.open(config, 1)) {
      assertThat(till.queue().refused())
          .map(it -> it.rule() + " " + it.refusalCode())
          .containsExactly("command sold-out", "batch null", "command not-sold");
    }
  }

  @Test
  void theUnitsOfARefusedBatchStaySoldUntilTheApplicationDropsIt() {
    shop.run(1, "till%2Fcake", "add", 3).expect(200);
    try (EdgeClient till = shop.open(shop.enrolled("till-1", directory), 1)) {
      EdgeEscrow cake = till.escrow("till/cake");
      acquire(cake, 3);
      QueuedWrite refused =
          done(
              till.batch(
                      batch -> {
                        batch.document("order", "till/1").patch(Map.of("lacks", "item"));
                        batch.escrow("till/cake").take(3);
                      })
                  .verdict());
      assertThat(refused.status()).isEqualTo(Status.REFUSED);
      done(till.sync());
      assertThat(cake.view().pending()).isZero();
      assertThatThrownBy(() -> cake.take(1)).hasMessageContaining("this device holds 0 units");
      till.queue().drop(refused.number());
      assertThat(done(cake.take(3).verdict()).rule()).isNull();
    }
  }

  @Test
  void salesFromAReclaimedShareAreRecordedAndRaiseTheAlarmUntilStockArrives() {
    shop.stock("lost", 12);
    try (EdgeClient gate = shop.open(shop.enrolled("lost-gate", directory), 1)) {
      acquire(gate.escrow("lost"), 10);
      gate.pause();
      gate.escrow("lost").take(8);
      cluster.awaitConverged();
      Response reclaimed = shop.post(2, "/v1/shares/reclaim", "{'holder':'device:lost-gate'}");
      assertThat(reclaimed.expect(200).body().toString())
          .isEqualTo("{\"reclaimed\":{\"lost\":10},\"failed\":{},\"next\":null}");
      shop.run(3, "lost", "take", 9).expect(200);
      gate.resume();
      assertThat(done(gate.sync()).error()).isNull();
    }
    await("the alarm").until(() -> oversold(2).equals(List.of("lost oversold by 5")));
    assertThat(shop.state(2, "lost").sold()).isEqualTo(17);
    cluster.restart(2);
    await("the alarm after a restart").until(() -> oversold(2).size() == 1);
    assertThat(refusal(shop.run(2, "lost", "take", 1))).startsWith("sold-out: ");

    shop.run(1, "lost", "add", 7).expect(200);
    await("the end of the alarm").until(() -> oversold(2).isEmpty());
    shop.run(2, "lost", "take", 2).expect(200);
    assertThat(refusal(shop.run(3, "lost", "take", 1))).startsWith("sold-out: ");
  }

  @Test
  void aNodeWithoutTheBuiltInTypeGetsNoShare() {
    var custom = EntityType.of("escrow", EscrowEvent.class, Escrow.TYPE.factory());
    try (ClusterTestKit mixed =
        ClusterTestKit.builder(3).configure(3, node -> node.host(custom)).start()) {
      Shop other = new Shop(mixed);
      other.run(1, "tea", "add", 30).expect(200);
      await("the shares")
          .until(
              () -> other.state(2, "tea").shares(),
              Map.of("node:node-1", 15L, "node:node-2", 15L)::equals);
      other.run(2, "tea", "take", 30).expect(200);
    }
  }

  @Test
  void aUsersTypeOfThatNameKeepsWorking() {
    try (ClusterTestKit own =
        ClusterTestKit.builder(1).settings("converge.documents.escrow {}").start()) {
      Shop other = new Shop(own);
      other.post(1, "/v1/entities/escrow/a", "{'command':'patch','fields':{'a':1}}").expect(200);
      other.post(1, "/v1/shares/reclaim", "{'holder':'device:a'}").expect(409);
      try (EdgeClient phone =
          other.open(EdgeConfig.in(directory.toFile()).documents("escrow"), 1)) {
        assertThat(done(phone.document("escrow", "b").set("a", 1).verdict()).rule()).isNull();
      }
    }
  }
}
