package dev.converge.node.membership;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.Requests.Response;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Rights to bounded counters while real nodes restart, are retired, and come back. */
@Tag("integration")
class RetiredRightsTest {
  private static final String TAKE_OVER = "'op':'take-over','from':'node-3'";

  private static Response stock(ClockedCluster cluster, int node, String key, String operation) {
    String update = "{'type':'boundedcounter'," + operation + "}";
    String body =
        key.equals("map")
            ? "{'type':'ormap','op':'update','field':'f','update':" + update + "}"
            : update;
    return cluster.post(node, "/v1/data/" + key, json(body), "");
  }

  private static void eventually(int status, Supplier<Response> request) {
    await("status " + status).untilAsserted(() -> request.get().expect(status));
  }

  @Test
  void noRightsAreStrandedAndNoneAreSpentTwice(@TempDir Path folder) {
    try (ClockedCluster cluster =
        new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT)) {
      cluster.start(Deployment.BUILT_IN, 0, 1, 2);
      stock(cluster, 0, "own", "'op':'increment','by':4").expect(200);
      for (String key : List.of("stock", "map", "race", "kept")) {
        stock(cluster, 2, key, "'op':'increment','by':10").expect(200);
      }
      for (String key : List.of("own", "stock", "map", "race", "kept")) {
        eventually(200, () -> cluster.get(1, "/v1/data/" + key + "?read=all"));
      }
      assertThat(stock(cluster, 0, "stock", TAKE_OVER).expect(422).body().toString())
          .contains("not retired");

      // A node that restarts while another is down has its rights once that one is retired.
      cluster.stop(2);
      cluster.stop(0);
      cluster.start(Deployment.BUILT_IN, 0);
      stock(cluster, 0, "own", "'op':'decrement','by':4").expect(422);
      eventually(
          200, () -> cluster.post(1, "/v1/replicas/retire", json("{'replicas':['node-3']}"), ""));
      eventually(200, () -> stock(cluster, 0, "own", "'op':'decrement','by':4"));

      for (String key : List.of("stock", "map")) {
        stock(cluster, 0, key, "'op':'decrement'").expect(422);
        eventually(200, () -> stock(cluster, 0, key, TAKE_OVER));
        assertThat(stock(cluster, 1, key, TAKE_OVER).expect(422).body().toString())
            .contains("it has no rights");
        stock(cluster, 0, key, "'op':'decrement','by':10").expect(200);
        stock(cluster, 0, key, "'op':'decrement'").expect(422);
      }

      await("one of two concurrent takeovers")
          .until(() ->
              Stream.of(0, 1)
                      .map(node ->
                          CompletableFuture.supplyAsync(
                              () -> stock(cluster, node, "race", TAKE_OVER),
                              task -> new Thread(task).start()))
                      .toList()
                      .stream()
                      .filter(response -> response.join().status() == 200)
                      .count()
                  > 0);
      assertThat(
              Stream.of(0, 1)
                  .map(node -> stock(cluster, node, "race", "'op':'decrement','by':10").status()))
          .containsExactlyInAnyOrder(200, 422);

      cluster.node(0).faults().cut(Set.of("node-2"));
      assertThat(stock(cluster, 0, "kept", TAKE_OVER).expect(503).body().toString())
          .contains("all 2 members");
      cluster.node(0).faults().heal();

      // The new incarnation has the rights that nobody took over, and no others.
      cluster.rejoin(Deployment.BUILT_IN, 2);
      assertThat(cluster.get(2, "/v1/replicas").body().toString()).contains("node-3~");
      eventually(200, () -> stock(cluster, 2, "kept", "'op':'decrement','by':6"));
      stock(cluster, 2, "stock", "'op':'decrement'").expect(422);

      cluster.get(0, "/v1/data/kept?read=all").expect(200);
      cluster.stop(2);
      cluster.wipe(2);
      cluster.start(Deployment.BUILT_IN, 2);
      eventually(200, () -> stock(cluster, 2, "kept", "'op':'decrement','by':4"));
      stock(cluster, 2, "kept", "'op':'decrement'").expect(422);
    }
  }
}
