package dev.converge.node.load;

import static dev.converge.node.load.CallerScheduler.LARGE;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.lang.management.ManagementFactory;
import java.lang.management.ThreadMXBean;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

@Timeout(60)
class CallerSchedulerTest {
  private final CallerScheduler turns = new CallerScheduler(Runnable::run);

  private CompletableFuture<String> large(
      String caller, Duration maxWait, Supplier<CompletionStage<String>> task) {
    return turns.run(caller, LARGE, maxWait, task, result -> 0).toCompletableFuture();
  }

  @Test
  void aTaskWaitsForItsOwnCallerOnlyAndNeverStartsAfterItsTimeout() {
    Duration hour = Duration.ofHours(1);
    CompletableFuture<String> slow = new CompletableFuture<>();
    for (int i = 0; i < Math.max(2, Runtime.getRuntime().availableProcessors()); i++) {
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
