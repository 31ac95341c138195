package dev.converge.replica.feed.rows;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.HybridTimestamp;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** When the merged feed requests finality, and when it wakes its readers. */
class LowestFinalTimeTest {
  private static final class Fake implements LowestFinalTime.Member {
    long finalMillis = 1_000;
    long newestMillis;
    int requests;

    @Override
    public HybridTimestamp finalTime() {
      return new HybridTimestamp(finalMillis, 0);
    }

    @Override
    public HybridTimestamp newest() {
      return new HybridTimestamp(newestMillis, 0);
    }

    @Override
    public void requestFinality(HybridTimestamp time) {
      requests++;
    }
  }

  private record Task(Duration delay, Runnable run) {}

  private final Fake busy = new Fake();
  private final Fake idle = new Fake();
  private final List<Fake> open = new ArrayList<>(List.of(busy, idle));
  private final List<Task> tasks = new ArrayList<>();
  private final LowestFinalTime lowest =
      new LowestFinalTime(
          () -> open, Runnable::run, (delay, task) -> tasks.add(new Task(delay, task)));

  private void pass(Duration delay) {
    List<Task> due = tasks.stream().filter(task -> task.delay().equals(delay)).toList();
    tasks.removeAll(due);
    due.forEach(task -> task.run().run());
  }

  private void write(long millis) {
    busy.newestMillis = millis;
    promise(busy, millis);
  }

  private void promise(Fake member, long millis) {
    member.finalMillis = millis;
    lowest.changed();
  }

  @Test
  void nothing_is_requested_without_a_reader() {
    write(5_000);
    assertThat(idle.requests).isZero();
    assertThat(tasks).isEmpty();
  }

  @Test
  void a_follower_requests_once_a_round_until_it_wakes_and_then_stays_quiet() {
    CompletableFuture<Void> moved = lowest.moved().toCompletableFuture();
    write(1_500);
    write(1_600);
    assertThat(idle.requests).isEqualTo(1);
    pass(LowestFinalTime.ROUND);
    assertThat(idle.requests).as("the first request was lost").isEqualTo(2);
    assertThat(busy.requests).isZero();
    assertThat(moved).isNotDone();

    promise(idle, 1_700);
    assertThat(moved).isCompleted();
    CompletableFuture<Void> again = lowest.moved().toCompletableFuture();
    assertThat(lowest.current().toCompletableFuture()).isCompleted();
    pass(LowestFinalTime.ROUND);
    assertThat(idle.requests).isEqualTo(2);
    assertThat(tasks).isEmpty();
    assertThat(again).isNotDone();
  }

  @Test
  void a_read_waits_only_for_a_final_time_that_is_stale() {
    write(2_000);
    assertThat(lowest.current().toCompletableFuture()).isCompleted();
    assertThat(idle.requests).isEqualTo(1);

    write(60_000);
    CompletableFuture<Void> read = lowest.current().toCompletableFuture();
    promise(idle, 2_100);
    assertThat(read).isNotDone();
    promise(idle, 60_100);
    assertThat(read).isCompleted();
  }

  @Test
  void only_the_first_read_waits_while_a_member_is_down() {
    write(60_000);
    CompletableFuture<Void> first = lowest.current().toCompletableFuture();
    assertThat(first).isNotDone();
    pass(LowestFinalTime.MAX_LAG);
    assertThat(first).isCompleted();
    assertThat(lowest.current().toCompletableFuture()).isCompleted();
  }

  @Test
  void a_partition_that_closes_wakes_the_readers() {
    write(60_000);
    CompletableFuture<Void> moved = lowest.moved().toCompletableFuture();
    CompletableFuture<Void> read = lowest.current().toCompletableFuture();
    open.clear();
    lowest.changed();
    assertThat(moved).isCompleted();
    assertThat(read).isCompleted();
  }
}
