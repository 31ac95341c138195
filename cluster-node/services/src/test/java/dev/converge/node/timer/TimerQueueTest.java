package dev.converge.node.timer;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class TimerQueueTest {
  private static final List<String> ALONE = List.of();
  private static final long TAKEOVER = 3_000;

  private final TimerQueue queue = new TimerQueue(100, TAKEOVER, 0);

  private static DueTimer due(int partition, String timer, String id, long millis, long stamp) {
    return new DueTimer(partition, "lot", timer, id, Instant.ofEpochMilli(millis), stamp);
  }

  private static DueTimer due(String id, long millis) {
    return due(0, "close", id, millis, 1);
  }

  private static List<DueTimer> many(int count) {
    return IntStream.range(0, count).mapToObj(i -> due("lot-" + i, i)).toList();
  }

  /** Returns an entity for which node b comes before node a. */
  private static String ofB() {
    return IntStream.range(0, 100)
        .mapToObj(i -> "lot-" + i)
        .filter(id -> TimerRules.rank(id, "a", List.of("b")) == 1)
        .findFirst()
        .orElseThrow();
  }

  private void read(List<DueTimer> due, List<String> peers, long now) {
    queue.reading(0);
    queue.read(0, due, "a", peers, now);
  }

  @Test
  void overdueTimersStartInOrderAtTheConfiguredRate() {
    List<DueTimer> overdue = many(1_000);
    read(overdue, ALONE, 0);
    List<DueTimer> started = new ArrayList<>();
    for (long now = 50; now <= 2_000; now += 50) {
      List<DueTimer> next = queue.start(now);
      next.forEach(queue::finished);
      started.addAll(next);
    }
    assertThat(started).isEqualTo(overdue.subList(0, 200));
  }

  @Test
  void anIdleHourEarnsOnlyASmallBurst() {
    read(many(1_000), ALONE, 3_600_000);
    assertThat(queue.start(3_600_000)).hasSize(20);
  }

  @Test
  void attemptsInFlightAreBounded() {
    read(many(1_000), ALONE, 0);
    int started = 0;
    for (long now = 50; now <= 5_000; now += 50) {
      started += queue.start(now).size();
    }
    assertThat(started).isEqualTo(50);
  }

  @Test
  void partitionsShareOneOrder() {
    DueTimer between = due(1, "close", "y", 2, 1);
    read(List.of(due("x", 1), due("z", 3)), ALONE, 0);
    queue.reading(1);
    queue.read(1, List.of(between), "a", ALONE, 0);
    assertThat(queue.start(100)).containsExactly(due("x", 1), between, due("z", 3));
  }

  @Test
  void aPausedPartitionStartsNothing() {
    read(many(3), ALONE, 0);
    queue.pause(0);
    assertThat(queue.start(100)).isEmpty();
    assertThat(queue.earliest()).isEmpty();
  }

  @Test
  void theSecondNodeTakesOverAfterTheDelayEvenIfTheEntityKeepsChanging() {
    read(List.of(due(0, "close", ofB(), 1, 1)), List.of("b"), 0);
    DueTimer changed = due(0, "close", ofB(), 1, 2);
    read(List.of(changed), List.of("b"), TAKEOVER - 1);
    assertThat(queue.start(TAKEOVER - 1)).isEmpty();
    assertThat(queue.start(TAKEOVER)).containsExactly(changed);
  }

  @Test
  void theSecondNodeTakesOverAtOnceWhenTheFirstIsUnreachable() {
    List<DueTimer> due = List.of(due(ofB(), 1));
    read(due, List.of("b"), 0);
    read(due, ALONE, 200);
    assertThat(queue.start(200)).isEqualTo(due);
  }

  @Test
  void aTimerThatAnotherNodeFiredIsDropped() {
    read(List.of(due(ofB(), 1)), List.of("b"), 0);
    read(List.of(), List.of("b"), 200);
    assertThat(queue.start(TAKEOVER)).isEmpty();
  }

  @Test
  void anEntitysNextTimerWaitsForAReadThatBeganAfterTheLastAttempt() {
    DueTimer remind = due(0, "remind", "x", 1, 1);
    DueTimer close = due(0, "close", "x", 2, 1);
    read(List.of(remind, close), ALONE, 0);
    assertThat(queue.start(100)).containsExactly(remind);

    queue.reading(0);
    queue.finished(remind);
    queue.read(0, List.of(remind, close), "a", ALONE, 200);
    assertThat(queue.start(200)).isEmpty();

    read(List.of(close), ALONE, 400);
    assertThat(queue.start(400)).containsExactly(close);
  }

  @Test
  void anAttemptThatHangsHoldsBackOnlyItsEntity() {
    read(List.of(due("x", 1)), ALONE, 0);
    assertThat(queue.start(100)).hasSize(1);
    read(List.of(due("x", 1), due("y", 2)), ALONE, 200);
    assertThat(queue.start(200)).containsExactly(due("y", 2));
  }
}
