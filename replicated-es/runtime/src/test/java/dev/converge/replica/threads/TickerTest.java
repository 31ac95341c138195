package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class TickerTest {
  private final List<Runnable> timers = new ArrayList<>();
  private final List<String> ran = new ArrayList<>();
  private final Ticker ticker =
      new Ticker(task -> {
        timers.add(task);
        return () -> timers.remove(task);
      });

  @Test
  void tasks_share_one_timer_that_ends_with_the_last_of_them() {
    Runnable removeFirst = ticker.add(() -> ran.add("first"));
    Runnable removeSecond = ticker.add(() -> ran.add("second"));
    timers.forEach(Runnable::run);
    removeFirst.run();
    timers.forEach(Runnable::run);
    assertThat(ran).containsExactly("first", "second", "second");

    removeSecond.run();
    assertThat(timers).isEmpty();
  }

  @Test
  void a_failing_task_does_not_stop_the_others() {
    ticker.add(() -> {
      throw new IllegalStateException("expected by the test");
    });
    ticker.add(() -> ran.add("second"));

    timers.forEach(Runnable::run);
    assertThat(ran).containsExactly("second");
  }
}
