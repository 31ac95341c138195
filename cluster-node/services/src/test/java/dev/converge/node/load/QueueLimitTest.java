package dev.converge.node.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A simulated server behind the limit, on a controlled clock. */
class QueueLimitTest {
  private static final int BATCH = 100;

  private long now;
  private double pending;
  private double finished;
  private int refused;
  private final QueueLimit limit = new QueueLimit(Duration.ofSeconds(1), () -> now);

  /** Offers and finishes work at rates per second. */
  private void run(int millis, double offered, double capacity) {
    double due = 0;
    for (int i = 0; i < millis; i++) {
      now++;
      for (due += offered / 1_000; due >= BATCH; due -= BATCH) {
        offer(BATCH);
      }
      double done = Math.min(pending, capacity / 1_000);
      pending -= done;
      finished += done;
    }
  }

  private void offer(int work) {
    if (limit.retryAfter((long) pending, (long) finished) == 0) {
      pending += work;
    } else {
      refused++;
    }
  }

  @ParameterizedTest
  @ValueSource(ints = {2_000, 20_000, 200_000})
  void atThreeTimesItsCapacityAServerStaysBusyAndItsQueueShort(int capacity) {
    run(5_000, 3.0 * capacity, capacity);
    double before = finished;
    for (int second = 0; second < 20; second++) {
      run(1_000, 3.0 * capacity, capacity);
      assertThat(pending).isLessThan(1.1 * capacity);
    }
    assertThat(finished - before).isGreaterThan(0.99 * 20 * capacity);

    run(1_000, 0.5 * capacity, capacity);
    refused = 0;
    run(5_000, 0.5 * capacity, capacity);
    assertThat(refused).isZero();
  }

  @Test
  void theLimitFollowsAServerThatBecomesSlowerOrFaster() {
    run(5_000, 60_000, 20_000);
    run(10_000, 60_000, 4_000);
    assertThat(pending).isBetween(3_000.0, 5_000.0);
    run(5_000, 60_000, 40_000);
    assertThat(pending).isBetween(30_000.0, 50_000.0);
  }

  @Test
  void burstsThatAreFinishedInTimeAreNeverRefused() {
    for (int burst = 0; burst < 10; burst++) {
      for (int batch = 0; batch < 20; batch++) {
        offer(1_000);
      }
      run(1_900, 500, 25_000);
    }
    assertThat(refused).isZero();
  }

  @Test
  void aSecondWaveOfOverloadIsLimitedFromItsStart() {
    run(5_000, 60_000, 20_000);
    run(10_000, 5_000, 20_000);
    assertThat(pending).isLessThan(QueueLimit.MIN_LENGTH / 2.0);
    run(900, 60_000, 20_000);
    assertThat(pending).isLessThan(22_000);
  }

  @Test
  void anOldRateDoesNotLimitABurst() {
    run(5_000, 6_000, 2_000);
    run(70_000, 500, 2_000);
    refused = 0;
    for (int batch = 0; batch < 20; batch++) {
      offer(1_000);
    }
    assertThat(refused).isZero();
  }

  @Test
  void aShortQueueIsNeverRefusedHoweverSlowTheServerIs() {
    run(60_000, 20, 0);
    assertThat(pending).isGreaterThan(1_000);
    assertThat(refused).isZero();
  }

  @Test
  void aPauseOfTheJvmIsNoOverload() {
    pending = 8_000;
    run(3_000, 20_000, 20_000);
    now += 5_000;
    run(3_000, 20_000, 20_000);
    assertThat(refused).isZero();
  }

  @Test
  void theRetryTimeIsWhatTheExcessTakesUpToFiveSeconds() {
    assertThat(limit.retryAfter(8_000, 0)).isZero();
    now += 1_000;
    assertThat(limit.retryAfter(8_000, 0)).isEqualTo(5);
    assertThat(limit.retryAfter(8_000, 2_000)).isEqualTo(3);
    assertThat(limit.retryAfter(2_001, 2_000)).isEqualTo(1);
  }
}
