package dev.converge.node.metrics;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.entity.SetAsideAlarm;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.Map;
import java.util.function.Supplier;

/** The metric and the alarms for undecided events that are set aside. Thread-safe. */
final class SetAsideMetrics {
  private final Supplier<Map<String, Integer>> byEntity;

  SetAsideMetrics(PrometheusRegistry registry, Supplier<Map<String, Integer>> byEntity) {
    this.byEntity = byEntity;
    GaugeWithCallback.builder()
        .name("converge_events_set_aside")
        .help(
            "Events that did not fit the state after a concurrent write, or were recovered after a timer had fired, and await a decision.")
        .callback(series -> series.call(byEntity.get().values().stream().mapToDouble(n -> n).sum()))
        .register(registry);
  }

  List<StuckWork.Alarm> alarms() {
    return byEntity.get().entrySet().stream()
        .limit(StuckWork.MOST_OF_A_KIND)
        .map(one ->
            new StuckWork.Alarm(
                AlarmKind.SET_ASIDE,
                new EntityKey(Keys.typeOf(one.getKey()), Keys.idOf(one.getKey())),
                SetAsideAlarm.describe(one.getValue())))
        .toList();
  }
}
