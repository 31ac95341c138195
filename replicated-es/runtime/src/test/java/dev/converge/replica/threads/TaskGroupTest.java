package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class TaskGroupTest {
  private static final Duration LIMIT = Duration.ofSeconds(20);

  private final Queue<Runnable> pool = new ArrayDeque<>();
  private final List<String> ran = new ArrayList<>();
  private final CompletableFuture<Throwable> firstEnded = new CompletableFuture<>();
  private final CompletableFuture<Throwable> secondEnded = new CompletableFuture<>();
  private final TaskGroup first = new TaskGroup("first", pool::add, 1, firstEnded);
  private final TaskGroup second = new TaskGroup("second", pool::add, 1, secondEnded);

  private void queue(TaskGroup group, String... names) {
    for (String name : names) {
      group.execute(() -> ran.add(name));
    }
  }

  private void runPool() {
    while (!pool.isEmpty()) {
      pool.remove().run();
    }
  }

  @Test
  void a_group_with_a_backlog_takes_turns_with_the_others() {
    queue(first, "a1", "a2", "a3");
    queue(second, "b1");
    assertThat(pool).hasSize(2);

    runPool();
    assertThat(ran).containsExactly("a1", "b1", "a2", "a3");
  }

  @Test
  void closing_drops_only_the_tasks_of_that_group() {
    queue(first, "a1", "a2");
    queue(second, "b1");
    first.close();
    queue(first, "a3");
    queue(second, "b2");

    runPool();
    assertThat(ran).containsExactly("b1", "b2");
  }

  @Test
  void an_exception_ends_nothing_and_an_error_ends_only_its_owner() {
    Error error = new StackOverflowError("expected by the test");
    first.execute(() -> {
      throw error;
    });
    second.execute(() -> {
      throw new IllegalStateException("expected by the test");
    });
    queue(second, "b1");

    runPool();
    assertThat(firstEnded).isCompletedWithValue(error);
    assertThat(secondEnded).isNotDone();
    assertThat(ran).containsExactly("b1");
  }

  @Test
  void an_interrupt_does_not_reach_the_next_task_on_the_thread() {
    first.execute(first::interrupt);
    second.execute(() -> ran.add("interrupted: " + Thread.currentThread().isInterrupted()));

    runPool();
    assertThat(ran).containsExactly("interrupted: false");
  }

  @Test
  void blocked_groups_do_not_starve_another_and_can_be_awaited() throws Exception {
    ThreadScheduler timer = new ThreadScheduler("test-timer", 1, new CompletableFuture<>());
    CompletableFuture<Boolean> mayEnd = new CompletableFuture<>();
    try (BlockingPool shared = new BlockingPool("test-pool", 1, Duration.ofMillis(5), timer)) {
      List<TaskGroup> blocked = new ArrayList<>();
      for (int i = 0; i < 3; i++) {
        CompletableFuture<Boolean> began = new CompletableFuture<>();
        TaskGroup group = new TaskGroup("blocked", shared, 1, firstEnded);
        group.execute(() -> {
          began.complete(true);
          mayEnd.join();
        });
        assertThat(began.get(20, TimeUnit.SECONDS)).isTrue();
        blocked.add(group);
      }

      CompletableFuture<Boolean> served = new CompletableFuture<>();
      new TaskGroup("healthy", shared, 1, secondEnded).execute(() -> served.complete(true));
      assertThat(served.get(20, TimeUnit.SECONDS)).isTrue();

      blocked.forEach(TaskGroup::close);
      assertThat(blocked).noneMatch(group -> group.awaitIdle(Duration.ZERO));
      mayEnd.complete(true);
      assertThat(blocked).allMatch(group -> group.awaitIdle(LIMIT));
    } finally {
      mayEnd.complete(true);
      timer.shutdownNow();
    }
  }
}
