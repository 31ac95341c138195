package dev.converge.node.metrics;

import dev.converge.replica.entity.storage.FastPath;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** The metric for the failures of each {@link FastPath}. */
final class FastPathMetrics {
  private FastPathMetrics() {}

  static void register(PrometheusRegistry registry) {
    CounterWithCallback.builder()
        .name("converge_fast_path_failures")
        .help("Failures of optimizations in this JVM, after which a slower path was used.")
        .labelNames("path", "cause")
        .callback(series -> {
          for (FastPath path : FastPath.values()) {
            series.call((double) path.expectedFailures(), path.label(), "expected");
            series.call((double) path.unexpectedFailures(), path.label(), "unexpected");
          }
        })
        .register(registry);
  }
}
