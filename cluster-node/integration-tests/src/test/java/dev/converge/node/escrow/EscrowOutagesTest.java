package dev.converge.node.escrow;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEscrow;
import dev.converge.escrow.EscrowState;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testkit.ClusterTestKit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Escrows on real nodes and devices, with the production template's suspension. */
@Tag("integration")
class EscrowOutagesTest {
  private static final int ITEMS = 8;
  private static final String TEMPLATE =
      """
      converge.replicas { suspend-after = 2s, release-after = 1d }
      converge.database.durability = power
      converge.documents.order {}
      """;

  @TempDir Path directory;
  private final long seed = Long.getLong("converge.seed", 1);
  private final Random random = new Random(seed);
  private final long[] added = new long[ITEMS];
  private final long[] sold = new long[ITEMS];
  private Shop shop;
  private int requests;

  @Test
  void nothingIsOversoldThroughSuspensionsRetriesAndRoamingDevices() {
    try (ClusterTestKit cluster = ClusterTestKit.builder(3).settings(TEMPLATE).start()) {
      shop = new Shop(cluster);
      List<EdgeConfig> gates =
          List.of(shop.enrolled("gate-1", directory), shop.enrolled("gate-2", directory));
      for (int round = 0; round < Integer.getInteger("converge.histories", 2); round++) {
        int isolated = 1 + random.nextInt(3);
        int other = 1 + isolated % 3;
        for (int item = 0; item < ITEMS; item++) {
          shop.run(1 + item % 3, "item-" + item, "add", 30).expect(200);
          added[item] += 30;
        }
        for (int item = 0; item < ITEMS; item += 2) {
          String home = "'setHome','home':'node:node-" + (1 + random.nextInt(3)) + "'";
          shop.send(1 + item % 3, "item-" + item, home).expect(200);
        }
        cluster.awaitConverged();
        cluster.partition(isolated);
        trade(gates);
        await("the suspension")
            .until(() ->
                shop.get(other, "/v1/replicas")
                    .body()
                    .findValuesAsText("suspended")
                    .contains("true"));
        trade(gates);
        cluster.heal();
        await("the return")
            .ignoreExceptions()
            .until(() ->
                !shop.get(other, "/v1/replicas")
                        .body()
                        .findValuesAsText("suspended")
                        .contains("true")
                    && shop.get(isolated, "/health/ready").status() == 200);
        shop.awaitLinks();
        gates.forEach(gate -> releaseAll(gate, other));
        cluster.awaitConverged();
        sellOut(isolated);
      }
    }
  }

  private void trade(List<EdgeConfig> gates) {
    for (int step = 0; step < 80; step++) {
      int item = random.nextInt(ITEMS);
      if (step % 10 == 0) {
        visit(gates.get(random.nextInt(gates.size())));
      } else {
        request(item, random.nextInt(8) == 0 ? "add" : "take", 1 + random.nextInt(4));
      }
    }
  }

  /** Sends a request to two nodes, as a client does that has not got the first response. */
  private void request(int item, String command, long amount) {
    String key = "request-" + ++requests;
    String body = "{'command':'" + command + "','amount':" + amount + "}";
    boolean isAccepted = false;
    for (int node : List.of(1 + random.nextInt(3), 1 + random.nextInt(3))) {
      String path = "/v1/entities/escrow/item-" + item + "?timeout=60s";
      Response response = shop.post(node, path, body, "Idempotency-Key", key);
      assertThat(response.status()).as("%s", response).isIn(200, 422);
      isAccepted |= response.status() == 200;
    }
    acknowledge(command.equals("add") ? added : sold, item, isAccepted ? amount : 0);
  }

  private void acknowledge(long[] totals, int item, long amount) {
    totals[item] += amount;
    assertThat(sold[item]).as("item %d with seed %d", item, seed).isLessThanOrEqualTo(added[item]);
  }

  /** A device asks a gateway on either side for more, and then sells offline. */
  private void visit(EdgeConfig config) {
    try (EdgeClient gate = shop.open(config, 1 + random.nextInt(3))) {
      gate.escrow("item-" + random.nextInt(ITEMS)).acquire(1 + random.nextInt(4));
      gate.want("escrow", "item-");
      gate.sync().completeOnTimeout(null, 500, TimeUnit.MILLISECONDS).join();
      gate.pause();
      for (int item = 0; item < ITEMS; item++) {
        EdgeEscrow escrow = gate.escrow("item-" + item);
        long amount = random.nextBoolean() ? escrow.share() : escrow.share() / 2;
        if (amount > 0) {
          escrow.take(amount);
          acknowledge(sold, item, amount);
        }
      }
    }
  }

  private void releaseAll(EdgeConfig config, int gateway) {
    try (EdgeClient gate = shop.open(config, gateway)) {
      await("the device's queue")
          .pollInterval(Duration.ofMillis(200))
          .until(() -> {
            boolean isEmpty = done(gate.sync()).error() == null;
            for (int item = 0; item < ITEMS; item++) {
              EdgeEscrow escrow = gate.escrow("item-" + item);
              if (escrow.share() > 0) {
                escrow.release(escrow.share());
              }
              isEmpty &= shop.state(gateway, "item-" + item).share("device:" + gate.device()) == 0;
            }
            return isEmpty && gate.queue().unsent().size() == gate.queue().refused().size();
          });
      assertThat(gate.queue().refused())
          .allSatisfy(it -> assertThat(it.command().path("command").asText()).isEqualTo("acquire"));
    }
  }

  private void sellOut(int node) {
    for (int item = 0; item < ITEMS; item++) {
      EscrowState state = shop.state(node, "item-" + item);
      assertThat(List.of(state.added(), state.sold())).containsExactly(added[item], sold[item]);
      if (state.available() > 0) {
        shop.run(node, "item-" + item, "take", state.available()).expect(200);
        sold[item] = added[item];
      }
    }
  }

  @Test
  void theShareOfARetiredNodeCanBeReclaimed() {
    try (ClusterTestKit cluster = ClusterTestKit.builder(3).settings(TEMPLATE).start()) {
      shop = new Shop(cluster);
      shop.stock("tea", 30);
      shop.send(1, "jam", "'setHome','home':'node:node-3'").expect(200);
      cluster.stop(3);
      shop.run(1, "tea", "take", 30).expect(422);
      shop.post(1, "/v1/shares/reclaim", "{'holder':'node:node-3'}").expect(422);
      shop.post(1, "/v1/replicas/retire", "{'replicas':['node-3']}").expect(200);
      Response homeless = shop.run(1, "jam", "add", 5, "Idempotency-Key", "delivery").expect(422);
      assertThat(homeless.body().path("detail").asText()).contains("no longer a member; reclaim");
      shop.post(1, "/v1/shares/reclaim", "{'holder':'node:node-3'}").expect(200);
      shop.run(2, "tea", "take", 30).expect(200);
      shop.run(1, "jam", "add", 5, "Idempotency-Key", "delivery").expect(200);
      shop.run(2, "jam", "take", 5).expect(200);
    }
  }
}
