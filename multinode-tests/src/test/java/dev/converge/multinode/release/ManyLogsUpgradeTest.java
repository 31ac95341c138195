package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.multinode.suite.JsonHttp;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.testkit.NodeGroup;
import dev.converge.pekko.SessionToken;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A cluster that has more logs than 0.5.0 can name in a token, through a rolling upgrade. */
@Tag("full")
class ManyLogsUpgradeTest {
  private static final int PARTITIONS = 64;
  private static final String SETTINGS =
      "pekko.fail-mixed-versions = off, converge.partitions.count = " + PARTITIONS;

  private final NodeGroup group = new NodeGroup(3);
  private final int[] disks = new int[3];
  private SessionToken session = SessionToken.EMPTY;
  private int increments;

  @TempDir private Path folder;

  private String url(int node) {
    return "http://" + group.peers().get(node).http();
  }

  private NodeConfig config(int node) {
    NodeConfig forTours = new Members(folder).config(1);
    return group
        .config(node)
        .documents(forTours.documents())
        .httpAccess(forTours.httpAccess())
        .dataDir(folder.resolve("node-" + node + "-" + disks[node]))
        .build();
  }

  /** Writes to all partitions, and returns the tokens of the responses. */
  private List<String> incrementAll(int node) throws Exception {
    JsonHttp http = new JsonHttp(url(node));
    Members.await(
        "a member",
        () -> {
          JsonNode replicas = http.get("/v1/replicas").body();
          return replicas.path("phase").asText().equals("active")
              && replicas.path("refusesWrites").isNull();
        });
    var commands =
        IntStream.range(0, 500)
            .mapToObj(i -> Map.of("id", "c" + i, "body", Map.of("command", "increment")))
            .toList();
    List<String> tokens =
        http.post("/v1/entities/counter?write=3&timeout=60s", Map.of("commands", commands))
            .expectSuccess()
            .body()
            .findValuesAsText("context");
    assertThat(tokens).hasSameSizeAs(commands);
    tokens.forEach(token -> session = session.merge(SessionToken.parse(token)));
    increments++;
    return tokens;
  }

  @Test
  void theUpgradeShortensItsTokensAndReleasedClientsWorkAgain() throws Exception {
    Release.FIFTH.requireJars();
    List<ReleasedNode> released = new ArrayList<>();
    try {
      for (int node = 0; node < 3; node++) {
        released.add(ReleasedNode.start(Release.FIFTH, config(node), SETTINGS));
      }
      for (int node = 0; node < 3; node++) {
        incrementAll(node);
      }
      String oldToken = "";
      while (session.positions().entries().size() <= 1_000) {
        released.get(2).close();
        disks[2]++;
        released.set(2, ReleasedNode.start(Release.FIFTH, config(2), SETTINGS));
        oldToken = incrementAll(2).get(0);
      }
      for (int node = 0; node < 3; node++) {
        released.get(node).close();
        group.add(node, ConvergeNode.start(config(node), ConfigFactory.parseString(SETTINGS)));
        incrementAll(node);
      }
      Members.await(
          "short tokens",
          () -> {
            session = SessionToken.EMPTY;
            incrementAll(0);
            return session.positions().entries().size() == 3 * PARTITIONS;
          });
      for (String token : List.of(oldToken, session.text())) {
        JsonHttp reader = new JsonHttp(url(0)).with("Converge-Context", token);
        assertThat(
                reader
                    .get("/v1/entities/counter/c0?read=session")
                    .expectSuccess()
                    .body()
                    .at("/state/value")
                    .asInt())
            .isEqualTo(increments);
      }
      assertThat(Release.FIFTH.run(folder, ClientTour.class, url(2), folder.toString()))
          .contains("lib/converge-edge-client");
      assumeTrue(BrowserRelease.isAvailable(), "needs Chromium, Node.js and 'npm ci'");
      new BrowserRelease(Release.FIFTH, url(2), folder).tour();
    } finally {
      released.forEach(ReleasedNode::kill);
      group.running().forEach(group::stop);
    }
  }
}
