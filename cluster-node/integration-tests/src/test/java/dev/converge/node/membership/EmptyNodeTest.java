package dev.converge.node.membership;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.testing.FirstStart;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node with an empty disk must not say that data is missing before it has met its peers. */
class EmptyNodeTest {
  private static final String INCREMENT = "{'command':'increment'}";
  private static final String STORE_INCREMENT = "{'type':'gcounter','op':'increment'}";

  @TempDir Path folder;

  private final NodeGroup group = new NodeGroup(2);

  @AfterEach
  void stop() {
    NodeGroup.inParallel(group.running(), group::stop);
  }

  private void start(int node) throws Exception {
    // A read waits this long for the node to join.
    String settings = "converge { node.name = a, entities.ask-timeout = 1s }";
    EntitiesConfig entities =
        ConfigLoader.load(ConfigFactory.parseString(settings)).node().entities();
    group.add(
        node,
        ConvergeNode.builder(
                group
                    .config(node)
                    .entities(entities)
                    .dataDir(folder.resolve("data-" + node))
                    .build())
            .settings(FirstStart.of(node, List.of(0, 1)))
            .start());
  }

  private int status(String path, String body) throws Exception {
    String method = body.isEmpty() ? "GET" : "POST";
    return Requests.text(group.peers().getFirst().http(), method, path, body).statusCode();
  }

  @Test
  void itServesNothingUntilItBelongsToAReplicaSet() throws Exception {
    start(0);

    List<String> reads =
        List.of(
            "/health/ready",
            "/v1/entities/counter/a",
            "/v1/entities/counter/a/history",
            "/v1/entities/counter",
            "/v1/conflicts",
            "/v1/entities/counter/a/export",
            "/v1/feed?type=counter",
            "/v1/devices",
            "/v1/telemetry/sensor",
            "/v1/backup",
            "/v1/data/a",
            "/v1/data");
    assertThat(reads).allSatisfy(path -> assertThat(status(path, "")).as(path).isEqualTo(503));
    assertThat(status("/v1/entities/counter/a", INCREMENT)).isEqualTo(503);
    assertThat(status("/v1/data/a", STORE_INCREMENT)).isEqualTo(503);
    for (String path : List.of("/v1/status", "/v1/replicas", "/metrics")) {
      assertThat(status(path, "")).as(path).isEqualTo(200);
    }

    start(1);

    await("the first node is ready").until(() -> status("/health/ready", "") == 200);
    await("it accepts a command").until(() -> status("/v1/entities/counter/a", INCREMENT) == 200);
    assertThat(status("/v1/data/a", STORE_INCREMENT)).isEqualTo(200);
  }
}
