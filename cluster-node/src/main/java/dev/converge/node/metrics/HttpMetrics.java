package dev.converge.node.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.List;
import java.util.function.LongSupplier;

/** Counts, statuses and latencies of HTTP requests. Thread-safe; O(1) a request. */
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
            .name("converge_http_request_duration")
            .unit(Unit.SECONDS)
            .help("Time from a request to the begin of its answer, by the pattern of its route.")
            .labelNames("method", "route", "status")
            .classicOnly()
            .classicUpperBounds(
                0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10)
            .register(registry);
    this.underWay =
        Gauge.builder()
            .name("converge_http_requests_under_way")
            .help("Requests that wait for their answer now; streams that have begun not counted.")
            .register(registry);
    this.connections =
        Gauge.builder()
            .name("converge_http_connections")
            .help("Open connections, idle ones and streams too.")
            .register(registry);
    this.streams =
        Gauge.builder()
            .name("converge_http_streams")
            .help("Open streams of changes: Server-Sent Events and WebSockets.")
            .register(registry);
    this.admitted =
        Counter.builder()
            .name("converge_admission_admitted")
            .help("Requests for data that admission control let in.")
            .register(registry);
    this.overloaded =
        Counter.builder()
            .name("converge_admission_refused")
            .help("Requests refused with 429 because the node was overloaded, by the limit.")
            .labelNames("reason")
            .register(registry);
    List.of("queue-time", "memory", "requests").forEach(overloaded::initLabelValues);
    GaugeWithCallback.builder()
        .name("converge_admission_backlog")
        .help("Commands and reads that are queued or running, without waits for other nodes.")
        .callback(value -> value.call((double) backlog.getAsLong()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("converge_admission_body")
        .unit(Unit.BYTES)
        .help("Estimated heap of the request bodies in flight.")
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
