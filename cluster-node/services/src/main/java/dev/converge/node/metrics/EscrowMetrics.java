package dev.converge.node.metrics;

import dev.converge.entity.internal.types.Keys;
import dev.converge.pekko.EntityKey;
import dev.converge.replica.escrow.EscrowStatus;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.GaugeWithCallback;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.List;
import java.util.function.Supplier;

/** The metrics of escrows, and the alarms for those that are oversold. Thread-safe. */
final class EscrowMetrics {
  private final Supplier<EscrowStatus> status;

  EscrowMetrics(PrometheusRegistry registry, Supplier<EscrowStatus> status) {
    this.status = status;
    CounterWithCallback.builder()
        .name("converge_escrow_sales_total")
        .help("Commands and batches that needed units of an escrow, by how they got them.")
        .labelNames("outcome")
        .callback(series -> {
          EscrowStatus now = status.get();
          series.call((double) now.local(), "local");
          series.call((double) now.waited(), "waited");
          series.call((double) now.refused(), "refused");
        })
        .register(registry);
    GaugeWithCallback.builder()
        .name("converge_escrow_oversold")
        .help("Units by which the sales and the devices' shares of escrows exceed their stock.")
        .callback(series ->
            series.call(status.get().oversold().values().stream().mapToDouble(n -> n).sum()))
        .register(registry);
  }

  List<StuckWork.Alarm> alarms() {
    return status.get().oversold().entrySet().stream()
        .limit(StuckWork.MOST_OF_A_KIND)
        .map(one ->
            new StuckWork.Alarm(
                AlarmKind.OVERSOLD,
                new EntityKey(Keys.typeOf(one.getKey()), Keys.idOf(one.getKey())),
                ("oversold by " + one.getValue() + ": a holder has sold a share that was")
                    + " reclaimed, or has lost data. Add stock, or return sales"))
        .toList();
  }
}
