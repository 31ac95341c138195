package dev.converge.node.cli.probe;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;

/** A probe's measurements, for Prometheus. Thread-safe. */
final class ProbeMetrics {
  private static final double[] BOUNDS = {
    0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30
  };

  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final Histogram answers =
      times("converge_probe_answer", "Time from a write request to its response.", "node", "what");
  private final Histogram visible =
      times(
          "converge_probe_visible",
          "Time from a write until a change stream delivers it.",
          "from",
          "to",
          "what");
  private final Histogram connects =
      times("converge_probe_connect", "Time from opening a stream to its first event.", "node");
  private final Histogram syncs =
      times(
          "converge_probe_device_sync",
          "Time from a device connecting until it is in sync.",
          "node",
          "what");
  private final Counter failures =
      Counter.builder()
          .name("converge_probe_failures")
          .help("Steps that failed or took longer than the limit.")
          .labelNames("from", "to", "what")
          .register(registry);

  private Histogram times(String name, String help, String... labels) {
    return Histogram.builder()
        .name(name)
        .unit(Unit.SECONDS)
        .help(help)
        .labelNames(labels)
        .classicOnly()
        .classicUpperBounds(BOUNDS)
        .register(registry);
  }

  void responded(URI node, String what, Duration time) {
    answers.labelValues(node.toString(), what).observe(seconds(time));
  }

  void seen(URI from, URI to, String what, Duration time) {
    visible.labelValues(from.toString(), to.toString(), what).observe(seconds(time));
  }

  void connected(URI node, Duration time) {
    connects.labelValues(node.toString()).observe(seconds(time));
  }

  void synced(URI node, String what, Duration time) {
    syncs.labelValues(node.toString(), what).observe(seconds(time));
  }

  void failed(URI from, URI to, String what) {
    failures.labelValues(from.toString(), to.toString(), what).inc();
  }

  private static double seconds(Duration time) {
    return Unit.nanosToSeconds(time.toNanos());
  }

  /** Serves {@code GET /metrics} at this address until the process exits. */
  void serve(InetSocketAddress address) throws IOException {
    HttpServer server = HttpServer.create(address, 0);
    server.createContext("/metrics", this::answer);
    server.start();
  }

  private void answer(HttpExchange exchange) throws IOException {
    PrometheusTextFormatWriter writer = PrometheusTextFormatWriter.create();
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    writer.write(out, registry.scrape());
    try (exchange) {
      exchange.getResponseHeaders().set("Content-Type", writer.getContentType());
      exchange.sendResponseHeaders(200, out.size());
      out.writeTo(exchange.getResponseBody());
    }
  }
}
