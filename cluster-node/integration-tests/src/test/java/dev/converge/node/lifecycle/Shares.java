package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEscrow;
import dev.converge.node.entity.EscrowType;
import dev.converge.node.testing.Requests.Response;
import java.util.Collections;

/** An escrow from which the nodes keep selling, while a till is offline with a share of it. */
final class Shares {
  static final String ENTITY = "escrow/tea";

  private static final String TILL = "till";
  private static final long ADDED = 9_000;
  private static final long ACQUIRED = 10;
  private static final long SOLD_OFFLINE = 6;

  private final ClockedCluster cluster;
  private String token = "";
  private long sold;
  private long atTill;

  Shares(ClockedCluster cluster) {
    this.cluster = cluster;
  }

  void begin(int sales) {
    cluster.write(0, ENTITY, command("add", ADDED)).expect(200);
    cluster.writeAll(0, ENTITY, Collections.nCopies(sales, command("take", 1)));
    sold = sales;
    Response enrolled = cluster.post(0, "/v1/devices", json("{'device':'%s'}", TILL), "");
    token = enrolled.body().path("token").asText();
    cluster.replicate();
    try (EdgeClient till = till(0)) {
      EdgeEscrow tea = till.escrow("tea");
      tea.acquire(ACQUIRED);
      awaitShare(till, ACQUIRED);
      till.pause();
      tea.take(SOLD_OFFLINE);
    }
    atTill = ACQUIRED;
  }

  /** Sells at each running node, and checks that all of them count each sale once. */
  void sell() {
    for (int node : cluster.running()) {
      cluster.write(node, ENTITY + "?timeout=60s", command("take", 1 + node)).expect(200);
      sold += 1 + node;
    }
    for (int node : cluster.running()) {
      JsonNode state = cluster.read(node, ENTITY).expect(200).body().path("state");
      String what = state + " at " + cluster.name(node);
      assertThat(state.path("sold").asLong()).as(what).isEqualTo(sold);
      assertThat(state.path("available").asLong()).as(what).isEqualTo(ADDED - sold);
      assertThat(state.path("oversold").asLong()).as(what).isZero();
      assertThat(state.path("shares").path("device:" + TILL).asLong()).as(what).isEqualTo(atTill);
    }
  }

  /** The till's sale counts although it is older than the offline horizon. */
  void tillReturns() {
    try (EdgeClient till = till(2)) {
      till.resume();
      awaitShare(till, ACQUIRED - SOLD_OFFLINE);
      till.escrow("tea").release(ACQUIRED - SOLD_OFFLINE);
      awaitShare(till, 0);
    }
    sold += SOLD_OFFLINE;
    atTill = 0;
  }

  /** No unit has stayed with a lost disk or an earlier incarnation. */
  void sellOut() {
    cluster.settle();
    cluster.write(1, ENTITY + "?timeout=60s", command("take", ADDED - sold)).expect(200);
    cluster.replicate();
    Response refused = cluster.write(2, ENTITY, command("take", 1)).expect(422);
    assertThat(refused.body().path("detail").asText()).contains("sold-out");
  }

  private void awaitShare(EdgeClient till, long units) {
    EdgeEscrow tea = till.escrow("tea");
    await("a share of " + units)
        .untilAsserted(() -> {
          assertThat(till.sync().join().error()).isNull();
          assertThat(till.queue().unsent()).isEmpty();
          assertThat(tea.share()).isEqualTo(units);
        });
    assertThat(till.queue().refused()).isEmpty();
    cluster.acknowledge(tea.token());
  }

  private EdgeClient till(int gateway) {
    EdgeConfig config = cluster.deviceConfig(TILL).credential(token).type(new EscrowType());
    return EdgeClient.open(config.gateway(cluster.uri(gateway, "").toString()));
  }

  private static JsonNode command(String name, long amount) {
    return json("{'command':'%s','amount':%s}", name, amount);
  }
}
