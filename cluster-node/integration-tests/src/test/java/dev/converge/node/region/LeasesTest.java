package dev.converge.node.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.config.internal.TimeFactor;
import dev.converge.replica.journal.DatabaseAddress;
import dev.converge.replica.threads.Scheduler;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Queue;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Leases on a real server, with a worker whose clock and renewals the test controls. */
@Tag("integration")
class LeasesTest {
  private final DatabaseAddress server =
      DatabaseAddress.postgresql(TestPostgres.newDatabase(), "postgres", "");
  private final ManualScheduler clock = new ManualScheduler();

  private static final class ManualScheduler implements Scheduler {
    final Queue<Runnable> tasks = new ArrayDeque<>();
    long millis;

    @Override
    public long nanoTime() {
      return millis * 1_000_000;
    }

    @Override
    public void execute(Runnable task) {
      tasks.add(task);
    }

    @Override
    public void later(Duration delay, Runnable task) {
      tasks.add(task);
    }
  }

  @Test
  void aLeaseIsValidForJustUnderEightSecondsAfterEachRenewal() throws SQLException {
    try (Leases leases = new Leases(server, "a", TimeFactor.NONE, clock)) {
      Leases.Held lease = leases.acquire("lease").orElseThrow();
      assertValidUntil(lease, 7_750);

      clock.tasks.remove().run();
      assertValidUntil(lease, 15_500);
      assertThat(lease.lost().toCompletableFuture()).isNotDone();
    }
  }

  @Test
  void aFactorShortensALeaseAtTheWorkerAndAtTheServer() throws SQLException {
    try (Leases first = new Leases(server, "a", new TimeFactor(50, 1), clock);
        Leases second = new Leases(server, "b", TimeFactor.NONE, new ManualScheduler())) {
      Leases.Held lease = first.acquire("lease").orElseThrow();
      assertValidUntil(lease, 155);
      TestPostgres.execute(
          server.url(),
          "DO $$ BEGIN ASSERT (SELECT expires <= clock_timestamp() + interval '160 ms'"
              + " FROM converge_leases); END $$");

      await().atMost(Duration.ofSeconds(60)).until(() -> second.acquire("lease").isPresent());
      clock.tasks.remove().run();
      assertThat(lease.lost().toCompletableFuture()).isDone();
    }
  }

  private void assertValidUntil(Leases.Held lease, long millis) {
    clock.millis = millis - 1;
    assertThat(lease.isValid()).isTrue();
    clock.millis = millis;
    assertThat(lease.isValid()).isFalse();
  }
}
