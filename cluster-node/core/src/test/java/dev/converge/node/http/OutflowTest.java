package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.node.load.CallerQuota;
import org.junit.jupiter.api.Test;

class OutflowTest {
  private static final byte[] LARGE = new byte[100_000];

  @Test
  void onlyAnOpenStreamReportsOverload() {
    CallerQuota quota = new CallerQuota(LARGE.length);
    Outflow outflow = new Outflow(quota.holding("ada"));
    outflow.binaryMessage(LARGE);
    assertThatThrownBy(() -> outflow.binaryMessage(LARGE)).isInstanceOf(Problem.class);

    outflow.close();
    outflow.binaryMessage(LARGE);
    assertThat(quota.used()).isZero();
  }
}
