package dev.converge.replica.threads;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class CommitPaceTest {
  @ParameterizedTest
  @CsvSource({"5, 5, 0", "6, 1, 3", "1000, 1, 3", "6, 6, 3", "20, 8, 8", "128, 2, 6", "128, 8, 15"})
  void only_many_writers_in_several_journals_lengthen_the_interval(
      int writers, int journals, long millis) {
    assertThat(CommitPace.interval(writers, journals)).isEqualTo(millis * 1_000_000);
  }

  /** The deadline is an hour away, so only the writers can end the wait. */
  @Test
  @Timeout(60)
  void a_commit_begins_as_soon_as_most_of_the_last_writers_have_returned() throws Exception {
    CommitPace pace = new CommitPace();
    pace.began(System.nanoTime() + TimeUnit.HOURS.toNanos(1), 24, 1);
    IntStream.range(0, 8).forEach(writer -> pace.arrived());
    CountDownLatch waits = new CountDownLatch(1);
    CompletableFuture<Void> begun =
        CompletableFuture.runAsync(() ->
            pace.await(() -> {
              waits.countDown();
              return false;
            }));
    waits.await();

    IntStream.range(8, 23).forEach(writer -> pace.arrived());
    assertThat(begun).isNotDone();
    pace.arrived();
    begun.get();
  }

  @Test
  void a_lone_writer_does_not_wait() {
    CommitPace pace = new CommitPace();
    pace.begin(1);
    pace.await(() -> fail("it has begun to wait"));
  }

  /** Returns a wait after a small commit, while so many writers were last seen with replicas. */
  private static CompletableFuture<Void> round(CommitPace pace, int writers) throws Exception {
    long later = System.nanoTime() + TimeUnit.HOURS.toNanos(1);
    pace.began(later, 1, 1);
    pace.confirmed(later, writers);
    CountDownLatch waits = new CountDownLatch(1);
    CompletableFuture<Void> begun =
        CompletableFuture.runAsync(() ->
            pace.await(() -> {
              waits.countDown();
              return false;
            }));
    waits.await();
    return begun;
  }

  @ParameterizedTest
  @CsvSource({"16, 14", "256, 32"})
  @Timeout(60)
  void a_round_waits_for_the_writers_that_replicas_have_held_up(int writers, int enough)
      throws Exception {
    CommitPace pace = new CommitPace();
    CompletableFuture<Void> begun = round(pace, writers);
    IntStream.range(1, enough).forEach(writer -> pace.arrived());
    assertThat(begun).isNotDone();
    pace.arrived();
    begun.get();
  }

  @Test
  @Timeout(60)
  void the_rows_of_a_peer_end_a_round() throws Exception {
    CommitPace pace = new CommitPace();
    CompletableFuture<Void> begun = round(pace, 16);
    pace.peerArrived();
    begun.get();
  }

  @ParameterizedTest
  @CsvSource({"5, 3600", "32, -1"})
  void few_or_former_majority_writers_form_no_round(int writers, int seconds) {
    CommitPace pace = new CommitPace();
    pace.began(System.nanoTime() + TimeUnit.HOURS.toNanos(1), 1, 1);
    pace.confirmed(System.nanoTime() + TimeUnit.SECONDS.toNanos(seconds), writers);
    pace.await(() -> fail("it has begun to wait"));
  }
}
