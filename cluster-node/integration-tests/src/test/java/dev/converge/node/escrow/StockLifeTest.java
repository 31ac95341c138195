package dev.converge.node.escrow;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Write;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeEscrow;
import dev.converge.edge.client.RefusedException;
import dev.converge.entity.internal.escrow.Bookkeeping.Receiver;
import dev.converge.entity.internal.escrow.HolderCommand;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.escrow.EscrowState;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.RunOptions;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Homes, returns, closures, write-offs, transfers and holds of escrows on three nodes. */
@Tag("integration")
@Tag("any-partitions")
class StockLifeTest {
  private static final String KEY = "Idempotency-Key";
  private static final String SHOP = "node:node-3";

  private static ClusterTestKit cluster;
  private static Shop shop;

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(3)
            // A node that one test has isolated would restart for its return during the next.
            .settings("converge.replicas.suspend-after = off")
            .settings("converge.documents.order {}")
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

  private static String code(Response response) {
    return response.expect(422).body().path("code").asText();
  }

  private static EscrowState run(int node, String id, EscrowCommand command) {
    RunOptions patient = RunOptions.DEFAULT.withLimit(Waits.LIMIT);
    return done(cluster.node(node).entities().get(Escrow.TYPE, id).run(command, patient)).state();
  }

  private static void setHome(String id, String home) {
    shop.send(1, id, "'setHome','home':'" + home + "'").expect(200);
    await("the home")
        .until(() -> new Receiver(home, 0).equals(shop.state(1, id).bookkeeping().receiver()));
    cluster.awaitConverged();
  }

