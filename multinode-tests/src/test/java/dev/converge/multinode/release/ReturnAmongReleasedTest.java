package dev.converge.multinode.release;

import static org.assertj.core.api.Assertions.assertThat;

import com.typesafe.config.ConfigFactory;
import dev.converge.node.RestartingNode;
import dev.converge.pekko.journal.JournalDatabase;
import dev.converge.pekko.membership.Handover;
import dev.converge.pekko.wire.Forms;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A current node returns in place to members that run 0.6.0, and is then rolled back. */
@Tag("integration")
class ReturnAmongReleasedTest {
  private static final String SUSPENDS = "converge.replicas.suspend-after = 10s";
  private static final String COUNTER = "/v1/entities/counter/c";
  private static final String SECRET = "/v1/entities/counter/secret";

  private final List<ReleasedNode> released = new ArrayList<>();

  @TempDir private Path folder;
  private Members members;

  @AfterEach
  void stop() {
    released.forEach(ReleasedNode::kill);
  }

  @Test
  void itsWritesAndItsErasureReachTheMembersOnce() throws Exception {
    Release.SIXTH.requireJars();
    members = new Members(folder);
    released.add(ReleasedNode.start(Release.SIXTH, members.config(1), SUSPENDS));
    released.add(ReleasedNode.start(Release.SIXTH, members.config(2), SUSPENDS));
    RestartingNode current =
        members.builder(3).settings(ConfigFactory.parseString(SUSPENDS)).startRestarting();
    try {
      Members.await(
          "the format of suspensions",
          () ->
              members.http(1).get("/v1/replicas").body().at("/forms/written").asInt()
                  >= Forms.RETURNS);
      increment(3, SECRET + "?write=final&timeout=30s");
      members
          .http(3)
          .post("/v1/faults/partition", Map.of("from", List.of("node-1", "node-2")))
          .expectSuccess();
      increment(3, COUNTER);
      members.http(3).post(SECRET + "/erase", Map.of("reason", "asked")).expectSuccess();
      increment(1, COUNTER);
      Members.await("the suspension", () -> members.suspended(1).equals(List.of("node-3")));

      current.node().faults().heal();

      awaitEverywhere(2);
    } finally {
      current.stop();
    }
    try (JournalDatabase journal =
        JournalDatabase.open(folder.resolve("node-3"), "node-3", () -> 0)) {
      assertThat(Handover.removedTailOf(journal)).isPresent();
    }
    released.add(ReleasedNode.start(Release.SIXTH, members.config(3), SUSPENDS));
    increment(1, COUNTER);
    awaitEverywhere(3);
  }

  private void increment(int node, String path) {
    members.http(node).post(path, Map.of("command", "increment")).expectSuccess();
  }

  private void awaitEverywhere(int value) throws Exception {
    for (int node : List.of(1, 2, 3)) {
      Members.await(
          "the count " + value + " and the erasure at node " + node,
          () -> {
            try {
              return members.http(node).get(COUNTER).body().at("/state/value").asInt() == value
                  && members.http(node).get(SECRET).status() == 410;
            } catch (UncheckedIOException e) {
              return false; // the node restarts to return
            }
          });
    }
  }
}
