package dev.converge.examples.ordernumbers;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.examples.Run;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs three nodes and their actors in this JVM. */
@Tag("integration")
class OrderNumbersTest {
  @Test
  void oneClerkNumbersTheOrdersOfAllNodesAndAnotherGoesOnWhereItEnded() {
    Run run = Run.of(new OrderNumbers());

    assertThat(run.lines())
        .containsSubsequence(
            "   All nodes received: tea is number 1",
            "   All nodes received: jam is number 2",
            "   All nodes received: rye is number 3",
            "   All nodes received: oil is number 4",
            "   The numbers have no duplicates or gaps.");
    assertThat(run.exit()).isZero();
  }
}
