package dev.converge.node.cli;

import static dev.converge.node.testing.Requests.HTTP;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.local.TrainingCluster;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Loopback;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class WarmUpTest {
  @TempDir Path folder;
  private final List<Peer> peers = List.of(Loopback.peer("node-0"), Loopback.peer("node-1"));

  @Test
  void everyTrainingRequestSucceedsAndStrangersAreRefused() throws Exception {
    Path directory = folder.resolve("training");
    try (TrainingCluster cluster = TrainingCluster.start(ConvergeNode::start, directory)) {
      AtomicInteger rounds = new AtomicInteger();
      assertThat(cluster.train(() -> rounds.incrementAndGet() <= 40)).isEqualTo(8 * 40);
      assertThat(get(cluster.url().resolve("/v1/data")).statusCode()).isEqualTo(401);
    }
    assertThat(directory).doesNotExist();
  }

  @Test
  void aNodeIsNotReadyWhileItWarmsUpUnlessItIsTheLastOne() throws Exception {
    Path training = config(1).dataDir().resolve("warm-up");
    ConvergeNode peer = ConvergeNode.builder(config(0)).start();
    try (RestartingNode node = start("5m");
        ConvergeClient client = ConvergeClient.of(url(1))) {
      await("training").untilAsserted(() -> assertThat(training.resolve("training-2")).exists());
      client.counter("own").increment(1).toCompletableFuture().join();
      await("the peer").untilAsserted(() -> assertThat(readiness(0).statusCode()).isEqualTo(200));
      assertThat(node.node().cluster().members()).hasSize(2);
      assertThat(readiness(1).statusCode()).isEqualTo(503);

      peer.stop();

      awaitEnd(training);
      assertThat(get(url(1).resolve("/v1/entities/counter")).body())
          .contains("\"own\"")
          .doesNotContainPattern("\"c\\d");
    } finally {
      peer.stop();
    }
  }

  @Test
  @SuppressWarnings("try") // the nodes are used over HTTP
  void theWarmUpEndsAtItsLimit() throws Exception {
    try (ConvergeNode peer = ConvergeNode.builder(config(0)).start();
        RestartingNode node = start("1s")) {
      awaitEnd(config(1).dataDir().resolve("warm-up"));
    }
  }

  private void awaitEnd(Path training) {
    await("readiness").untilAsserted(() -> assertThat(readiness(1).statusCode()).isEqualTo(200));
    await("the clean-up").untilAsserted(() -> assertThat(training).doesNotExist());
  }

  private RestartingNode start(String limit) throws StartupException {
    return WarmUp.start(
        ConvergeNode.builder(config(1)),
        config(1).withSettings(ConfigFactory.parseString("converge.node.warm-up = " + limit)));
  }

  private NodeConfig config(int index) {
    Peer self = peers.get(index);
    return Loopback.config(self, folder.resolve(self.name())).peers(peers).build();
  }

  private URI url(int index) {
    return URI.create("http://" + peers.get(index).http());
  }

  private HttpResponse<String> readiness(int index) throws Exception {
    return get(url(index).resolve("/health/ready"));
  }

  private static HttpResponse<String> get(URI url) throws Exception {
    return HTTP.send(HttpRequest.newBuilder(url).build(), BodyHandlers.ofString());
  }
}
