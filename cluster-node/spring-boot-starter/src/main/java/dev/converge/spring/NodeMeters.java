package dev.converge.spring;

import dev.converge.replica.logging.Loggers;
import dev.converge.replica.threads.ThreadScheduler;
import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.FunctionTimer;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.Meter;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.Tags;
import io.micrometer.core.instrument.binder.MeterBinder;
import io.prometheus.metrics.model.snapshots.CounterSnapshot.CounterDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DataPointSnapshot;
import io.prometheus.metrics.model.snapshots.DistributionDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot.GaugeDataPointSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.Labels;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Mirrors a node's metrics in Micrometer. They are polled, as series come and go with peers and
 * routes. Those of the JVM are left to Boot. Thread-safe.
 */
final class NodeMeters implements MeterBinder, AutoCloseable {
  private static final Logger LOG = Loggers.of(NodeMeters.class);
  private static final Duration POLL = Duration.ofSeconds(5);

  private record Key(MeterRegistry registry, String name, Labels labels) {}

  private record Series(Meter meter, AtomicReference<DataPointSnapshot> latest) {}

  private final Supplier<CompletionStage<MetricSnapshots>> metrics;
  private final List<MeterRegistry> registries = new ArrayList<>();
  private final Map<Key, Series> series = new HashMap<>();
  private final ThreadScheduler timer =
      new ThreadScheduler("converge-meters", 1, new CompletableFuture<>());

  NodeMeters(Supplier<CompletionStage<MetricSnapshots>> metrics) {
    this.metrics = metrics;
  }

  @Override
  public synchronized void bindTo(MeterRegistry registry) {
    registries.add(registry);
    poll();
    if (registries.size() == 1) {
      timer.repeat(POLL, POLL, this::poll);
    }
  }

  synchronized void poll() {
    try {
      mirror(metrics.get().toCompletableFuture().join());
    } catch (RuntimeException e) {
      LOG.warn("cannot collect the node's metrics: {}", e.toString());
      mirror(MetricSnapshots.of()); // Stale values would show a dead node as ready.
    }
  }

  private void mirror(MetricSnapshots all) {
    Map<Key, Series> gone = new HashMap<>(series);
    for (MetricSnapshot metric : all) {
      String name = metric.getMetadata().getName().replace('_', '.');
      if (!name.startsWith("converge.")) {
        continue;
      }
      for (DataPointSnapshot point : metric.getDataPoints()) {
        for (MeterRegistry registry : registries) {
          Key key = new Key(registry, name, point.getLabels());
          gone.remove(key);
          series
              .computeIfAbsent(key, it -> register(it, metric.getMetadata().getHelp(), point))
              .latest()
              .set(point);
        }
      }
    }
    gone.forEach((key, old) -> key.registry().remove(old.meter()));
    series.keySet().removeAll(gone.keySet());
  }

  private static Series register(Key key, @Nullable String help, DataPointSnapshot point) {
    AtomicReference<DataPointSnapshot> latest = new AtomicReference<>(point);
    Tags tags = Tags.empty();
    for (Label label : key.labels()) {
      tags = tags.and(label.getName(), label.getValue());
    }
    Meter meter;
    if (point instanceof DistributionDataPointSnapshot && key.name().endsWith(".seconds")) {
      // A registry adds its own unit of time to the name.
      meter =
          FunctionTimer.builder(
                  key.name().replaceFirst("\\.seconds$", ""),
                  latest,
                  NodeMeters::count,
                  NodeMeters::value,
                  TimeUnit.SECONDS)
              .description(help)
              .tags(tags)
              .register(key.registry());
    } else if (point instanceof GaugeDataPointSnapshot) {
      meter =
          Gauge.builder(key.name(), latest, NodeMeters::value)
              .description(help)
              .tags(tags)
              .register(key.registry());
    } else {
      meter =
          FunctionCounter.builder(key.name(), latest, NodeMeters::value)
              .description(help)
              .tags(tags)
              .register(key.registry());
    }
    return new Series(meter, latest);
  }

  private static long count(AtomicReference<DataPointSnapshot> latest) {
    return latest.get() instanceof DistributionDataPointSnapshot point ? point.getCount() : 0;
  }

  private static double value(AtomicReference<DataPointSnapshot> latest) {
    DataPointSnapshot point = latest.get();
    if (point instanceof GaugeDataPointSnapshot gauge) {
      return gauge.getValue();
    } else if (point instanceof CounterDataPointSnapshot counter) {
      return counter.getValue();
    }
    return point instanceof DistributionDataPointSnapshot spread ? spread.getSum() : Double.NaN;
  }

  @Override
  public void close() {
    timer.shutdownNow();
  }
}
