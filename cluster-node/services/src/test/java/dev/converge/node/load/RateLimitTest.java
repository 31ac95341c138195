package dev.converge.node.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import org.junit.jupiter.api.Test;

class RateLimitTest {
  private static final long SECOND = 1_000_000_000L;

  private final RateLimit limit = new RateLimit(Duration.ofSeconds(1), 3);

  @Test
  void somePassAtOnceThenOneASecondAndEachHasHisOwn() {
    long start = Long.MAX_VALUE - SECOND; // the clock may pass over its largest number
    for (int i = 0; i < 3; i++) {
      assertThat(limit.take("shop", start)).isZero();
    }
    assertThat(limit.take("shop", start)).isEqualTo(Duration.ofSeconds(1));
    assertThat(limit.take("other", start)).isZero();
    assertThat(limit.take("shop", start + SECOND / 2)).isEqualTo(Duration.ofMillis(500));
    assertThat(limit.take("shop", start + SECOND)).isZero();
    assertThat(limit.take("shop", start + SECOND)).isPositive();
    for (int i = 0; i < 3; i++) {
      assertThat(limit.take("shop", start + 60 * SECOND)).isZero();
    }
    assertThat(limit.take("shop", start + 60 * SECOND)).isPositive();
  }

  @Test
  void anOverdraftIsRepaidAtTheRateAndCannotOverflow() {
    RateLimit.Rate rate = RateLimit.Rate.of(10, Duration.ofSeconds(10));
    assertThat(rate.delay(rate.charge(0, 9, 0), 0)).isZero();
    assertThat(rate.delay(rate.charge(0, 25, 0), 0)).isEqualTo(16 * SECOND);

    RateLimit.Rate tiny = RateLimit.Rate.of(2, Duration.ofDays(1));
    assertThat(tiny.delay(tiny.charge(tiny.charge(0, 1, 0), 1 << 20, 0), 0)).isPositive();
  }

  @Test
  void whoeverHasManyAddressesFillsNoMemory() {
    for (int i = 0; i < 50_000; i++) {
      assertThat(limit.take("address " + i, i % 2 == 0 ? 0 : SECOND)).isZero();
      assertThat(limit.size()).isLessThanOrEqualTo(10_000);
    }
  }
}
