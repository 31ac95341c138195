package dev.converge.node.metrics;

import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.LongSupplier;

/** The metric of the compaction of idle entities. */
final class CompactionMetrics {
  private CompactionMetrics() {}

  static void register(PrometheusRegistry registry, LongSupplier backlog) {
    GaugeWithCallback.builder()
        .name("converge_compaction_backlog_rows")
        .help(
            "At most so many old rows wait for the compaction of idle entities; 0 if it keeps up.")
        .callback(series -> series.call((double) backlog.getAsLong()))
        .register(registry);
  }
}
