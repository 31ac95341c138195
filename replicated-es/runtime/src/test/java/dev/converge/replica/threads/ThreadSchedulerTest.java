package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class ThreadSchedulerTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final ThreadScheduler thread = new ThreadScheduler("test", 1, new CompletableFuture<>());
  private final Semaphore runs = new Semaphore(0);
  private final Runnable task = runs::release;

  @AfterEach
  void stop() {
    thread.shutdownNow();
  }

  @Test
  void requests_for_a_task_share_one_run_at_the_earliest_time() throws Exception {
    thread.within(HOUR, task);
    thread.within(HOUR.multipliedBy(2), task);
    assertThat(thread.getQueue()).hasSize(1);

    thread.within(Duration.ZERO, task);
    assertThat(runs.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
    assertThat(thread.getQueue()).isEmpty();

    thread.within(Duration.ZERO, task);
    assertThat(runs.tryAcquire(20, TimeUnit.SECONDS)).isTrue();
  }

  @Test
  void aligned_intervals_count_from_the_creation_of_the_scheduler() {
    long before = System.nanoTime();
    ThreadScheduler created = new ThreadScheduler("test", 1, new CompletableFuture<>());

    Duration left = created.untilMultipleOf(HOUR);

    assertThat(left).isBetween(HOUR.minusNanos(System.nanoTime() - before), HOUR);
  }

  @Test
  void delayed_tasks_are_dropped_after_a_shutdown() {
    thread.shutdown();
    thread.later(HOUR, task);
    thread.within(HOUR, task);

    assertThat(thread.getQueue()).isEmpty();
  }
}
