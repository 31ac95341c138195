package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.pekko.wire.Forms;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Commands of several events beside a node of 0.6.0, which sets each event aside by itself. */
@Tag("integration")
class WholeCommandsUpgradeTest {
  private Members members;

  @Test
  @SuppressWarnings("try") // the released node is used through HTTP
  void theClusterAgreesThroughoutAndProtectsCommandsOnceAllNodesAreUpgraded(@TempDir Path folder)
      throws Exception {
    Release.SIXTH.requireJars();
    members = new Members(folder);
    members.install(Release.SIXTH.program());
    List<ConvergeNode> nodes = new ArrayList<>();
    try {
      var starting = CompletableFuture.supplyAsync(this::released, it -> new Thread(it).start());
      try {
        nodes.add(members.start(1));
        nodes.add(members.start(2));
        starting.join();
        saveOnBothSides("mixed");
        awaitSavings("mixed", 140);
        assertThat(members.http(1).get("/v1/replicas").body().path("notes").toString())
            .contains("not yet set aside together", "node-3 cannot read");
        assertThat(format(1)).isEqualTo(Forms.AUTOMATIC);
      } finally {
        starting.join().close();
      }

      nodes.add(members.start(3));
      Members.await(
          "the note ends",
          () -> members.http(1).get("/v1/replicas").body().path("notes").isEmpty());
      assertThat(format(1)).as("a rollback is still possible").isEqualTo(Forms.AUTOMATIC);
      saveOnBothSides("upgraded");
      awaitSavings("upgraded", 70);
      awaitSavings("mixed", 140);
      assertThat(format(1)).isEqualTo(Forms.WHOLE_COMMANDS);
    } finally {
      nodes.forEach(ConvergeNode::stop);
    }
  }

  private ReleasedNode released() {
    String plugins = "converge.entities.plugins = \"" + members.plugins() + "\"";
    try {
      return ReleasedNode.start(Release.SIXTH, members.config(3), plugins);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private int format(int node) {
    return members.http(node).get("/v1/replicas").body().at("/forms/written").asInt();
  }

  private void saveOnBothSides(String id) throws Exception {
    String wallet = "/v1/entities/wallet/" + id;
    Members.await("the cluster", () -> format(1) > 1 && format(3) > 1);
    members.http(1).post(wallet, Map.of("command", "deposit", "amount", 100)).expectSuccess();
    Members.await(
        "the deposit",
        () -> members.http(3).get(wallet).body().at("/state/current").asInt() == 100);
    Map<String, ?> others = Map.of("from", List.of("node-1", "node-2"));
    members.http(3).post("/v1/faults/partition", others).expectSuccess();
    for (int node : List.of(1, 3)) {
      members.http(node).post(wallet, Map.of("command", "save", "amount", 70)).expectSuccess();
    }
    members.http(3).delete("/v1/faults").expectSuccess();
  }

  private void awaitSavings(String id, int savings) throws Exception {
    String wallet = "/v1/entities/wallet/" + id;
    for (int node = 1; node <= 3; node++) {
      JsonHttp http = members.http(node);
      Members.await(
          "all events", () -> http.get(wallet + "/history").body().path("events").size() == 5);
      assertThat(http.get(wallet).body().path("state"))
          .hasToString("{\"current\":30,\"savings\":" + savings + "}");
    }
  }
}
