package dev.converge.node.device;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.QueueStatistics;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Loopback;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;

/** A node with the document type {@code note}, and devices for it. */
final class OneGateway implements AutoCloseable {
  private final Peer self = Loopback.peer("node-1");
  final int port = self.http().port();
  private final Path folder;
  private final ConvergeNode node;

  OneGateway(Path folder) throws Exception {
    this.folder = folder;
    node =
        ConvergeNode.start(
            Loopback.config(self, folder.resolve("node"))
                .edge(
                    new dev.converge.node.config.EdgeConfig(true, 500, 1 << 20)
                        .withLowestClients("till/2.4"))
                .documents(
                    Map.of(
                        "note",
                        new DocumentTypeConfig(
                            Resolver.FIELD_MERGE,
                            OnDeleteUpdate.UPDATE_WINS,
                            OnCreateCreate.MERGE)))
                .build(),
            ConfigFactory.empty());
  }

  String url() {
    return "http://" + self.http();
  }

  EdgeConfig device(String name) {
    return EdgeConfig.in(folder.resolve(name).toFile())
        .device(name)
        .documents("note")
        .gateway(url());
  }

  JsonNode call(String method, String path, String body) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(URI.create(url() + path))
            .header("Content-Type", "application/json")
            .method(method, HttpRequest.BodyPublishers.ofString(body))
            .build();
    HttpResponse<byte[]> answer = HTTP.send(request, HttpResponse.BodyHandlers.ofByteArray());
    assertThat(answer.statusCode()).isBetween(200, 204);
    return answer.body().length == 0 ? Json.object() : Json.read(answer.body());
  }

  static EdgeClient offline(EdgeConfig config) {
    EdgeClient device = EdgeClient.open(config);
    device.pause();
    return device;
  }

  /** Syncs until a sync gets through that has begun after this call and leaves nothing to send. */
  static void settle(EdgeClient device) {
    device.resume();
    device.sync().orTimeout(10, TimeUnit.MINUTES).join();
    await(() -> {
      QueueStatistics queue = device.queue().statistics();
      return queue.pending() + queue.sending() == 0
          && device.sync().orTimeout(10, TimeUnit.MINUTES).join().error() == null;
    });
  }

  static void await(BooleanSupplier condition) {
    long end = System.nanoTime() + TimeUnit.MINUTES.toNanos(3);
    while (!condition.getAsBoolean()) {
      assertThat(System.nanoTime() - end).as("time left").isNegative();
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(50));
    }
  }

  @Override
  public void close() {
    node.stop();
  }
}
