package dev.converge.examples.pekkocluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs three actor systems in this JVM, each with an embedded node. */
@Tag("integration")
class PekkoClusterTest {
  @Test
  void theNodesOfThreeMembersFindEachOther() {
    Run run = Run.of(new PekkoCluster());

    assertThat(run.lines())
        .contains("Each member counted one visit. Totals on the three members: [3, 3, 3]");
    assertThat(run.exit()).isZero();
  }
}
