package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TimerRulesTest {
  @Test
  void theNextRoundIsFoundWithFewQuestions() {
    for (long fired : new long[] {1, 2, 3, 4, 7, 8, 100_000}) {
      List<Long> asked = new ArrayList<>();
      CompletionStage<Long> next =
          TimerRules.nextRound(
              round -> CompletableFuture.completedFuture(asked.add(round) && round <= fired));
      assertThat(next.toCompletableFuture().join()).isEqualTo(fired + 1);
      assertThat(asked).hasSizeLessThan(40);
    }
  }

  private static final List<String> NODES = List.of("node-1", "node-2", "node-3");
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");

  private static int rank(String id, String self, List<String> reachable) {
    return TimerRules.rank(id, self, reachable.stream().filter(it -> !it.equals(self)).toList());
  }

  @Test
  void everyEntityHasOneNodeAtEachRank() {
    for (int i = 0; i < 100; i++) {
      String id = "lot-" + i;
      assertThat(NODES.stream().map(node -> rank(id, node, NODES)).toList())
          .containsExactlyInAnyOrder(0, 1, 2);
    }
  }

  @Test
  void nodesComeFirstForEqualSharesOfTheEntities() {
    for (String node : NODES) {
      assertThat(IntStream.range(0, 9_000).filter(i -> rank("lot-" + i, node, NODES) == 0).count())
          .isBetween(2_700L, 3_300L);
    }
  }

  @Test
  void aNodeKeepsItsEntitiesWhenAnotherIsUnreachable() {
    for (int i = 0; i < 100; i++) {
      String id = "lot-" + i;
      assertThat(rank(id, "node-1", List.of("node-1", "node-2")))
          .isLessThanOrEqualTo(rank(id, "node-1", NODES));
    }
  }

  @Test
  void theDeadlineIsOneWindowAfterTheDueTimeOrTheFinalTime() {
    assertThat(TimerRules.deadline(Instant.ofEpochMilli(500), 100, 60)).isEqualTo(560);
    assertThat(TimerRules.deadline(Instant.ofEpochMilli(500), 900, 60)).isEqualTo(960);
    assertThat(TimerRules.deadline(Instant.MIN, 900, 60)).isEqualTo(960);
    assertThat(TimerRules.deadline(NOW, 0, Long.MAX_VALUE)).isEqualTo(Long.MAX_VALUE);
  }

  @Test
  void failuresBackOffFromASecondToAMinute() {
    assertThat(TimerRules.retry(Outcome.FAILED, NOW, NOW)).contains(NOW.plusSeconds(1));
    assertThat(TimerRules.retry(Outcome.FAILED, NOW.minusSeconds(8), NOW))
        .contains(NOW.plusSeconds(8));
    assertThat(TimerRules.retry(Outcome.FAILED, Instant.MIN, NOW)).contains(NOW.plusSeconds(60));
  }

  @Test
  void aTimerThatMovedIsTriedAtItsNewTime() {
    assertThat(TimerRules.retry(Outcome.MOVED, NOW.plusSeconds(90), NOW))
        .contains(NOW.plusSeconds(90));
    assertThat(TimerRules.retry(Outcome.MOVED, NOW.minusSeconds(90), NOW))
        .contains(NOW.plusSeconds(1));
  }
}
