package dev.converge.node.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * Counts, statuses and latencies of HTTP requests. They have no exemplars, whose sampling would
 * keep waking a thread. Thread-safe; O(1) a request.
 */
public final class HttpMetrics {
  /** The route of what fits none, and the method of that: a client may send any. */
  private static final String NONE = "none";

  private final Histogram duration;
  private final Gauge underWay;
  private final Gauge connections;
  private final Gauge streams;
  private final Counter admitted;
  private final Counter overloaded;
  private volatile LongSupplier backlog = () -> 0;
  private volatile LongSupplier bodyBytes = () -> 0;

  /** Metrics that {@code registry} tells. */
  public HttpMetrics(PrometheusRegistry registry) {
    this.duration =
        Histogram.builder()
            .withoutExemplars()
            .name("converge_http_request_duration")
            .unit(Unit.SECONDS)
            .help("Time from receiving a request to the start of its response, by route pattern.")
            .labelNames("method", "route", "status")
            .classicOnly()
            .classicUpperBounds(
                0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
            .register(registry);
    this.underWay =
        Gauge.builder()
            .withoutExemplars()
            .name("converge_http_requests_under_way")
            .help("Requests in flight, excluding established streams.")
            .register(registry);
    this.connections =
        Gauge.builder()
            .withoutExemplars()
            .name("converge_http_connections")
            .help("Open HTTP connections, including idle connections and streams.")
            .register(registry);
    this.streams =
        Gauge.builder()
            .withoutExemplars()
            .name("converge_http_streams")
            .help("Open change streams: Server-Sent Events and WebSockets.")
            .register(registry);
    this.admitted =
        Counter.builder()
            .withoutExemplars()
            .name("converge_admission_admitted")
            .help("Data requests accepted by admission control.")
            .register(registry);
    this.overloaded =
        Counter.builder()
            .withoutExemplars()
            .name("converge_admission_refused")
            .help("Requests rejected with 429 because the node was overloaded, by reason.")
            .labelNames("reason")
            .register(registry);
    List.of("queue-time", "memory", "requests").forEach(overloaded::initLabelValues);
    GaugeWithCallback.builder()
        .name("converge_admission_backlog")
        .help("Queued or running commands and reads, excluding those waiting for other nodes.")
        .callback(value -> value.call((double) backlog.getAsLong()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("converge_admission_body")
        .unit(Unit.BYTES)
        .help("Estimated heap used by in-flight request bodies.")
        .callback(value -> value.call((double) bodyBytes.getAsLong()))
        .register(registry);
  }

  /** Sets the sources of the gauges of admission control. */
  public void admissionFrom(LongSupplier pendingWork, LongSupplier reservedBytes) {
    backlog = pendingWork;
    bodyBytes = reservedBytes;
  }

  /** Counts a request for data that was admitted. */
  public void admitted() {
    admitted.inc();
  }

  /** Counts a request that was refused because of overload. */
  public void overloaded(String reason) {
    overloaded.labelValues(reason).inc();
  }

  /** Adjusts the number of open connections. */
  public void connections(int more) {
    connections.inc(more);
  }

  /** Adjusts the number of open streams. */
  public void streams(int more) {
    streams.inc(more);
  }

  /** Records the start of a request. */
  public void began() {
    underWay.inc();
  }

  /**
   * Records a completed request.
   *
   * @param route the pattern of the route, such as {@code /v1/data/{key}}
   * @param nanos since it came
   */
  public void answered(String method, String route, int status, long nanos) {
    underWay.dec();
    duration
        .labelValues(method, route, Integer.toString(status))
        .observe(Unit.nanosToSeconds(nanos));
  }

  /** Records a completed request that matched no route. */
  public void refused(int status, long nanos) {
    answered(NONE, NONE, status, nanos);
  }
}
