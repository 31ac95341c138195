package dev.converge.node.membership;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.Requests;
import dev.converge.node.timer.ReactingShop;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** {@code converge.replicas.retire-after} on real nodes. */
class RetireAfterTest {
  private static final int ORDERS = 12;

  private static Duration read(String value) {
    return NodeConfig.builder("a")
        .build()
        .withSettings(ConfigFactory.parseString("converge.replicas.retire-after = " + value))
        .replicas()
        .retireAfter();
  }

  @Test
  void theSettingIsOffByDefaultAndHasAMinimum() {
    assertThat(NodeConfig.builder("a").build().replicas().retireAfter()).isZero();
    assertThat(read("off")).isZero();
    assertThat(read("10m")).isEqualTo(Duration.ofMinutes(10));
    for (String invalid : new String[] {"0s", "9s", "on"}) {
      assertThatThrownBy(() -> read(invalid)).hasMessageContaining("must be off, or a duration");
    }
  }

  @Test
  @Tag("integration")
  void finalityResumesInEveryPartitionAndRightsStayWithTheRetiredNode(@TempDir Path folder) {
    ReactingShop shop = new ReactingShop();
    String settings = "converge { partitions.count = 4, replicas.retire-after = 10s }";
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(shop.deployment(settings), 0, 1, 2);
      stock(cluster, 2, "'op':'increment','by':5").expect(200);
      await("the stock on node 1")
          .untilAsserted(() -> cluster.get(0, "/v1/data/stock?read=all").expect(200));
      cluster.stop(2);

      for (int i = 0; i < ORDERS; i++) {
        cluster.write(0, "order/o" + i, json("{'command':'place'}")).expect(200);
      }
      await("all receipts").until(() -> shop.stored.size() == ORDERS);
      await("all confirmations")
          .until(() -> cluster.read(1, "order/total").body().path("state").asInt() == ORDERS);

      stock(cluster, 0, "'op':'decrement'").expect(422);
      await("the operator's takeover")
          .untilAsserted(() -> stock(cluster, 0, "'op':'take-over','from':'node-3'").expect(200));
      stock(cluster, 0, "'op':'decrement','by':5").expect(200);
    }
  }

  private static Requests.Response stock(ClockedCluster cluster, int node, String operation) {
    return cluster.post(
        node, "/v1/data/stock", json("{'type':'boundedcounter'," + operation + "}"), "");
  }
}
