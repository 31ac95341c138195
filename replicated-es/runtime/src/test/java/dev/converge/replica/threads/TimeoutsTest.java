package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class TimeoutsTest implements Scheduler {
  private static final Duration HOUR = Duration.ofHours(1);

  private final Timeouts timeouts = new Timeouts(this);
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private long now;

  @Override
  public long nanoTime() {
    return now;
  }

  @Override
  public void later(Duration delay, Runnable task) {
    timers.add(task);
  }

  @Override
  public void execute(Runnable task) {
    task.run();
  }

  private static void assertTimesOut(CompletableFuture<?> response) {
    assertThat(response)
        .failsWithin(Duration.ofMinutes(1))
        .withThrowableOfType(ExecutionException.class)
        .withCauseInstanceOf(TimeoutException.class);
  }

  @Test
  void requestsShareOneTimerAndEachKeepsItsDeadline() {
    for (int round = 0; round < 2; round++) {
      CompletableFuture<String> late = timeouts.limit(new CompletableFuture<>(), HOUR);
      CompletableFuture<String> done = timeouts.limit(new CompletableFuture<>(), HOUR);
      CompletableFuture<String> patient =
          timeouts.limit(new CompletableFuture<>(), HOUR.multipliedBy(2));
      done.complete("in time");
      assertThat(timers).hasSize(1);

      now += HOUR.toNanos();
      timers.remove().run();

      assertTimesOut(late);
      assertThat(done).isCompletedWithValue("in time");
      assertThat(patient.complete("in time")).isTrue();
    }
  }

  @Test
  void aShortLimitDoesNotWaitForThatTimer() {
    assertTimesOut(timeouts.limit(new CompletableFuture<>(), Timeouts.DELAY));
    assertThat(timers).isEmpty();
  }
}
