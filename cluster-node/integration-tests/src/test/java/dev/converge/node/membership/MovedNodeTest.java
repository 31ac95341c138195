package dev.converge.node.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Requests;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node that is replaced at other ports, while its peers keep running with the old ones. */
@Tag("integration")
class MovedNodeTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  private static final String COUNTER = "/v1/entities/counter/c";

  @TempDir private Path folder;
  private final int port = FreePorts.row(8, new Random());
  private final List<ConvergeNode> nodes = new ArrayList<>();
  private final List<Peer> peers = List.of(at("a", 0), at("b", 2), at("c", 4));

  @AfterEach
  void stop() {
    nodes.forEach(ConvergeNode::stop);
  }

  private Peer at(String name, int offset) {
    return new Peer(
        name,
        new Endpoint("127.0.0.1", port + offset),
        new Endpoint("127.0.0.1", port + offset + 1));
  }

  private void start(Peer self, Config settings) throws StartupException {
    NodeConfig config =
        NodeConfig.builder(self.name())
            .access(AccessConfig.ANONYMOUS_OPERATORS)
            .dataDir(folder.resolve(self.name() + self.remote().port()))
            .http(self.http())
            .remote(self.remote())
            .peers(peers)
            .faultsEnabled(true)
            .build();
    nodes.add(ConvergeNode.builder(config).settings(settings).start());
  }

  private static HttpResponse<String> ask(Peer node, String path, String body) throws Exception {
    return Requests.text(node.http(), body.isEmpty() ? "GET" : "POST", path, body);
  }

  private static void increment(Peer node) throws Exception {
    awaitBody(node, "/health/ready", "\"status\":\"ready\"");
    HttpResponse<String> answer = ask(node, COUNTER, "{'command':'increment'}");
    assertThat(answer.statusCode()).as(answer.body()).isEqualTo(200);
  }

  private static void awaitBody(Peer node, String path, String expected) {
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> assertThat(ask(node, path, "").body()).contains(expected));
  }

  @Test
  void theReplacementJoinsReplicatesAndIsRelayedToAtItsNewPorts() throws Exception {
    for (Peer peer : peers) {
      start(peer, FirstStart.of(peer, peers));
    }
    Peer a = peers.get(0);
    increment(peers.get(2));
    awaitBody(a, COUNTER, "\"final\":true");
    awaitBody(a, COUNTER, "\"value\":1");
    nodes.get(2).stop();

    Peer moved = at("c", 6);
    start(moved, ConfigFactory.empty());
    increment(moved);
    increment(a);
    for (Peer node : List.of(a, peers.get(1), moved)) {
      awaitBody(node, COUNTER, "\"value\":3");
    }
    awaitBody(a, "/v1/cluster", moved.remote().toString());
    awaitBody(a, "/v1/nodes/c/status", "\"node\":\"c\"");

    assertThat(ask(a, "/v1/faults/remove", "{'replica':'a'}").body()).contains("itself");
    assertThat(ask(a, "/v1/faults/remove", "{'replica':'z'}").body()).contains("not a member");
    assertThat(ask(a, "/v1/faults/remove", "{'replica':'c'}").statusCode()).isEqualTo(204);
    increment(a);
    awaitBody(moved, COUNTER, "\"value\":4");
  }
}
