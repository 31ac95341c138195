package dev.converge.node;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class NodeFailureTest {
  @TempDir Path folder;

  @Test
  void aNodeStopsAndSaysWhyWhenAThreadOfItsOwnMeetsAnError() throws Exception {
    NodeGroup group = new NodeGroup(1);
    Endpoint at = group.peers().get(0).http();
    int port = at.port();
    NodeConfig config = group.config(0).dataDir(folder).build();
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
    HTTP.sendAsync(
        Requests.request(at, "POST", "/v1/entities/counter/a", "{'command': 'increment'}"),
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
