package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.timer.WrongClockSimulation.Rules;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

@Tag("integration")
class WrongClockSimulationTest {
  private static final long FIRST = Long.getLong("converge.seed", 1);
  private static final long SEEDS = Long.getLong("converge.seeds", 500);

  private static void play(Rules rules, long first, long seeds) {
    for (long seed = first; seed < first + seeds; seed++) {
      try {
        new WrongClockSimulation(seed, rules).run();
      } catch (AssertionError e) {
        throw new AssertionError(
            "Replay with -Dconverge.seed=%s -Dconverge.seeds=1. %s".formatted(seed, e.getMessage()),
            e);
      }
    }
  }

  @Test
  void nothingExpiresEarlyAndALeaseHasOneHolder() {
    play(Rules.ALL, FIRST, SEEDS);
  }

  @ParameterizedTest
  @EnumSource(names = "ALL", mode = EnumSource.Mode.EXCLUDE)
  void eachProtectionIsNeeded(Rules rules) {
    assertThatThrownBy(() -> play(rules, 1, 500))
        .hasMessageContaining(rules.name().startsWith("LEASE") ? "holders" : "the true age");
  }
}
