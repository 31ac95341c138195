package dev.converge.node.load;

import static dev.converge.node.load.CallerScheduler.LARGE;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;

/** The turns of one caller on two processors. */
class CallerTaskQueueTest {
  private static final int FIRST = 2 * CallerTaskQueue.FIRST_WINDOW;

  private long nanos;
  private int running;
  private final Deque<Runnable> timers = new ArrayDeque<>();
  private final CallerTaskQueue queue =
      new CallerTaskQueue(2, () -> nanos, (delay, task) -> timers.add(task));

  private void submit(int tasks) {
    for (int i = 0; i < tasks; i++) {
      queue.request(0).thenRun(() -> running++);
    }
  }

  private void finish(int tasks, long cost) {
    for (int i = 0; i < tasks; i++) {
      running--;
      queue.learn(cost);
      queue.release(0);
    }
  }

  @Test
  void aBurstOfLargeTasksSettlesAtOneForEachProcessor() {
    submit(300);
    assertThat(running).isEqualTo(FIRST);
    finish(FIRST + 4, 2 * LARGE);
    timers.remove().run();
    assertThat(running).isEqualTo(2);
  }

  @Test
  void smallTasksAllRunAgainSoonAfterLargeOnes() {
    submit(1_000);
    finish(20, 2 * LARGE);
    finish(500, 100);
    assertThat(running).isGreaterThan(400);
  }

  @Test
  void tasksThatOnlyWaitDoNotKeepOthersOut() {
    submit(1_000);
    for (int i = 0; i < 7; i++) {
      timers.remove().run();
    }
    assertThat(running).isEqualTo(1_000);
  }

  @Test
  void aBurstAfterAPauseStartsSlowlyAgain() {
    submit(200);
    finish(200, 100);
    nanos += CallerTaskQueue.RESTART.toNanos() + 1;
    submit(200);
    assertThat(running).isEqualTo(FIRST);
  }

  @Test
  void aSlowTaskOfACheapCallerIsNotHeldAgainstItButHasTheNextOnesMeasured() {
    assertThat(queue.needsExactCost()).isTrue();
    submit(CallerTaskQueue.TRUSTED_AFTER + 1);
    finish(CallerTaskQueue.TRUSTED_AFTER, 100);
    assertThat(queue.needsExactCost()).isFalse();

    finish(1, CallerTaskQueue.estimate(Long.MAX_VALUE));
    assertThat(queue.isExpensive(0)).isFalse();
    assertThat(queue.needsExactCost()).isTrue();
  }
}
