package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RoundsTest {
  private long now;
  private final List<Runnable> timers = new ArrayList<>();
  private final Rounds rounds = new Rounds(() -> now, timers::add);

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
}
