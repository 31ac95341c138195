package dev.converge.node.load;

import static dev.converge.node.load.CallerScheduler.LARGE;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallerSchedulerTest {
  private static final int PROCESSORS = Math.max(2, Runtime.getRuntime().availableProcessors());

  private final CallerScheduler turns = new CallerScheduler(Runnable::run);

  private CompletableFuture<String> large(
      String caller, Duration maxWait, Supplier<CompletionStage<String>> task) {
    return turns.run(caller, LARGE, maxWait, task, result -> 0).toCompletableFuture();
  }

  @Test
  void aTaskWaitsForItsOwnCallerOnlyAndNeverStartsAfterItsTimeout() {
    Duration hour = Duration.ofHours(1);
    CompletableFuture<String> slow = new CompletableFuture<>();
    for (int i = 0; i < PROCESSORS; i++) {
      large("ada", hour, () -> slow);
    }
    CompletableFuture<String> ran = new CompletableFuture<>();
    CompletableFuture<String> late =
        large("ada", Duration.ofMillis(1), () -> completedFuture("" + ran.complete("late")));
    CompletableFuture<String> patient = large("ada", hour, () -> completedFuture("patient"));

    assertThatThrownBy(late::join).hasCauseInstanceOf(CallerScheduler.NoTurnException.class);
    assertThat(large("ben", hour, () -> completedFuture("other")).join()).isEqualTo("other");
    assertThat(patient).isNotDone();

    slow.completeExceptionally(new IllegalStateException("a failure frees its turn"));
    assertThat(patient.join()).isEqualTo("patient");
    assertThat(ran).isNotDone();
  }

  @Test
  void anExpensiveTaskStartsOnTheGivenExecutor() {
    List<Runnable> started = new ArrayList<>();
    CompletionStage<String> result =
        new CallerScheduler(Runnable::run, started::add).compute("ada", LARGE, null, () -> "done");

    assertThat(result).isNotDone();
    started.forEach(Runnable::run);
    assertThat(result).isCompletedWithValue("done");
  }

  @Test
  void tasksThatWereAssumedCheapWaitAgainOnceTheFirstProvesExpensive() {
    Burst burst = new Burst(null);

    assertThat(burst.runAll(burst.cheap)).as("tasks on the threads of cheap ones").isEqualTo(1);
    assertThat(burst.expensive).isNotEmpty().hasSizeLessThanOrEqualTo(2 * PROCESSORS);

    burst.runAll(burst.expensive);
    assertThat(burst.results).allMatch(CompletableFuture::isDone);
    assertThat(burst.ran).isSorted().hasSameSizeAs(burst.results);
  }

  @Test
  void aTaskThatWaitsAgainStillTimesOut() {
    Burst burst = new Burst(Duration.ofMillis(500));
    CompletableFuture<Boolean> last = burst.results.get(burst.results.size() - 1);

    await().until(() -> burst.runAll(burst.cheap) == 0 && last.isDone());

    assertThatThrownBy(last::join).hasCauseInstanceOf(CallerScheduler.NoTurnException.class);
  }

  /** Large tasks that all got their turn while their caller was known only for cheap ones. */
  private static final class Burst {
    final Queue<Runnable> cheap = new ConcurrentLinkedQueue<>();
    final Queue<Runnable> expensive = new ConcurrentLinkedQueue<>();
    final List<CompletableFuture<Boolean>> results = new ArrayList<>();
    final List<Integer> ran = new CopyOnWriteArrayList<>();

    Burst(Duration maxWait) {
      CallerScheduler turns = new CallerScheduler(cheap::add, expensive::add);
      // Loading the scheduler's code must not count as the cost of a task.
      turns.compute("ben", 0, null, () -> true);
      int window = CallerTaskQueue.FIRST_WINDOW * PROCESSORS;
      CompletableFuture<Boolean> earlier = new CompletableFuture<>();
      for (int i = 0; i < window; i++) {
        turns.run("ada", 0, null, () -> earlier, done -> 0);
      }
      for (int i = 0; i < window; i++) {
        int number = i;
        Supplier<CompletionStage<Boolean>> task = () -> completedFuture(ran.add(number));
        results.add(turns.run("ada", 0, maxWait, task, done -> 2 * LARGE).toCompletableFuture());
      }
      earlier.complete(true);
    }

    /** Empties an executor's queue, and returns how many of the large tasks ran on it. */
    int runAll(Queue<Runnable> executor) {
      int before = ran.size();
      for (Runnable next = executor.poll(); next != null; next = executor.poll()) {
        next.run();
      }
      return ran.size() - before;
    }
  }

  @Test
  void workThatEndsInARefusalMakesItsCallerExpensive() {
    ThreadMXBean threads = ManagementFactory.getThreadMXBean();
    Supplier<String> thread = () -> Thread.currentThread().getName();
    assertThat(turns.compute("ada", 0, null, thread).toCompletableFuture().join())
        .isEqualTo(thread.get());
    CompletionStage<String> refused =
        turns.compute(
            "ada",
            0,
            null,
            () -> {
              long end = threads.getCurrentThreadCpuTime() + Duration.ofMillis(50).toNanos();
              while (threads.getCurrentThreadCpuTime() < end) {
                Thread.onSpinWait();
              }
              throw new IllegalStateException("no room for the result");
            });
    assertThat(refused).isCompletedExceptionally();
    assertThat(turns.compute("ada", 0, null, thread).toCompletableFuture().join())
        .startsWith("converge-expensive");
  }
}
