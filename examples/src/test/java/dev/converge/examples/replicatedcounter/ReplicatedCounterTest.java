package dev.converge.examples.replicatedcounter;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs three nodes in this JVM. */
@Tag("integration")
class ReplicatedCounterTest {
  @Test
  void aResetOnOneSideOfACutKeepsTheAdditionsThatItHadNotSeen() {
    Run run = Run.of(new ReplicatedCounter());

    assertThat(run.lines())
        .containsSubsequence(
            "   Values on the three nodes: [10, 10, 10]",
            "   node-3 resets the counter; local value: 0",
            "   Values on the three nodes: [7, 7, 7]",
            "   node-3:1  Reset[to=0]  preserves 5 added concurrently",
            "   The history is identical on all three nodes.");
    assertThat(run.exit()).isZero();
  }
}
