package dev.converge.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

class LossMetricsTest {
  private static List<StuckWork.Alarm> alarms(Instant loss, Duration age) {
    return new LossMetrics(
            new PrometheusRegistry(), loss::toEpochMilli, loss.plus(age)::toEpochMilli)
        .alarms();
  }

  @Test
  void aLossRaisesAnAlarmForAWeek() {
    Instant loss = Instant.parse("2026-05-04T09:41:07Z");
    assertThat(alarms(loss, Duration.ofDays(7).minusMillis(1)))
        .singleElement()
        .satisfies(alarm -> {
          assertThat(alarm.kind()).isEqualTo(AlarmKind.LOST_COMMITS);
          assertThat(alarm.detail()).contains("2026-05-04T09:41:07Z");
        });
    assertThat(alarms(loss, Duration.ofDays(7))).isEmpty();
  }

  @Test
  void aNodeWithoutALossHasNoAlarm() {
    assertThat(alarms(Instant.EPOCH, Duration.ZERO)).isEmpty();
  }
}
