package dev.converge.node.metrics;

import dev.converge.node.region.PartitionLeases;
import dev.converge.replica.journal.JournalGroup;
import dev.converge.replica.journal.JournalGroup.PoolUse;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;

/** Metrics of the connection pools and leases on PostgreSQL, which are read at each scrape. */
final class DatabaseMetrics {
  private final PrometheusRegistry registry;

  DatabaseMetrics(PrometheusRegistry registry) {
    this.registry = registry;
  }

  void registerPools(JournalGroup group) {
    pool("converge_pool_connections", "Open connections of a pool.", group, PoolUse::open);
    pool("converge_pool_busy", "Connections of a pool that are in use.", group, PoolUse::busy);
    pool("converge_pool_limit", "The most connections that a pool opens.", group, PoolUse::limit);
    pool("converge_pool_waiting", "Threads that wait for a connection.", group, PoolUse::waiting);
  }

  private void pool(String name, String help, JournalGroup group, ToIntFunction<PoolUse> value) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("server", "pool")
        .callback(series ->
            // URLs that differ only in their options have the same label.
            group.poolUse().stream()
                .collect(
                    Collectors.groupingBy(
                        it -> List.of(it.server(), it.pool()), Collectors.summingInt(value)))
                .forEach((key, sum) -> series.call(sum.doubleValue(), key.get(0), key.get(1))))
        .register(registry);
  }

  void registerLeases(PartitionLeases leases) {
    GaugeWithCallback.builder()
        .name("converge_lease_age_seconds")
        .help(
            "Time since this worker renewed its partitions' leases on a server; 0 if it has none.")
        .labelNames("server")
        .callback(series ->
            leases.ages().forEach((server, age) -> series.call(age.toMillis() / 1e3, server)))
        .register(registry);
    CounterWithCallback.builder()
        .name("converge_lease_failures")
        .help("Failed attempts to renew or release this worker's leases on a server.")
        .labelNames("server")
        .callback(series ->
            leases.failures().forEach((server, sum) -> series.call(sum.doubleValue(), server)))
        .register(registry);
  }
}
