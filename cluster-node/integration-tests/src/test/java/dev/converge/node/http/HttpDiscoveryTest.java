package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.members.ClusterView.MemberView;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.testing.Requests;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two nodes with wrong remote addresses for each other, which learn the right ones over HTTP. */
@Tag("integration")
@Tag("blocked-common-pool")
class HttpDiscoveryTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @TempDir private Path folder;
  private final int port = FreePorts.row(5, new Random());

  private Endpoint at(int offset) {
    return new Endpoint("127.0.0.1", port + offset);
  }

  private ConvergeNode start(int number) {
    int other = 3 - number;
    try {
      return ConvergeNode.start(
          NodeConfig.builder("node-" + number)
              .access(AccessConfig.ANONYMOUS_OPERATORS)
              .dataDir(folder.resolve("node-" + number))
              .http(at(number))
              .remote(at(2 + number))
              .peers(List.of(new Peer("node-" + other, at(0), at(other))))
              .build(),
          ConfigFactory.empty());
    } catch (Exception e) {
      throw new IllegalStateException(e);
    }
  }

  private String ask(int node, String path, String body) throws IOException, InterruptedException {
    return Requests.text(at(node), body.isEmpty() ? "GET" : "POST", path, body).body();
  }

  @Test
  void entitiesAndStoreAreTheSameAndTheNodesAreReadyAndReachableAlsoAfterARestart()
      throws Exception {
    CompletableFuture<ConvergeNode> starting =
        CompletableFuture.supplyAsync(() -> start(1), task -> new Thread(task).start());
    ConvergeNode second = start(2);
    ConvergeNode first = starting.join();
    try {
      await().atMost(LIMIT).until(() -> starting.join().isReady() && second.isReady());
      ask(1, "/v1/entities/counter/c", "{\"command\":\"increment\",\"by\":3}");
      first
          .store()
          .update(
              Key.of("visits", StoreType.PNCOUNTER),
              (counter, writer) -> counter.increment(writer.replica(), 3),
              Consistency.all(LIMIT))
          .toCompletableFuture()
          .join();
      assertThat(ask(2, "/v1/data/visits", "")).contains("\"value\":3");
      await()
          .atMost(LIMIT)
          .until(() -> ask(2, "/v1/entities/counter/c", "").contains("\"value\":3"));
      await().atMost(LIMIT).until(() -> ask(2, "/health/ready", "").contains("\"ready\""));
      await()
          .atMost(LIMIT)
          .until(() -> second.cluster().member("node-1").filter(MemberView::reachable).isPresent());
      assertThat(second.cluster().absent()).isEmpty();

      first.stop();
      ask(2, "/v1/data/visits", "{\"type\":\"pncounter\",\"op\":\"increment\",\"by\":4}");
      ask(2, "/v1/entities/counter/c", "{\"command\":\"increment\",\"by\":4}");
      first = start(1);
      await().atMost(LIMIT).until(() -> ask(1, "/v1/data/visits", "").contains("\"value\":7"));
      await()
          .atMost(LIMIT)
          .until(() -> ask(1, "/v1/entities/counter/c", "").contains("\"value\":7"));
    } finally {
      first.stop();
      second.stop();
    }
  }
}
