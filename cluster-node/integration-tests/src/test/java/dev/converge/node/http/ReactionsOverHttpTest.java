package dev.converge.node.http;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.core.Status;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.entity.HostedType;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.timer.ReactingShop;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Reactions and internal commands on a real node. */
@Tag("integration")
@Tag("any-partitions")
class ReactionsOverHttpTest {
  private static final int ORDERS = 12;

  @TempDir Path folder;
  private final TestClock clock = TestClock.inThePast();
  private final ReactingShop shop = new ReactingShop();

  @Test
  void reactionsSendAnInternalCommandOnceThroughFailuresAndARestore() throws Exception {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 1, clock, () -> DatabaseConfig.DEFAULT)) {
      cluster.start(shop.deployment(""), 0);
      assertThatClientsCannotConfirm(cluster);

      shop.failing.add("o0");
      shop.failing.add("o1");
      for (int i = 0; i < ORDERS; i++) {
        cluster.write(0, "order/o" + i, json("{'command':'place'}")).expect(200);
      }
      await("all confirmations").until(() -> total(cluster) == ORDERS);
      await("two failures").until(() -> hooks(cluster, "").path("total").asInt() == 2);
      assertThat(hooks(cluster, "").at("/failing/0/reaction").asText()).isEqualTo("confirm");
      assertThat(hooks(cluster, "?reaction=receipt").path("total").asInt()).isZero();
      cluster.get(0, "/v1/hooks?reaction=unknown").expect(400);
      assertThat(skip(cluster, "receipt")).isZero();
      assertThat(skip(cluster, "confirm")).isEqualTo(1);

      cluster.backUpAndRestore(0, shop.deployment(""));
      await("the restored failure")
          .until(() -> hooks(cluster, "").at("/failing/0/id").asText().equals("o1"));
      shop.failing.clear();
      cluster.post(0, "/v1/hooks/retry?reaction=confirm", json("{}"), "").expect(200);
      await("no waiting events").until(() -> hooks(cluster, "").path("waiting").asInt() == 0);
      assertThat(total(cluster)).isEqualTo(ORDERS);
      assertThat(shop.stored).hasSize(ORDERS);
    }
  }

  private void assertThatClientsCannotConfirm(ClockedCluster cluster) throws Exception {
    JsonNode confirm = json("{'command':'confirm'}");
    assertThat(cluster.write(0, "order/total", confirm).expect(400).body().toString())
        .contains("no command 'confirm'");
    JsonNode batch = json("{'commands':[{'id':'total','body':{'command':'confirm'}}]}");
    assertThat(cluster.post(0, "/v1/entities/order", batch, "").body().toString())
        .contains("no command 'confirm'");
    assertThat(cluster.get(0, "/v1/types/order").body().path("commands").toString())
        .contains("place")
        .doesNotContain("confirm");
    assertThat(cluster.get(0, "/v1/openapi.json").body().toString())
        .contains("OrderPlace")
        .doesNotContain("OrderConfirm");

    EdgeConfig config =
        EdgeConfig.in(folder.resolve("phone").toFile())
            .device("phone")
            .type(HostedType.of(ReactingShop.OPEN))
            .platform(clock)
            .gateway(cluster.uri(0, "").toString());
    try (EdgeClient phone = EdgeClient.open(config)) {
      var verdict = phone.entity("order", "total").write(confirm).verdict();
      await("the verdict")
          .until(() -> {
            if (phone.queue().all().stream().anyMatch(it -> it.status() == Status.SENDING)) {
              cluster.passBatchDeadline();
            }
            return verdict.isDone();
          });
      assertThat(verdict.get(1, TimeUnit.SECONDS).why()).contains("no command 'confirm'");
    }
    assertThat(total(cluster)).isZero();
  }

  private static int total(ClockedCluster cluster) {
    return cluster.get(0, "/v1/entities/order/total").expect(200).body().path("state").asInt();
  }

  private static JsonNode hooks(ClockedCluster cluster, String query) {
    return cluster.get(0, "/v1/hooks" + query).expect(200).body();
  }

  private static int skip(ClockedCluster cluster, String reaction) {
    String path = "/v1/hooks/order/o0/skip?reaction=" + reaction;
    return cluster.post(0, path, json("{}"), "").expect(200).body().path("skipped").asInt();
  }
}
