package dev.converge.node.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;

/** Metrics of the timers of entity types. Only a node with timers has them. Thread-safe. */
public final class TimerMetrics {
  private final Counter attempts;
  private final Histogram delay;
  private final Gauge overdue;
  private final Gauge paused;
  private final Gauge failing;
  private volatile List<StuckWork.Alarm> alarms = List.of();

  /**
   * Registers the metrics.
   *
   * @param kind {@code timer}, or {@code lifetime} for expiries and purges
   */
  TimerMetrics(PrometheusRegistry registry, String kind) {
    String prefix = String.join("_", "converge", kind);
    attempts =
        Counter.builder()
            .name(prefix + "_attempts")
            .help("Attempts of this node to fire a timer, by outcome.")
            .labelNames("type", "timer", "outcome")
            .register(registry);
    delay =
        Histogram.builder()
            .name(prefix + "_delay")
            .unit(Unit.SECONDS)
            .help("Time from a timer's due time until this node has fired it.")
            .classicOnly()
            .classicUpperBounds(0.25, 0.5, 1, 2, 5, 10, 60, 600, 3_600, 86_400)
            .register(registry);
    overdue =
        Gauge.builder()
            .name(prefix + "_overdue")
            .unit(Unit.SECONDS)
            .help("Age of the oldest due timer that waits or fails on this node.")
            .register(registry);
    paused =
        Gauge.builder()
            .name(prefix + "_paused")
            .help("Partitions that are closed or catching up, or lack an index or a trusted clock.")
            .register(registry);
    failing =
        Gauge.builder()
            .name(prefix + "_failing")
            .help("Due timers whose last attempt on this node failed or had to wait.")
            .register(registry);
  }

  /** Starts a series at zero, so that its first increase is visible. */
  public void declare(String type, String timer, String outcome) {
    attempts.initLabelValues(type, timer, outcome);
  }

  /** Counts an attempt. */
  public void attempted(String type, String timer, String outcome) {
    attempts.labelValues(type, timer, outcome).inc();
  }

  /** Records how late a timer has fired. */
  public void fired(double seconds) {
    delay.observe(seconds);
  }

  List<StuckWork.Alarm> alarms() {
    return alarms;
  }

  /** Sets the age of the oldest timer that has not fired, and what keeps timers from firing. */
  public void backlog(
      double overdueSeconds,
      int pausedPartitions,
      int failingTimers,
      List<StuckWork.Alarm> raised) {
    alarms = List.copyOf(raised);
    failing.set(failingTimers);
    overdue.set(overdueSeconds);
    paused.set(pausedPartitions);
  }
}