  @Test
  void anIsolatedSiteSellsItsWholeShelfAndTheOthersNoneOfIt() {
    setHome("shelf", SHOP);
    shop.run(3, "shelf", "add", 30).expect(200);
    shop.run(1, "shelf", "take", 1).expect(200); // it asks the home
    cluster.awaitConverged();
    cluster.partition(3);
    for (int node : List.of(1, 2)) {
      assertThat(code(shop.run(node, "shelf", "take", 1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    }
    shop.run(3, "shelf", "take", 29).expect(200);
  }

  @Test
  void anIsolatedHomeSellsADeliveryThatTheJavaClientRepeatsAtAnotherNode() {
    setHome("delivered", SHOP);
    cluster.partition(3);
    for (int node : List.of(1, 3)) {
      try (ConvergeClient client = ConvergeClient.of(cluster.uri(node))) {
        Command add = Command.of("add").with("amount", 5);
        done(client.entities("escrow").run("delivered", add, Write.DEFAULT.key("delivery")));
      }
    }
    assertThat(code(shop.run(1, "delivered", "take", 1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    shop.run(3, "delivered", "take", 5).expect(200);
    heal();
    assertThat(shop.state(2, "delivered"))
        .extracting(EscrowState::added, EscrowState::shares)
        .containsExactly(5L, Map.of());
  }

  @Test
  void eachSideSellsTheFirstDeliveryAtANewHomeAlsoAfterARestartInIsolation() {
    for (int node : List.of(1, 3)) {
      // Waits until the node knows the versions of its peers, in the partitions of these ids.
      shop.send(node, "lot-1", "'setHome'").expect(200);
      shop.send(node, "lot-3", "'setHome'").expect(200);
    }
    cluster.partition(3);
    cluster.restart(3);
    for (int home : List.of(1, 3)) {
      String id = "lot-" + home;
      for (int node : List.of(1, 3)) {
        shop.send(node, id, "'add','amount':5,'home':'node:node-" + home + "'", KEY, id)
            .expect(200);
      }
      assertThat(code(shop.run(4 - home, id, "take", 1))).isEqualTo(Escrow.HELD_ELSEWHERE);
      shop.run(home, id, "take", 5).expect(200);
    }
    heal();
    for (String id : List.of("lot-1", "lot-3")) {
      assertThat(shop.state(2, id))
          .extracting(EscrowState::added, EscrowState::shares)
          .containsExactly(5L, Map.of());
    }
  }

  @Test
  void theUnitsFollowTheHomeAndAreDividedWithoutOne() {
    shop.stock("moved", 30);
    for (String home : List.of(SHOP, "node:node-2")) {
      setHome("moved", home);
      await("the units").until(() -> shop.state(1, "moved").shares(), Map.of(home, 30L)::equals);
    }
    Response misspelt = shop.send(1, "moved", "'setHome','home':'node-3'");
    assertThat(code(misspelt)).isEqualTo(Escrow.UNKNOWN_HOME);
    assertThat(misspelt.body().path("detail").asText())
        .contains("[node:node-1, node:node-2, node:node-3]");
    assertThat(shop.send(1, "moved", "'setHome'").expect(200).body().path("state").has("home"))
        .isFalse();
    await("the shares").until(() -> shop.state(1, "moved").shares().size() == 3);
  }

  @Test
  void concurrentReturnsCreateNoStock() {
    shop.stock("unnamed", 10);
    shop.stock("named", 10);
    shop.run(1, "unnamed", "take", 2).expect(200);
    shop.run(1, "named", "take", 7).expect(200);
    cluster.awaitConverged();
    cluster.partition(3);
    String named = "'return','amount':2,'sale':'order-1'";
    for (int node : List.of(1, 3)) {
      shop.run(node, "unnamed", "return", 2).expect(200);
      shop.send(node, "named", named, KEY, "refund-at-" + node).expect(200);
    }
    heal();
    assertThat(shop.state(2, "unnamed").sold()).isZero();
    assertThat(shop.state(2, "named").sold()).isEqualTo(5);
    assertThat(code(shop.send(2, "named", named))).isEqualTo(Escrow.ALREADY_RETURNED);
    shop.run(2, "unnamed", "take", 10).expect(200);
    assertThat(code(shop.run(3, "unnamed", "take", 1))).isEqualTo(Escrow.SOLD_OUT);
  }

  @Test
  void aRecallStopsEachHolderThatSeesItAndTheRestIsWrittenOff() {
    shop.stock("recalled", 30);
    cluster.partition(3);
    shop.send(1, "recalled", "'close'").expect(200);
    assertThat(code(shop.run(1, "recalled", "take", 1))).isEqualTo(Escrow.CLOSED);
    shop.run(1, "recalled", "writeOff", 20).expect(200);
    shop.run(3, "recalled", "take", 1).expect(200);
    heal();
    assertThat(code(shop.run(3, "recalled", "take", 1))).isEqualTo(Escrow.CLOSED);
    JsonNode state = shop.run(2, "recalled", "writeOff", 8).expect(200).body().path("state");
    assertThat(List.of("sold", "writtenOff", "available", "closed"))
        .map(it -> state.path(it).asText())
        .containsExactly("1", "28", "1", "true");
    shop.send(2, "recalled", "'reopen'").expect(200);
    shop.run(2, "recalled", "take", 1).expect(200);
  }

  @Test
  void aBatchTransfersUnitsOnceWithoutASale() {
    shop.run(1, "chain%2Fdepot", "add", 9).expect(200);
    String transfer =
        """
        {'commands': [
          {'type': 'escrow', 'id': 'chain/depot', 'body': {'command': 'transfer', 'amount': 8, 'to': 'chain/shop'}},
          {'type': 'escrow', 'id': 'chain/shop', 'body': {'command': 'add', 'amount': 8, 'home': 'node:node-3'}}]}\
        """;
    for (int node : List.of(2, 1)) {
      shop.post(node, "/v1/batch?timeout=60s", transfer, KEY, "van-1").expect(200);
      cluster.awaitConverged();
    }
    assertThat(shop.state(3, "chain/depot"))
        .extracting(EscrowState::sold, EscrowState::transferred, EscrowState::available)
        .containsExactly(0L, 8L, 1L);
    assertThat(shop.state(3, "chain/shop").shares()).isEqualTo(Map.of(SHOP, 8L));
  }

  @Test
  void aHoldGathersItsUnitsAndAnotherNodeSettlesIt() {
    shop.stock("held", 9);
    assertThat(run(1, "held", new HolderCommand.Hold("a", new EscrowCommand.Take(7))).sold())
        .isZero();
    run(2, "held", new HolderCommand.Hold("b", new EscrowCommand.Take(2)));
    assertThat(code(shop.run(3, "held", "take", 1))).isEqualTo(Escrow.HELD_ELSEWHERE);
    cluster.awaitConverged();
    assertThat(run(3, "held", new HolderCommand.Settle("a", true)).sold()).isEqualTo(7);
    run(3, "held", new HolderCommand.Settle("b", false));
    cluster.awaitConverged();
    shop.run(1, "held", "take", 2).expect(200);
  }

  @Test
  void aDeviceReturnsBySaleObeysAClosureAndWritesOffItsShare(@TempDir Path directory) {
    shop.send(1, "till", "'add','amount':9,'home':'node:node-1'").expect(200);
    try (EdgeClient till = shop.open(shop.enrolled("till-1", directory), 2)) {
      EdgeEscrow tea = till.escrow("till");
      assertThat(done(tea.acquire(6).verdict()).rule()).isNull();
      await("the share").until(() -> tea.share() == 6);
      tea.take(4);
      assertThat(done(tea.putBack(1, "order-1").verdict()).rule()).isNull();
      assertThat(done(tea.putBack(1, "order-1").verdict()).refusalCode())
          .isEqualTo(Escrow.ALREADY_RETURNED);
      await("the returned unit").until(() -> tea.share() == 3);

      shop.send(3, "till", "'close'").expect(200);
      await("the closure").until(tea::isClosed);
      assertThatThrownBy(() -> tea.take(1))
          .isInstanceOfSatisfying(
              RefusedException.class, it -> assertThat(it.refusalCode()).isEqualTo(Escrow.CLOSED));
      assertThatThrownBy(() -> tea.writeOff(4)).hasMessageContaining("this device holds 3 units");
      assertThat(done(tea.writeOff(3).verdict()).rule()).isNull();
    }
    assertThat(shop.state(2, "till"))
        .extracting(EscrowState::sold, EscrowState::writtenOff, EscrowState::shares)
        .containsExactly(3L, 3L, Map.of("node:node-1", 3L));
    assertThat(shop.get(2, "/v1/entities/escrow/till/history").body().findValuesAsText("by"))
        .contains("till-1");
  }

  @Test
  void theApiDescriptionHasTheCommandsWithTheirOptionalFields() {
    JsonNode commands = shop.get(1, "/v1/types/escrow").expect(200).body().path("commands");
    Map.of("add", "home", "setHome", "home", "return", "sale")
        .forEach((command, field) -> {
          assertThat(commands.path(command).path("properties").has(field)).as(command).isTrue();
          assertThat(commands.path(command).path("required"))
              .map(JsonNode::asText)
              .doesNotContain(field);
        });
    assertThat(commands.at("/transfer/required")).map(JsonNode::asText).contains("amount", "to");
    assertThat(shop.get(1, "/v1/openapi.json").expect(200).body().toString())
        .contains("\"writeOff\"", "\"setHome\"", "\"reopen\"", "\"writtenOff\"");
  }
}
