package dev.converge.node.metrics;

import dev.converge.node.index.IndexStatus;
import dev.converge.node.index.Indexes;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.function.ToLongFunction;

/** Metrics of a node's secondary indexes, which are read from their status at each scrape. */
final class IndexMetrics {
  private final PrometheusRegistry registry;
  private final Indexes indexes;

  IndexMetrics(PrometheusRegistry registry, Indexes indexes) {
    this.registry = registry;
    this.indexes = indexes;
  }

  void register() {
    gauge(
        "converge_index_ready",
        "1 if the index is built in every partition.",
        status -> status.ready() ? 1 : 0);
    gauge(
        "converge_index_scanned_entities",
        "Entities that the running or last build of the index has read.",
        IndexStatus::scanned);
    gauge(
        "converge_index_lag_rows",
        "Journal rows that the index has not processed yet.",
        IndexStatus::lag);
    gauge(
        "converge_index_unreadable_entities",
        "Entities that the index omits because they cannot be folded or exceed its limits.",
        IndexStatus::unreadable);
  }

  private void gauge(String name, String help, ToLongFunction<IndexStatus> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("type", "index")
        .callback(series -> {
          for (IndexStatus status : indexes.status()) {
            series.call((double) value.applyAsLong(status), status.type(), status.name());
          }
        })
        .register(registry);
  }
}
