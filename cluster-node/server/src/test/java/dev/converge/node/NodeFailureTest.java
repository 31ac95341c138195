package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFailureTest {
  @TempDir Path folder;

  @Test
  void aNodeStopsAndSaysWhyWhenAThreadOfItsOwnMeetsAnError() throws Exception {
    int port = FreePorts.row(2, new Random());
    NodeConfig config =
        new NodeConfig(
            "node-1",
            folder,
            new Endpoint("127.0.0.1", port),
            new Endpoint("127.0.0.1", port + 1),
            List.of(),
            1 << 20,
            true,
            Map.of());
    AtomicBoolean isBroken = new AtomicBoolean();
    ConvergeNode node =
        ConvergeNode.start(
            config,
            ConfigFactory.empty(),
            List.of(),
            () -> {
              if (isBroken.get() && Thread.currentThread().getName().startsWith("converge-")) {
                throw new OutOfMemoryError("planted");
              }
              return System.currentTimeMillis();
            });
    assertThat(node.terminated().toCompletableFuture()).isNotDone();
    isBroken.set(true);
    // After a write a promise is made, by a thread of the node's own, which asks the clock.
    HttpClient.newHttpClient()
        .sendAsync(
            HttpRequest.newBuilder(
                    URI.create("http://127.0.0.1:" + port + "/v1/entities/counter/a"))
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString("{\"command\": \"increment\"}"))
                .build(),
            BodyHandlers.discarding());
    assertThatThrownBy(
            () -> node.terminated().toCompletableFuture().orTimeout(60, TimeUnit.SECONDS).join())
        .hasMessageContaining("node-1 cannot continue")
        .hasMessageContaining("planted");
    assertThatThrownBy(() -> new Socket(InetAddress.getLoopbackAddress(), port).close())
        .isInstanceOf(ConnectException.class);
    node.stop(); // there is nothing left to stop
  }
}
