package dev.converge.examples.takeover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs a Pekko Persistence application on H2, and then a node in this JVM. */
@Tag("integration")
class TakeOverTest {
  @Test
  void aRunningClusterMovesItsDataOnce() {
    Run run = Run.of(new SideBySide());

    assertThat(run.lines())
        .containsSubsequence(
            "   Visits on Pekko: {home=3}",
            "   Cart on Pekko: Removed[item=milk] {tea=2}",
            "   node-3: visits {home=6}, cart {bread=3, tea=2}");
    assertThat(run.exit()).isZero();
  }

  @Test
  void aNodeHasTheHistoriesOfTheOldApplicationAndGoesOn() {
    Run run = Run.of(new TakeOver());

    assertThat(run.lines())
        .containsSubsequence(
            "   ada: Removed[item=milk] {tea=2}",
            "   bob: [Added[item=salt, quantity=5], CheckedOut[items={salt=5}]]",
            "   {\"bread\":1,\"tea\":2}");
    assertThat(run.exit()).isZero();
  }
}
