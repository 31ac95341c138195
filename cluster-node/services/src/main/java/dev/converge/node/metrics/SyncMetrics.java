package dev.converge.node.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BinaryOperator;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.function.ToDoubleFunction;

/** Metrics of device writes through this node and their outcomes. Thread-safe; O(1). */
public final class SyncMetrics {
  /** Tenants beyond so many share the label {@code other}. */
  private static final int TENANTS = 100;

  /**
   * The writes that wait on one device.
   *
   * @param tenant the name of the token that enrolled the device, or that it shows
   */
  public record Backlog(String tenant, long writes, long oldestMillis) {}

  private final PrometheusRegistry registry;
  private final Gauge sessions;
  private final Gauge indexLag;
  private final Counter failures;
  private final Counter bytes;
  private final Counter lookups;
  private final Histogram apply;
  private final Histogram behind;
  private final Set<String> tenants = new HashSet<>();
  private volatile Supplier<List<Backlog>> backlogs = List::of;
  private volatile LongSupplier inFlight = () -> 0;
  private volatile LongSupplier sessionBytes = () -> 0;
  private final Counter deferred;
  private final Counter verdicts;
  private final Counter problems;
  private final Histogram latency;

  /** Metrics that {@code registry} tells. */
  public SyncMetrics(PrometheusRegistry registry) {
    this.registry = registry;
    this.sessions =
        Gauge.builder()
            .withoutExemplars()
            .name("converge_sync_sessions")
            .help("Device sessions on this node.")
            .register(registry);
    this.verdicts =
        Counter.builder()
            .withoutExemplars()
            .name("converge_sync_verdicts")
            .help("Device writes, by outcome.")
            .labelNames("is")
            .register(registry);
    this.deferred =
        Counter.builder()
            .withoutExemplars()
            .name("converge_sync_deferred")
            .help("Writes, reads and sessions that the gateway deferred because of overload.")
            .labelNames("what")
            .register(registry);
    List.of("writes", "reads", "sessions").forEach(deferred::initLabelValues);
    GaugeWithCallback.builder()
        .name("converge_sync_in_flight")
        .help("Queued or running device writes and reads.")
        .callback(value -> value.call((double) inFlight.getAsLong()))
        .register(registry);
    GaugeWithCallback.builder()
        .name("converge_sync_session")
        .unit(Unit.BYTES)
        .help("Estimated heap used by device sessions, excluding their connections.")
        .callback(value -> value.call((double) sessionBytes.getAsLong()))
        .register(registry);
    this.problems =
        Counter.builder()
            .withoutExemplars()
            .name("converge_sync_problems")
            .help("Device messages that resulted in an error, by error code.")
            .labelNames("code")
            .register(registry);
    this.latency =
        Histogram.builder()
            .withoutExemplars()
            .name("converge_sync_latency")
            .unit(Unit.SECONDS)
            .help(
                "Time from a write on the device to its commit on this node, based on the"
                    + " device's clock.")
            .labelNames("tenant")
            .classicOnly()
            .classicUpperBounds(0.01, 0.1, 0.5, 1, 5, 30, 60, 600, 3_600, 86_400, 604_800)
            .register(registry);
    // Prometheus reads an empty label as none, so the series exist before the first write.
    latency.initLabelValues("");
    this.failures =
        Counter.builder()
            .withoutExemplars()
            .name("converge_sync_failures")
            .help("Device writes that were rejected or failed on this node.")
            .register(registry);
    this.bytes =
        Counter.builder()
            .withoutExemplars()
            .name("converge_sync_bytes")
            .help("Size of sync messages by direction, as JSON (raw) and after compression (sent).")
            .labelNames("direction", "stage")
            .register(registry);
    this.lookups =
        Counter.builder()
            .withoutExemplars()
            .name("converge_sync_lookups")
            .help("Lookups of changed entities, by source: memory, index or scan.")
            .labelNames("source")
            .register(registry);
    this.indexLag =
        Gauge.builder()
            .withoutExemplars()
            .name("converge_sync_index_lag")
            .unit(Unit.SECONDS)
            .help("Time for which the scope index has been behind the journal.")
            .register(registry);
    this.apply =
        Histogram.builder()
            .withoutExemplars()
            .name("converge_sync_apply")
            .unit(Unit.SECONDS)
            .help("Time to run and commit a batch of writes.")
            .classicOnly()
            .classicUpperBounds(0.005, 0.025, 0.1, 0.5, 1, 3)
            .register(registry);
    this.behind =
        Histogram.builder()
            .withoutExemplars()
            .name("converge_sync_behind_rows")
            .help(
                "Journal rows by which a device's sync cursor is behind when it requests"
                    + " changes.")
            .classicOnly()
            .classicUpperBounds(0, 10, 100, 1_000, 10_000, 100_000, 1_000_000)
            .register(registry);
    byTenant(
        registry,
        "converge_sync_devices_online",
        "Online devices connected to this node.",
        _ -> 1,
        Double::sum);
    byTenant(
        registry,
        "converge_sync_backlog_writes",
        "Pending writes queued on online devices.",
        one -> (double) one.writes(),
        Double::sum);
    byTenant(
        registry,
        "converge_sync_backlog_oldest_seconds",
        "Age of the oldest pending write on an online device.",
        one -> one.oldestMillis() / 1_000.0,
        Math::max);
  }

