package dev.converge.node.load;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class CallerQuotaTest {
  private final CallerQuota quota = new CallerQuota(800);

  @Test
  void aLargeMessageFitsOnlyAloneAndASmallOneAlways() {
    int large = CallerQuota.SMALL_MESSAGE + 1;
    CallerQuota.Holding first = quota.holding("ada");
    CallerQuota.Holding second = quota.holding("bob");
    assertThat(first.growTo(large)).isTrue();
    assertThat(second.growTo(200)).isTrue();
    assertThat(quota.used()).isEqualTo(800 + 600);

    assertThat(second.growTo(large)).isFalse();
    assertThat(quota.used()).isEqualTo(800);

    first.release();
    first.release();
    assertThat(second.growTo(large)).isTrue();
    assertThat(quota.used()).isEqualTo(800);
  }

  @Test
  void aCallerThatFillsTheCapacityLeavesTheReserveToOthers() {
    assertThat(quota.holding("ada").tryAdd(400)).isTrue();
    assertThat(quota.holding("ada").tryAdd(400)).isTrue();
    assertThat(quota.holding("ada").tryAdd(1)).isFalse();

    assertThat(quota.holding("ben").tryAdd(50)).isTrue();
    assertThat(quota.holding("ben").tryAdd(50)).isTrue();
    assertThat(quota.holding("ben").tryAdd(1)).isFalse();
    assertThat(quota.holding("cleo").tryAdd(300)).isTrue();
    assertThat(quota.holding("dan").tryAdd(1)).isFalse();
    assertThat(quota.used()).isEqualTo(1_200);
  }

  @Test
  void oneOversizedAmountFitsAnEmptyQuotaAndIsReturnedOnClose() {
    CallerQuota.Holding holding = quota.holding("ada");
    assertThat(holding.tryAdd(5_000)).isTrue();
    assertThat(holding.tryAdd(1)).isFalse();
    holding.close();
    holding.add(-5_000);
    assertThat(quota.used()).isZero();
  }

  @Test
  void aClosedHoldingAdmitsNothing() {
    CallerQuota.Holding holding = quota.holding("ada");
    holding.close();
    assertThat(holding.tryAdd(1)).isFalse();
  }
}
