package dev.converge.node.wiring;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;

class LagWatchTest {
  private final AtomicLong now = new AtomicLong();
  private final List<CompletableFuture<Boolean>> rounds = new ArrayList<>();
  private final LagWatch watch = new LagWatch(Duration.ofSeconds(40), this::newRound, now::get);

  private CompletionStage<?> newRound() {
    CompletableFuture<Boolean> round = new CompletableFuture<>();
    rounds.add(round);
    return round;
  }

  private void tickAt(int seconds) {
    now.set(Duration.ofSeconds(seconds).toNanos());
    watch.tick();
  }

  @Test
  void aStartingNodeLagsUntilItHasCaughtUp() {
    tickAt(0);
    rounds.get(0).completeExceptionally(new TimeoutException());
    tickAt(1);
    assertThat(watch.isLagging()).isTrue();

    rounds.get(1).complete(true);
    assertThat(watch.isLagging()).isFalse();
  }

  @Test
  void theLagCountsFromTheBeginningOfTheLastSuccessfulRound() {
    tickAt(0);
    tickAt(5);
    rounds.get(0).complete(true);
    tickAt(9);
    assertThat(rounds).hasSize(1);

    tickAt(40);
    assertThat(watch.isLagging()).isFalse();
    tickAt(41);
    assertThat(watch.isLagging()).isTrue();

    rounds.get(1).complete(true);
    assertThat(watch.isLagging()).isFalse();
  }

  @Test
  void aNodeWithoutOpenPartitionsHasNotCaughtUp() {
    assertThat(LagWatch.catchUp(List.of()).toCompletableFuture().isCompletedExceptionally())
        .isTrue();
  }
}
