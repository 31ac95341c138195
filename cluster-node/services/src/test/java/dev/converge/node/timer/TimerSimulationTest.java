package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import org.junit.jupiter.api.Test;

class TimerSimulationTest {
  private static final long SEED = Long.getLong("converge.seed", 20_261_226);
  private static final int HISTORIES = Integer.getInteger("converge.histories", 15);

  /** Returns the number of duplicates in the histories from {@code first} on. */
  private static int run(long first, int histories, boolean hasFaults, boolean keepsDeadline) {
    int duplicates = 0;
    for (long seed = first; seed < first + histories; seed++) {
      try {
        duplicates += new TimerSimulation(seed, hasFaults, keepsDeadline).run().duplicates();
      } catch (AssertionError e) {
        throw new AssertionError(
            "replay with -Dtest=TimerSimulationTest -Dconverge.seed="
                + seed
                + ": "
                + e.getMessage(),
            e);
      }
    }
    return duplicates;
  }

  @Test
  void everyTimerTakesEffectOnceThroughNetworkPartitionsRestartsAndLongOutages() {
    assertThat(run(SEED, HISTORIES, true, true)).as("firings on both sides").isPositive();
  }

  @Test
  void aHealthyClusterFiresEveryTimerOnOneNode() {
    assertThat(run(SEED, 5, false, true)).isZero();
  }

  @Test
  void theRequestIdAloneLetsATimerTakeEffectTwiceAfterTheWindow() {
    assertThatThrownBy(() -> run(1, 200, true, false)).hasMessageContaining("effects of");
  }
}
