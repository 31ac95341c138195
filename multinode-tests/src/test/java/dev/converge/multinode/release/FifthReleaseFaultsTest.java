package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RestartingNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Current nodes open clusters in which release 5 has left a fault. */
@Tag("integration")
class FifthReleaseFaultsTest {
  private final List<RestartingNode> running = new ArrayList<>();

  @TempDir private Path folder;

  @AfterEach
  void stop() {
    running.forEach(RestartingNode::stop);
  }

  private Members open(Release fixture) throws Exception {
    Members members = Members.onSqliteFixture(fixture, folder);
    for (int node = 1; node <= 3; node++) {
      running.add(members.builder(node).startRestarting());
    }
    return members;
  }

  /** Two nodes withdrew 70 of 100 concurrently, after which the release responded with 500. */
  @Test
  void anEntityWhoseHandlerThrewBecomesReadableAndItsEventCanBeDismissed() throws Exception {
    Release fixture = Release.FIFTH.part("unreadable");
    Members members = open(fixture);
    new RecordedAnswers(fixture).awaitAll(members);
    String account = path("account", "a");
    for (int node = 1; node <= 3; node++) {
      assertThat(members.http(node).get(account).body().path("state").asInt()).isEqualTo(30);
    }

    String conflict =
        members.http(1).get(account + "/conflicts").body().at("/conflicts/0/id").asText();
    members.http(1).post("/v1/conflicts/" + conflict, Map.of("choose", "as-it-is")).expectSuccess();
    Members.await(
        "the decision",
        () -> members.http(3).get(account + "/conflicts").body().path("conflicts").isEmpty());
    assertThat(members.http(3).get(account).body().path("state").asInt()).isEqualTo(30);
  }

  /** Node 3 belongs to another replica set, and the release raised no alarm. */
  @ParameterizedTest
  @ValueSource(strings = {"started-alone", "missed-restore"})
  void aSplitClusterNamesTheRemedyAndMergesAllWrites(String cause) throws Exception {
    Release fixture = Release.FIFTH.part(cause);
    Members members = open(fixture);
    Members.await("the alarm", () -> members.alarms(1).contains("'converge rejoin' on node-3"));
    Members.await("the alarm", () -> members.alarms(3).contains("'converge rejoin' on this node"));

    members.rejoin(3);
    for (int node = 1; node <= 3; node++) {
      int asked = node;
      members.awaitCount(node, path("counter", "c"), 3);
      Members.await("the end of the alarm", () -> members.alarms(asked).equals("[]"));
    }
    new RecordedAnswers(fixture).awaitAll(members);
    members
        .http(3)
        .post(path("counter", "c") + "?write=final", Map.of("command", "increment"))
        .expectSuccess();
  }
}
