package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.fold.EventContext;
import dev.converge.node.testing.NodeFixture;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.file.Path;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

class StopOrderTest {
  @RegisterExtension
  static final NodeFixture NODE =
      new NodeFixture()
          .settings("converge.partitions.count = 2")
          .building(node ->
              node.host(
                  EntityType.of("bell", Bell::new)
                      .timer("ring", state -> Optional.empty(), "ring")));

  /** Static, so that it is deleted only after the node has stopped. */
  @TempDir static Path folder;

  private static final class Bell extends ReplicatedEntity<String, String, String> {
    @Override
    public String emptyState() {
      return "";
    }

    @Override
    public Effect<String> onCommand(String state, String command) {
      return Effect.persist(command);
    }

    @Override
    public String onEvent(String state, String event, EventContext context) {
      return event;
    }
  }

  @Test
  void eachPartStopsBeforeThoseThatItUses() throws Exception {
    NODE.start(folder.resolve("data"));
    assertThat(NODE.node().parts.names())
        .containsExactly(
            "HTTP",
            "edge",
            "groups",
            "replication of pending writes",
            "health",
            "discovery",
            "store",
            "addresses",
            "timers",
            "indexes",
            "commit witnesses",
            "partitions",
            "telemetry",
            "entity routing",
            "peer hosts",
            "peer connections",
            "node system",
            "root journal",
            "database",
            "shared resources",
            "traces",
            "data directory lock");
  }
}
