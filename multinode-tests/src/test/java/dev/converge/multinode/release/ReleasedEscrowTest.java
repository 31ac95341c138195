package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.ConvergeNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An escrow while node 3 runs 0.7.0, after its upgrade, and after its rollback. */
@Tag("integration")
class ReleasedEscrowTest {
  private static final String TEA = "/v1/entities/escrow/tea";
  private static final String JAM = "/v1/entities/escrow/jam";

  private final List<ConvergeNode> running = new ArrayList<>();
  private Members members;

  @AfterEach
  void stop() {
    running.forEach(ConvergeNode::stop);
  }

  @Test
  void newCommandsWaitForTheLastUpgradeAndTheOthersAllowARollback(@TempDir Path folder)
      throws Exception {
    members = new Members(folder);
    running.add(members.start(1));
    running.add(members.start(2));
    try (ReleasedNode _ = ReleasedNode.start(Release.SEVENTH, members.config(3))) {
      awaitReady(3);
      assertThat(run(1, TEA, Map.of("command", "add", "amount", 30)).at("/state/added"))
          .hasToString("30");
      assertThat(run(3, TEA, Map.of("command", "take", "amount", 20)).at("/state/sold"))
          .hasToString("20");
      awaitSold(1, 20);
      run(1, TEA, Map.of("command", "return", "amount", 2));
      awaitSold(3, 18);
      JsonNode refusal = run(1, JAM, Map.of("command", "close"));
      assertThat(refusal.path("code").asText()).isEqualTo("not-upgraded");
      assertThat(refusal.path("detail").asText()).contains("node-3 runs an older version");
    }

    running.add(members.start(3));
    awaitReady(3);
    Members.await(
        "the closure",
        () -> run(1, JAM, Map.of("command", "close")).at("/state/closed").asBoolean());
    run(3, TEA, Map.of("command", "return", "amount", 3));
    awaitSold(1, 15);
    running.removeLast().stop();

    try (ReleasedNode _ = ReleasedNode.start(Release.SEVENTH, members.config(3))) {
      awaitReady(3);
      Members.await(
          "all stock at node 3",
          () -> run(3, TEA, Map.of("command", "take", "amount", 15)).has("state"));
      awaitSold(1, 30);
    }
  }

  private JsonNode run(int node, String path, Map<String, ?> command) {
    return members.http(node).post(path + "?timeout=30s", command).body();
  }

  private void awaitReady(int node) throws Exception {
    String write = "/v1/entities/counter/ready?write=final&timeout=5s";
    Members.await(
        "a final write",
        () -> members.http(node).post(write, Map.of("command", "increment")).status() == 200);
  }

  private void awaitSold(int node, int units) throws Exception {
    Members.await(
        units + " sold at node " + node,
        () -> members.http(node).get(TEA).body().at("/state/sold").asInt() == units);
  }
}
