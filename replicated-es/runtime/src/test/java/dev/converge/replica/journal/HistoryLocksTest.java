package dev.converge.replica.journal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;

class HistoryLocksTest {
  private final HistoryLocks locks = new HistoryLocks();

  @Test
  void theRowsOfAnEntityStayUntilItsLastLoadHasEnded() {
    locks.load(
        "a",
        () -> {
          assertThat(locks.load("a", () -> locks.tryLock("a"))).isFalse();
          assertThat(locks.tryLock("a")).isFalse();
          return assertThat(locks.tryLock("b")).isTrue();
        });
    assertThat(locks.tryLock("a")).isTrue();
  }

  @Test
  void aLoadWaitsForTheRemovalOfItsRows() throws InterruptedException {
    assertThat(locks.tryLock("a")).isTrue();
    AtomicBoolean hasRun = new AtomicBoolean();
    Thread load = new Thread(() -> locks.load("a", () -> hasRun.getAndSet(true)));
    load.start();
    await().until(() -> load.getState() == Thread.State.WAITING || hasRun.get());
    assertThat(hasRun).isFalse();
    locks.unlock(List.of("a"));
    load.join();
    assertThat(hasRun).isTrue();
  }
}
