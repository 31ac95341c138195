package dev.converge.node.metrics;

import dev.converge.replica.feed.FeedReaders;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.Unit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.ToDoubleFunction;

/** The metrics and alarms of the projections that run on a node. Thread-safe. */
record ProjectionMetrics(FeedReaders readers, LongSupplier wallMillis) {
  void register(PrometheusRegistry registry) {
    gauge(reader -> reader.lagSeconds(wallMillis.getAsLong()))
        .name("converge_projection_lag")
        .unit(Unit.SECONDS)
        .help("Age of the oldest final change that a projection has not applied.")
        .register(registry);
    gauge(reader -> reader.failure() == null ? 0 : 1)
        .name("converge_projection_failing")
        .help("1 if a projection has failed or is blocked, and has made no progress since.")
        .register(registry);
  }

  private GaugeWithCallback.Builder gauge(ToDoubleFunction<FeedReaders.Reader> value) {
    return GaugeWithCallback.builder()
        .labelNames("projection")
        .callback(series -> {
          // A scrape fails on equal labels, and a node may run a projection twice.
          Map<String, Double> worst = new TreeMap<>();
          readers.all().forEach(it -> worst.merge(it.name(), value.applyAsDouble(it), Math::max));
          worst.forEach((name, number) -> series.call(number, name));
        });
  }

  List<StuckWork.Alarm> alarms() {
    List<StuckWork.Alarm> alarms = new ArrayList<>();
    for (FeedReaders.Reader reader : readers.all()) {
      FeedReaders.Failure failure = reader.failure();
      if (failure != null) {
        String detail = "projection '" + reader.name() + "' is stuck: " + failure.cause();
        alarms.add(new StuckWork.Alarm(AlarmKind.PROJECTION, failure.entity(), detail));
      }
    }
    return alarms;
  }
}
