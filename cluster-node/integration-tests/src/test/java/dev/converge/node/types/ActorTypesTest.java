package dev.converge.node.types;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.EdgeEntity;
import dev.converge.node.entity.HostedType;
import dev.converge.node.testing.Desk;
import dev.converge.node.testing.NodeFixture;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An actor type on a node, over HTTP and from a device. */
@Tag("integration")
@Tag("any-partitions")
@Tag("blocked-common-pool")
class ActorTypesTest {
  @RegisterExtension
  static final NodeFixture NODE = new NodeFixture().building(node -> node.serve(Desk.TYPE));

  @BeforeAll
  static void start(@TempDir Path data) throws Exception {
    NODE.start(data);
  }

  private static long total(String id) {
    return NODE.get("/v1/entities/desk/" + id).body().path("state").asLong();
  }

  @Test
  void http_reaches_the_actor_but_not_its_private_messages() {
    NODE.post("/v1/entities/desk/h", json("{'command':'remind'}")).expect(200);
    NODE.post("/v1/entities/desk/h", json("{'command':'add','by':5}")).expect(200);
    await("the timer").until(() -> total("h") == 1_005);
    assertThat(
            NODE.post("/v1/entities/desk/h", json("{'command':'tick'}"))
                .expect(400)
                .body()
                .toString())
        .contains("add, postpone, remind");
    NODE.post("/v1/entities/desk/h", json("{'command':'add'}")).expect(400);
    assertThat(NODE.get("/v1/entities/desk/h/history").body().findValuesAsText("@type"))
        .containsOnly("added");
    NODE.get("/v1/types/desk").expect(200);
  }

  @Test
  void a_device_previews_its_commands_and_the_actor_of_the_node_runs_them(@TempDir Path directory)
      throws Exception {
    try (EdgeClient device =
        EdgeClient.open(
            EdgeConfig.in(directory.toFile()).type(HostedType.of(Desk.TYPE)).gateway(NODE.url()))) {
      EdgeEntity desk = device.entity("desk", "d");
      desk.write(json("{'command':'add','by':5}"));
      assertThat(desk.view().value().asLong()).isEqualTo(5);
      desk.write(json("{'command':'remind'}"));
      await("the timer").until(() -> desk.view().value().asLong() == 1_005);
    }
  }
}
