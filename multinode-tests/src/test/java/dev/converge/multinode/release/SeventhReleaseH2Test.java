package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.path;
import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Three nodes of release 7 on H2. Node 1 was killed, node 2 is suspended and has a tail, and node 3
 * has returned from a suspension, so it has an attic.
 */
@Tag("integration")
class SeventhReleaseH2Test extends ReleasedSuspension {
  SeventhReleaseH2Test() {
    super(Release.SEVENTH.part("h2"));
  }

  @Override
  void configure() {}

  @Test
  void allNodesHaveMigratedToSqliteWithoutAnAlarm() throws Exception {
    for (int node = 1; node <= 3; node++) {
      int asked = node;
      assertThat(members.config(node).dataDir())
          .isDirectoryContaining("glob:**/journal.db")
          .isDirectoryContaining("glob:**/store.db")
          .isDirectoryNotContaining("glob:**/journal.mv.db");
      Members.await("no alarm", () -> members.alarms(asked).equals("[]"));
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"returned", "suspended"})
  void aTailIsAppliedOnceAndDoesNotOverwriteANewerWrite(String id) throws Exception {
    for (int node = 1; node <= 3; node++) {
      members.awaitCount(node, path("counter", id), 11);
      assertThat(state(node, path("profile", id)).path("fields"))
          .hasToString("{\"by\":\"majority\",\"tail\":true}");
    }
  }

  @Test
  void aRequestThatTheReleaseHasCountedIsNotCountedAgain() throws Exception {
    assertThat(members.addOnce(3).at("/state/value").asInt()).isEqualTo(5);
  }
}
