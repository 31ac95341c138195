package dev.converge.node.security;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.members.ClusterView.MemberView;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.Requests;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Nodes and their link secrets. */
@Tag("integration")
class LinkSecretTest {
  private static final Duration LIMIT = Duration.ofSeconds(90);

  private static final String OLD = "secret = the-old-secret-of-all";
  private static final String NEW = "secret = the-new-secret-of-all";

  @TempDir private Path folder;
  private final int port = FreePorts.row(9, new Random());
  private final Map<Integer, ConvergeNode> nodes = new ConcurrentHashMap<>();
  private final LogCapture log = new LogCapture();

  @AfterEach
  void stop() {
    nodes.values().parallelStream().forEach(ConvergeNode::stop);
    log.close();
  }

  private Endpoint at(int offset) {
    return new Endpoint("127.0.0.1", port + offset);
  }

  private ConvergeNode start(int number, String link) {
    ConvergeNode before = nodes.remove(number);
    if (before != null) {
      before.stop();
    }
    // Only the third node knows of itself.
    List<Peer> peers =
        Stream.of(1, 2)
            .filter(other -> other != number)
            .map(other -> new Peer("node-" + other, at(3 + other), at(other)))
            .toList();
    NodeConfig config =
        NodeConfig.builder("node-" + number)
            .access(AccessConfig.ANONYMOUS_OPERATORS)
            .dataDir(folder.resolve("node-" + number))
            .http(at(number))
            .remote(at(3 + number))
            .peers(peers)
            .build();
    try {
      ConvergeNode node =
          ConvergeNode.start(config, ConfigFactory.parseString("converge.link {" + link + "}"));
      nodes.put(number, node);
      return node;
    } catch (StartupException e) {
      throw new IllegalStateException(e);
    }
  }

  private ConvergeNode startBoth(String first, String second) {
    CompletableFuture<ConvergeNode> starting = CompletableFuture.supplyAsync(() -> start(1, first));
    start(2, second);
    return starting.join();
  }

  private HttpResponse<String> ask(int node, String path, String body) throws Exception {
    return Requests.text(at(node), body.isEmpty() ? "GET" : "POST", path, body);
  }

  private void write(int node, String name) {
    String command = "{'command':'increment','by':7}";
    String op = "{'type':'gcounter','op':'increment','by':7}";
    await()
        .atMost(LIMIT)
        .until(() -> ask(node, "/v1/entities/counter/" + name, command).statusCode() == 200);
    await().atMost(LIMIT).until(() -> ask(node, "/v1/data/" + name, op).statusCode() == 200);
  }

  private List<Boolean> has(int node, String name) throws Exception {
    return List.of(
        ask(node, "/v1/entities/counter/" + name, "").body().contains("\"value\":7"),
        ask(node, "/v1/data/" + name, "").body().contains("\"value\":7"));
  }

  private void awaitAt(int node, String name) {
    await().atMost(LIMIT).untilAsserted(() -> assertThat(has(node, name)).containsOnly(true));
  }

  @Test
  void anotherSecretStopsReplicationUntilThePreviousOneIsAccepted() throws Exception {
    ConvergeNode first = startBoth(OLD, OLD);
    write(1, "before");
    awaitAt(2, "before");

    start(2, NEW);
    write(1, "first");
    write(2, "second");
    String refusal = "node-1 cannot replicate with node-2: they have different secrets";
    await().atMost(LIMIT).until(() -> !log.containing(refusal).isEmpty());
    await()
        .during(Duration.ofSeconds(5))
        .atMost(LIMIT)
        .untilAsserted(() -> {
          assertThat(has(1, "second")).containsOnly(false);
          assertThat(has(2, "first")).containsOnly(false);
          assertThat(first.cluster().member("node-2").filter(MemberView::reachable)).isEmpty();
        });
    assertThat(log.containing(refusal)).singleElement().asString().contains("previous-secret");
    assertThat(log.containing("secret-of-all")).isEmpty();
    HttpResponse<String> introduced =
        ask(1, "/v1/replicas/introduce", "{'name':'node-4','remote':'" + at(0) + "'}");
    assertThat(introduced.statusCode()).as(introduced.body()).isEqualTo(403);

    start(2, NEW + ", previous-" + OLD);
    awaitAt(1, "second");
    awaitAt(2, "first");

    start(3, OLD);
    write(3, "third");
    awaitAt(2, "third");
  }
}