  private void byTenant(
      PrometheusRegistry registry,
      String name,
      String help,
      ToDoubleFunction<Backlog> value,
      BinaryOperator<Double> merge) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("tenant")
        .callback(gauge -> {
          Map<String, Double> values = new HashMap<>();
          backlogs
              .get()
              .forEach(one -> values.merge(label(one.tenant()), value.applyAsDouble(one), merge));
          values.forEach((tenant, sum) -> gauge.call(sum, tenant));
        })
        .register(registry);
  }

  private synchronized String label(String tenant) {
    if (tenants.size() < TENANTS) {
      tenants.add(tenant);
    }
    return tenants.contains(tenant) ? tenant : "other";
  }

  /** Registers the metrics of MQTT, which only a node with a broker has. Called once. */
  public MqttMetrics registerMqtt() {
    return new MqttMetrics(registry);
  }

  /** Sets whom a scrape asks for the devices that are online. */
  public void backlogsFrom(Supplier<List<Backlog>> devices) {
    backlogs = devices;
  }

  /** Counts a write that was refused or has failed. */
  public void failed() {
    failures.inc();
  }

  /** Counts bytes {@code up} or {@code down}, {@code raw} or {@code sent}. */
  public void bytes(String direction, String stage, long count) {
    bytes.labelValues(direction, stage).inc(count);
  }

  /** Counts a message to a device, before and after compression. */
  public void sent(long raw, long sent) {
    bytes("down", "raw", raw);
    bytes("down", "sent", sent);
  }

  /** Counts a search for changed entities. */
  public void lookup(String source) {
    lookups.labelValues(source).inc();
  }

  /** Sets for how long the scope index has been incomplete. */
  public void indexLag(long nanos) {
    indexLag.set(Unit.nanosToSeconds(nanos));
  }

  /** Records the time that a batch took. */
  public void applied(long nanos) {
    apply.observe(Unit.nanosToSeconds(nanos));
  }

  /** Records how far a device's checkpoint is behind. */
  public void behind(long rows) {
    behind.observe((double) rows);
  }

  /** Sets the number of known sessions. */
  public void sessions(int count) {
    sessions.set(count);
  }

  /** Counts a verdict on a write. */
  public void verdict(String is) {
    verdicts.labelValues(is).inc();
  }

  /**
   * Records the time from a write's creation to its acceptance.
   *
   * @param tenant as in {@link Backlog}
   */
  public void stands(String tenant, long millis) {
    latency.labelValues(label(tenant)).observe(Math.max(0, millis) / 1_000.0);
  }

  /** Counts a message that was answered with a problem. */
  public void problem(String code) {
    problems.labelValues(code).inc();
  }

  /** Sets the sources of the gauges of the gateway's load. */
  public void loadFrom(LongSupplier work, LongSupplier bytesOfSessions) {
    inFlight = work;
    sessionBytes = bytesOfSessions;
  }

  /** Counts {@code writes}, {@code reads} or {@code sessions} that were put off. */
  public void deferred(String what, int count) {
    deferred.labelValues(what).inc(count);
  }
}
