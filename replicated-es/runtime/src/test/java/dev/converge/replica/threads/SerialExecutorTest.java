package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Delayed;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class SerialExecutorTest {
  private static final Duration HOUR = Duration.ofHours(1);

  private final CompletableFuture<Throwable> nodeEnded = new CompletableFuture<>();
  private final CompletableFuture<Throwable> firstEnded = new CompletableFuture<>();
  private final CompletableFuture<Throwable> secondEnded = new CompletableFuture<>();
  private final long origin = System.nanoTime() - Duration.ofMinutes(40).toNanos();
  private final ThreadScheduler thread = new ThreadScheduler("test-loop", 1, origin, nodeEnded);
  private final SerialExecutor first = new SerialExecutor("first", thread, thread, firstEnded);
  private final SerialExecutor second = new SerialExecutor("second", thread, thread, secondEnded);
  private final List<String> ran = new CopyOnWriteArrayList<>();

  @AfterEach
  void stop() {
    thread.shutdownNow();
  }

  private static void drain(Scheduler loop) {
    CompletableFuture.runAsync(() -> {}, loop).orTimeout(20, TimeUnit.SECONDS).join();
  }

  @Test
  void closing_removes_only_the_timers_of_that_loop_from_the_queue() {
    first.later(HOUR, () -> {});
    first.aligned(HOUR, () -> {});
    second.later(HOUR, () -> {});
    assertThat(thread.getQueue()).hasSize(3);

    first.close();
    first.later(HOUR, () -> {});
    assertThat(thread.getQueue()).hasSize(1);
  }

  @Test
  void closing_drops_only_the_queued_tasks_of_that_loop() {
    CompletableFuture<Boolean> mayGoOn = new CompletableFuture<>();
    second.execute(mayGoOn::join);
    first.execute(() -> ran.add("first"));
    second.execute(() -> ran.add("second"));

    first.close();
    mayGoOn.complete(true);
    drain(second);
    assertThat(ran).containsExactly("second");
  }

  @Test
  void an_error_ends_only_the_loop_of_its_task() {
    Error error = new StackOverflowError("expected by the test");
    first.execute(() -> {
      throw error;
    });

    drain(second);
    assertThat(firstEnded).isCompletedWithValue(error);
    assertThat(secondEnded).isNotDone();
    assertThat(nodeEnded).isNotDone();
  }

  @Test
  void an_aligned_task_is_due_at_the_next_multiple_of_its_interval() {
    first.aligned(HOUR, () -> {});

    Delayed timer = (Delayed) thread.getQueue().element();
    assertThat(timer.getDelay(TimeUnit.MINUTES)).isBetween(10L, 20L);
  }

  @Test
  void a_task_that_closes_its_executor_does_not_wait_for_itself() {
    CompletableFuture<Boolean> isIdle =
        CompletableFuture.supplyAsync(
            () -> {
              first.close();
              return first.awaitIdle(HOUR);
            },
            first);

    assertThat(isIdle.orTimeout(20, TimeUnit.SECONDS).join()).isTrue();
  }

  @Test
  void a_repeated_task_outlasts_its_failures() {
    CompletableFuture<Boolean> ranAgain = new CompletableFuture<>();
    first.repeat(
        Duration.ZERO,
        Duration.ofMillis(1),
        () -> {
          if (ran.isEmpty()) {
            ran.add("failed");
            throw new IllegalStateException("expected by the test");
          }
          ranAgain.complete(true);
        });

    assertThat(ranAgain.orTimeout(20, TimeUnit.SECONDS).join()).isTrue();
    assertThat(firstEnded).isNotDone();
  }
}
