package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.load.CallerQuota;
import org.junit.jupiter.api.Test;

class UnsentDataTest {
  private static final byte[] LARGE = new byte[100_000];

  @Test
  void onlyAnOpenStreamReportsOverload() {
    CallerQuota quota = new CallerQuota(LARGE.length);
    UnsentData unsent = new UnsentData(quota.holding("ada"));
    unsent.message(false, LARGE);
    assertThatThrownBy(() -> unsent.message(false, LARGE)).isInstanceOf(Problem.class);

    unsent.close();
    unsent.message(false, LARGE);
    assertThat(quota.used()).isZero();
  }
}
