package dev.converge.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.testing.Requests;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;

/**
 * A hub of the JavaScript client that loses its uplink for the whole run, while its terminals and
 * an office have edited one Yjs document. {@code lifecycle-site.js} checks what the devices show.
 */
final class Site {
  private static final List<String> ENTITIES = List.of("ydoc/site", "counter/site");

  private final ClockedCluster cluster;
  private final TestClock clock;
  private final Path folder;
  private final Map<String, JsonNode> states = new HashMap<>();

  Site(ClockedCluster cluster, TestClock clock, Path folder) {
    this.cluster = cluster;
    this.clock = clock;
    this.folder = folder;
  }

  static void assumeInstalled() {
    assumeTrue(
        Files.isDirectory(Path.of("../../node_modules/ws")),
        "needs Node.js, and 'npm ci' in the root of the repository");
  }

  void leave() throws Exception {
    run("leave", 0);
    assertThat(states.get("ydoc/site").path("chunks")).as("the office's snapshot").hasSize(1);
    for (int node : cluster.running()) {
      verify(node);
      cluster.awaitRelease(node);
    }
  }

  void comeBack() throws Exception {
    cluster.awaitCompaction("ydoc/site");
    run("return", 2);
  }

  /** Checks that a node still has the states that the devices last saw. */
  void verify(int node) {
    states.forEach((entity, state) ->
        assertThat(cluster.read(node, entity).expect(200).body().path("state"))
            .as("%s at %s", entity, cluster.name(node))
            .isEqualTo(state));
  }

  private void run(String step, int node) throws Exception {
    Path log = folder.resolve("site.log");
    Process process =
        new ProcessBuilder(
                "node",
                "../../edge/js/test/lifecycle-site.js",
                step,
                folder.resolve("site.db").toString(),
                cluster.uri(node, "").toString(),
                Accounts.OPERATOR,
                String.valueOf(clock.offsetMillis()))
            .redirectErrorStream(true)
            .redirectOutput(log.toFile())
            .start();
    try {
      boolean passed = process.waitFor(10, TimeUnit.MINUTES) && process.exitValue() == 0;
      assertThat(passed).as("%s", Files.readString(log)).isTrue();
    } finally {
      process.destroyForcibly();
    }
    for (String entity : ENTITIES) {
      Requests.Response response = cluster.read(node, entity).expect(200);
      cluster.acknowledge(response.context());
      states.put(entity, response.body().path("state"));
    }
    cluster.settle();
  }
}
