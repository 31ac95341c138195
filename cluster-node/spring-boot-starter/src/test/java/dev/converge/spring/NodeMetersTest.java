package dev.converge.spring;

import static org.assertj.core.api.Assertions.assertThat;

import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.Histogram;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

class NodeMetersTest {
  @Test
  void seriesComeChangeAndGo() {
    PrometheusRegistry node = new PrometheusRegistry();
    Counter rows = Counter.builder().name("converge_rows").labelNames("peer").register(node);
    Histogram waits = Histogram.builder().name("converge_wait_seconds").register(node);
    Counter.builder().name("jvm_collections").register(node);
    MeterRegistry registry = new SimpleMeterRegistry();
    try (NodeMeters meters =
        new NodeMeters(() -> CompletableFuture.completedFuture(node.scrape()))) {
      meters.bindTo(registry);
      rows.labelValues("b").inc(3);
      waits.observe(0.5);
      waits.observe(1.5);
      meters.poll();
      assertThat(registry.get("converge.rows").tag("peer", "b").functionCounter().count())
          .isEqualTo(3);
      assertThat(registry.get("converge.wait").functionTimer().mean(TimeUnit.MILLISECONDS))
          .isEqualTo(1000);
      rows.remove("b");
      meters.poll();
      assertThat(registry.getMeters())
          .extracting(meter -> meter.getId().getName())
          .containsExactly("converge.wait");
    }
  }
}
