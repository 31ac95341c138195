package dev.converge.node.lifecycle;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.Main;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;

/** An export from one cluster and its import into another, through the command line. */
final class Transfer {
  private Transfer() {}

  /**
   * Copies a type, and checks that the target then has the expected states.
   *
   * @param file its extension selects the format
   */
  static void verify(
      ClockedCluster source,
      ClockedCluster target,
      String type,
      Path file,
      Map<String, JsonNode> expected)
      throws IOException {
    String token = source.accounts().operatorFile().toString();
    converge("export", type, "--out", file.toString(), "--url", url(source), "--token-file", token);
    converge("import", type, file.toString(), "--url", url(target));
    String what = "the import of " + Files.readString(file);
    // An empty cart needs no command, so the target does not list it.
    assertThat(target.states(0, type).keySet()).as("%s", what).isSubsetOf(expected.keySet());
    for (Map.Entry<String, JsonNode> entity : expected.entrySet()) {
      JsonNode read = target.read(0, type + "/" + entity.getKey()).expect(200).body();
      assertThat(read.path("state")).as("%s", what).isEqualTo(entity.getValue());
    }
  }

  private static String url(ClockedCluster cluster) {
    return cluster.uri(0, "").toString();
  }

  static void converge(String... arguments) {
    assertThat(Main.run(Main.class, RestartingNode::start, arguments))
        .as("the exit code of converge %s", String.join(" ", arguments))
        .isZero();
  }
}
