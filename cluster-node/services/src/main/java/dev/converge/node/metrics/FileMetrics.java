package dev.converge.node.metrics;

import dev.converge.node.files.FileService;
import dev.converge.node.files.FileStatistics.Count;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Map;
import java.util.function.LongSupplier;

/** Metrics of a node's attachments. Only a node with files has them. */
final class FileMetrics {
  private final PrometheusRegistry registry;
  private final FileService files;

  FileMetrics(PrometheusRegistry registry, FileService files) {
    this.registry = registry;
    this.files = files;
  }

  void register() {
    gauge(
        "converge_files_used_bytes",
        "Size of the complete and partial files on this node.",
        () -> files.statistics().usedBytes());
    gauge(
        "converge_files_quota_bytes",
        "Size of all files above which this node rejects uploads.",
        () -> files.settings().quota());
    counter(
        "converge_files_received_bytes",
        "File content that this node has received.",
        "source",
        Map.of("client", Count.UPLOADED_BYTES, "peer", Count.REPLICATED_BYTES));
    counter(
        "converge_files_failures",
        "Rejected uploads, and failed copies from peers.",
        "reason",
        Map.of(
            "wrong-hash", Count.WRONG_HASH,
            "too-large", Count.TOO_LARGE,
            "quota-exceeded", Count.QUOTA_EXCEEDED,
            "copy-failed", Count.COPY_FAILED));
    counter(
        "converge_files_deleted",
        "Files that this node has deleted.",
        "reason",
        Map.of("unused", Count.COLLECTED, "erased", Count.ERASED));
  }

  private void gauge(String name, String help, LongSupplier value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .callback(series -> series.call((double) value.getAsLong()))
        .register(registry);
  }

  private void counter(String name, String help, String label, Map<String, Count> counts) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames(label)
        .callback(series ->
            counts.forEach(
                (value, count) -> series.call((double) files.statistics().get(count), value)))
        .register(registry);
  }
}
