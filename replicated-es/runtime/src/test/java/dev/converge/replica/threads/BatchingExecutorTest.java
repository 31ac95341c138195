package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class BatchingExecutorTest {
  private final Queue<Runnable> started = new ArrayDeque<>();
  private final Queue<Runnable> timers = new ArrayDeque<>();
  private final List<Integer> ran = new ArrayList<>();
  private long nanos;

  private final BatchingExecutor executor =
      new BatchingExecutor(
          new Scheduler() {
            @Override
            public long nanoTime() {
              return nanos;
            }

            @Override
            public void execute(Runnable task) {
              started.add(task);
            }

            @Override
            public void later(Duration delay, Runnable task) {
              timers.add(task);
            }
          },
          2);

  private void submit(int tasks) {
    IntStream.range(0, tasks).forEach(i -> executor.execute(() -> ran.add(i)));
  }

  @Test
  void a_burst_wakes_one_thread_and_a_single_task_needs_no_timer() {
    submit(1);
    started.remove().run();
    assertThat(timers).isEmpty();

    submit(BatchingExecutor.DEPTH);
    assertThat(started).hasSize(1);
    started.remove().run();
    timers.remove().run();
    assertThat(ran).hasSize(1 + BatchingExecutor.DEPTH);
    assertThat(started).isEmpty();
    assertThat(timers).isEmpty();
  }

  @Test
  void a_long_queue_gets_all_processors_and_no_more() {
    submit(1_000);
    assertThat(started).hasSize(2);
    while (!started.isEmpty()) {
      started.remove().run();
    }
    assertThat(ran).hasSize(1_000).isSorted();
  }

  @Test
  void a_runner_of_slow_tasks_lets_the_other_work_of_the_pool_go_first() {
    IntStream.range(0, 3)
        .forEach(i ->
            executor.execute(() -> {
              ran.add(i);
              nanos += Duration.ofMillis(20).toNanos();
            }));
    started.add(() -> ran.add(-1));
    while (!started.isEmpty()) {
      started.remove().run();
    }
    assertThat(ran).containsExactly(0, -1, 1, 2);
  }

  @Test
  void tasks_that_block_hold_up_no_other_and_none_is_lost() throws Exception {
    ExecutorService pool = Executors.newFixedThreadPool(8);
    try {
      BatchingExecutor real = new BatchingExecutor(Scheduler.on(pool), 1);
      CountDownLatch quick = new CountDownLatch(100_000);
      CountDownLatch blocked = new CountDownLatch(5);
      for (int i = 0; i < 5; i++) {
        real.execute(() -> {
          try {
            quick.await();
            blocked.countDown();
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
      }
      IntStream.range(0, 100_000).parallel().forEach(i -> real.execute(quick::countDown));
      blocked.await();
      assertThat(quick.getCount()).isZero();
    } finally {
      pool.shutdownNow();
    }
  }
}
