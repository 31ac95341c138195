package dev.converge.node.metrics;

import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.HistogramSnapshot;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class SyncMetricsTest {
  private final PrometheusRegistry registry = new PrometheusRegistry();
  private final SyncMetrics metrics = new SyncMetrics(registry);

  private Map<String, Long> writesByTenant() {
    HistogramSnapshot latency =
        (HistogramSnapshot) registry.scrape("converge_sync_latency_seconds"::equals).get(0);
    return latency.getDataPoints().stream()
        .collect(toMap(point -> point.getLabels().get("tenant"), point -> point.getCount()));
  }

  @Test
  void the_latency_exists_before_the_first_write() {
    assertThat(writesByTenant()).containsExactly(Map.entry("", 0L));
  }

  @Test
  void tenants_beyond_the_first_hundred_share_one_label_and_no_write_is_lost() {
    IntStream.range(0, 250).forEach(i -> metrics.stands("t" + i, 20));
    metrics.stands("t7", 20);
    assertThat(writesByTenant())
        .hasSize(102)
        .containsEntry("t7", 2L)
        .containsEntry("t99", 1L)
        .containsEntry("other", 150L);
  }
}
