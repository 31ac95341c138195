package dev.converge.node.metrics;

import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Gauge;
import io.prometheus.metrics.model.registry.PrometheusRegistry;

/** Metrics of a node's connection to its MQTT broker. Thread-safe. */
public final class MqttMetrics {
  private final Gauge connected;
  private final Gauge links;
  private final Counter dropped;

  MqttMetrics(PrometheusRegistry registry) {
    connected =
        Gauge.builder()
            .name("converge_sync_mqtt_connected")
            .help("1 while this node is subscribed to its MQTT broker.")
            .register(registry);
    links =
        Gauge.builder()
            .name("converge_sync_mqtt_links")
            .help("Devices that this node serves over MQTT.")
            .register(registry);
    dropped =
        Counter.builder()
            .name("converge_sync_mqtt_dropped")
            .help("MQTT packets that were dropped: malformed, rejected by the broker, or unsent.")
            .labelNames("reason")
            .register(registry);
  }

  /** Sets whether the node is subscribed. */
  public void connected(boolean is) {
    connected.set(is ? 1 : 0);
  }

  /** Counts links that begin or end. */
  public void links(int change) {
    links.inc(change);
  }

  /** Counts a dropped packet. */
  public void dropped(String reason) {
    dropped.labelValues(reason).inc();
  }
}
