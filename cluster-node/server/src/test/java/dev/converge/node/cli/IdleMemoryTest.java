package dev.converge.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class IdleMemoryTest {
  /** Takes B for a busy tick and a dot for an idle one; marks the ticks that return memory. */
  private static String returns(String ticks) {
    return returns(ticks, Duration.ofMinutes(1));
  }

  private static String returns(String ticks, Duration idleTime) {
    IdleMemory memory = new IdleMemory(idleTime);
    StringBuilder result = new StringBuilder();
    Duration cpu = Duration.ZERO;
    for (int i = 0; i < ticks.length(); i++) {
      char tick = ticks.charAt(i);
      cpu = cpu.plusMillis(tick == 'B' ? 2_000 : 200);
      result.append(memory.isDue(cpu) ? '!' : tick);
    }
    return result.toString();
  }

  @Test
  void memoryIsReturnedAfterEachPeriodOfWork() {
    assertThat(returns("BB.......B.....")).isEqualTo("BB..!....B..!..");
  }

  @Test
  void shortPausesDoNotCount() {
    assertThat(returns("B..B..B..B")).doesNotContain("!");
  }

  @Test
  void theCollectionItselfIsNotWork() {
    assertThat(returns("B...B.....B.......")).isEqualTo("B..!B....!B.......");
  }

  @Test
  void theMemoryOfEvictedEntitiesIsReturnedLaterAndThenNothingIsCollected() {
    assertThat(returns("B" + ".".repeat(109))).isEqualTo("B..!.....!" + ".".repeat(100));
  }

  @Test
  void theSecondReturnFollowsTheIdleTimeOfEntities() {
    assertThat(returns("B............", Duration.ofSeconds(70))).isEqualTo("B..!.......!.");
    assertThat(returns("B............", Duration.ofSeconds(1))).isEqualTo("B..!.........");
  }
}
