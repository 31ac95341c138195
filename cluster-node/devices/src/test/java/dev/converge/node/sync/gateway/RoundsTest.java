package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoundsTest {
  private long now;
  private final List<Runnable> timers = new ArrayList<>();
  private CompletableFuture<?> delivered = CompletableFuture.allOf();
  private final Rounds rounds = new Rounds(() -> now, timers::add, () -> delivered);
  private final List<Boolean> outcomes = new ArrayList<>();

  @Test
  void aFewDevicesNeverWaitHoweverFastTheyWrite() {
    for (; now < 1_000; now++) {
      assertThat(rounds.join("s" + now % (Rounds.MANY - 1))).isCompleted();
    }
  }

  @Test
  void manyDevicesStartTogetherInOrderUntilTheLoadEnds() {
    List<Integer> started = new ArrayList<>();
    IntStream.range(0, 100).forEach(i -> rounds.join("s" + i).thenRun(() -> started.add(i)));
    assertThat(started).hasSize(Rounds.MANY - 1);
    assertThat(timers).hasSize(1);

    timers.get(0).run();

    assertThat(started).hasSize(100).isSorted();
    now += 2 * Rounds.WINDOW_MILLIS;
    assertThat(rounds.join("s0")).isCompleted();
  }

  @Test
  void writersPauseWhileDeliveryLagsAndResumeInGrowingRounds() {
    lag();
    join(4 * Rounds.SMALLEST);
    assertThat(tick()).isZero();

    delivered.complete(null);

    assertThat(tick()).isEqualTo(Rounds.SMALLEST);
    assertThat(tick()).isEqualTo(2 * Rounds.SMALLEST);
    assertThat(tick()).isEqualTo(Rounds.SMALLEST);
    assertThat(outcomes).containsOnly(true);
    assertThat(timers).isEmpty();
  }

  @Test
  void writesThatWaitTooLongAreDeferred() {
    lag();
    join(Rounds.MANY);
    now += Rounds.LONGEST_WAIT + 1;

    assertThat(tick()).isEqualTo(Rounds.MANY);
    assertThat(outcomes).containsOnly(false);
  }

  /** Starts a round that is not delivered in time. */
  private void lag() {
    delivered = new CompletableFuture<>();
    join(Rounds.MANY);
    tick();
    now += Rounds.MAX_LAG + 1;
  }

  private void join(int sessions) {
    outcomes.clear();
    IntStream.range(0, sessions).forEach(i -> rounds.join("s" + i).thenAccept(outcomes::add));
  }

  /** Runs the next round, and returns the number of sessions that it decides on. */
  private int tick() {
    int before = outcomes.size();
    timers.remove(0).run();
    return outcomes.size() - before;
  }
}
