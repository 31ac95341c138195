package dev.converge.examples.readmodel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("integration")
class ReadModelTest {
  @Test
  void theTableFollowsTheCartsThroughARestartOfTheFirstNode() {
    Run run = Run.of(new ReadModel());

    assertThat(run.lines())
        .containsSubsequence(
            "   The table has 10 of 10 items.",
            "   The table has 20 of 20 items.",
            "   The table has 30 of 30 items.");
    assertThat(run.exit()).isZero();
  }
}
