package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.RestartingNode;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** The alarms that a release has stored after an operator's mistakes outlast the upgrade. */
@Tag("integration")
class ReleasedAlarmsTest {
  private final List<RestartingNode> running = new ArrayList<>();

  @TempDir private Path folder;

  static List<Release> releases() {
    return List.of(Release.SIXTH, Release.SEVENTH);
  }

  @AfterEach
  void stop() {
    running.forEach(RestartingNode::stop);
  }

  @ParameterizedTest
  @MethodSource("releases")
  void aForeignPeerAndUnrecoveredWritesAreKnownBeforeThatPeerStarts(Release release)
      throws Exception {
    Release split = release.part("split");
    Members members = Members.onSqliteFixture(split, folder);
    running.add(members.builder(1).startRestarting());
    running.add(members.builder(3).startRestarting());
    Members.await("the alarm", () -> members.alarms(1).contains("'converge rejoin' on node-2"));
    Members.await("the alarm", () -> members.alarms(3).contains("the cluster may lack"));

    running.add(members.builder(2).startRestarting());
    Members.await("the alarm", () -> members.alarms(2).contains("'converge rejoin' on this node"));
    members.rejoin(2);
    for (int node = 1; node <= 3; node++) {
      members.awaitCount(node, SplitFixtureWriter.COUNTER, 3);
    }
    new RecordedAnswers(split).awaitAll(members);
    Members.await("the end of the alarm", () -> members.alarms(1).equals("[]"));
    assertThat(members.alarms(3)).contains("the cluster may lack");
  }

  @ParameterizedTest
  @MethodSource("releases")
  void membersWithDifferentBranchesOfALogStillNameThemAndCanRejoin(Release release)
      throws Exception {
    Release forked = release.part("forked");
    Members members = Members.onSqliteFixture(forked, folder);
    running.add(members.builder(1).startRestarting());
    running.add(members.builder(2).startRestarting());
    for (int node : new int[] {1, 2}) {
      Members.await("the alarm", () -> members.alarms(node).contains("older copy of its data"));
      new RecordedAnswers(forked).await(node, members.http(node), path -> true);
    }

    running.add(members.builder(3).startRestarting());
    members.rejoin(2);
    for (int node = 1; node <= 3; node++) {
      members.awaitCount(node, path("counter", "first"), 1);
      members.awaitCount(node, path("counter", "second"), 1);
    }
  }
}
