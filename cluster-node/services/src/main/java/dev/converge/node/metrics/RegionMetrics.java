package dev.converge.node.metrics;

import dev.converge.node.region.RegionMember.CallCounts;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.Function;
import java.util.function.LongSupplier;
import java.util.function.Supplier;

/** Metrics of a worker's region, which are read from its view at each scrape. */
final class RegionMetrics {
  private final PrometheusRegistry registry;
  private final Supplier<RegionView> views;

  RegionMetrics(PrometheusRegistry registry, Supplier<RegionView> views) {
    this.registry = registry;
    this.views = views;
  }

  void register(LongSupplier openings, Supplier<CallCounts> calls) {
    byState(
        "converge_region_workers",
        "Workers of the region as seen by this worker, by state.",
        List.of("joining", "up", "leaving", "unreachable"),
        view -> view.workers().stream().map(RegionMetrics::workerState).toList());
    byState(
        "converge_region_partitions",
        "Partitions that this worker hosts (local), that another hosts (remote), and the rest.",
        List.of("local", "remote", "unhosted"),
        view -> view.partitions().stream().map(it -> partitionState(it, view.self())).toList());
    counter(
        "converge_region_partition_openings",
        "Partitions that this worker has opened since startup, including reopened ones.",
        openings);
    counter(
        "converge_region_calls",
        "Calls that this worker has sent to other workers.",
        () -> calls.get().sent());
    counter(
        "converge_region_calls_unanswered",
        "Calls to other workers that got no response.",
        () -> calls.get().unanswered());
  }

  private void counter(String name, String help, LongSupplier value) {
    CounterWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("region")
        .callback(series -> series.call((double) value.getAsLong(), views.get().name()))
        .register(registry);
  }

  private static String workerState(RegionView.Worker worker) {
    if (!worker.isLive()) {
      return "unreachable";
    }
    return switch (worker.state().status()) {
      case "Up" -> "up";
      case "Joining", "WeaklyUp" -> "joining";
      default -> "leaving";
    };
  }

  private static String partitionState(RegionView.Placement placement, String self) {
    return placement.host().map(host -> host.equals(self) ? "local" : "remote").orElse("unhosted");
  }

  private void byState(
      String name, String help, List<String> states, Function<RegionView, List<String>> current) {
    GaugeWithCallback.builder()
        .name(name)
        .help(help)
        .labelNames("region", "state")
        .callback(series -> {
          RegionView view = views.get();
          List<String> all = current.apply(view);
          for (String state : states) {
            long count = all.stream().filter(state::equals).count();
            series.call((double) count, view.name(), state);
          }
        })
        .register(registry);
  }
}
