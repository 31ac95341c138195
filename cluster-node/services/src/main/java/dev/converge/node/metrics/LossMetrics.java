package dev.converge.node.metrics;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.function.LongSupplier;

/** The metric and the alarm for commits that a node's database has lost. Thread-safe. */
final class LossMetrics {
  /** As long as the alert {@code ConvergeCommitsLost} fires. */
  private static final Duration ALARM_TIME = Duration.ofDays(7);

  private final LongSupplier latestMillis;
  private final LongSupplier wallMillis;

  /**
   * Registers the metric.
   *
   * @param latestMillis returns when the latest loss was detected; 0 if there was none
   */
  LossMetrics(PrometheusRegistry registry, LongSupplier latestMillis, LongSupplier wallMillis) {
    this.latestMillis = latestMillis;
    this.wallMillis = wallMillis;
    GaugeWithCallback.builder()
        .name("converge_lost_commits_timestamp_seconds")
        .help(
            "When this node last found that its database has or may have lost commits, in Unix seconds; 0 if never.")
        .callback(series -> series.call(latestMillis.getAsLong() / 1_000.0))
        .register(registry);
  }

  List<StuckWork.Alarm> alarms() {
    long detected = latestMillis.getAsLong();
    if (detected == 0 || wallMillis.getAsLong() - detected >= ALARM_TIME.toMillis()) {
      return List.of();
    }
    String detail =
        "acknowledged writes may be missing from the database, as detected at "
            + Instant.ofEpochMilli(detected)
            + "; keep any files that were replaced or moved, such as an old primary's data, and see docs/postgresql.md#the-alarm-for-lost-commits";
    return List.of(new StuckWork.Alarm(AlarmKind.LOST_COMMITS, null, detail));
  }
}
