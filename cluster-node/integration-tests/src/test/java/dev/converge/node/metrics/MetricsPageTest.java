package dev.converge.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.cluster.internal.PartitionStatus;
import dev.converge.replica.escrow.EscrowStatus;
import dev.converge.replica.partition.PartitionId;
import io.prometheus.metrics.core.metrics.Counter;
import io.prometheus.metrics.core.metrics.CounterWithCallback;
import io.prometheus.metrics.core.metrics.MetricWithFixedMetadata;
import io.prometheus.metrics.model.registry.Collector;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import io.prometheus.metrics.model.snapshots.CounterSnapshot;
import io.prometheus.metrics.model.snapshots.Label;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshots;
import java.lang.reflect.Field;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/**
 * The manual's table has exactly the metrics of a node, each with its labels. It is not generated,
 * because it groups related metrics and links to remedies, which help texts cannot do.
 */
class MetricsPageTest {
  private static final Path PAGE = Path.of("../../docs/monitoring.md");
  private static final Path SOURCES =
      Path.of("../services/src/main/java/dev/converge/node/metrics");
  private static final Pattern ENTRY = Pattern.compile("`converge_\\w+`( \\([^)]*\\))?");

  @Test
  void theTableListsEachMetricWithItsLabels() throws Exception {
    List<String> listed =
        Files.readAllLines(PAGE).stream()
            .filter(line -> line.startsWith("| `converge_"))
            .flatMap(row -> ENTRY.matcher(row.split("\\|")[1]).results())
            .map(MatchResult::group)
            .toList();

    assertThat(listed).as("docs/monitoring.md").containsExactlyInAnyOrderElementsOf(exported());
  }

  @Test
  void noMetricOfTheSourcesEscapesTheComparison() throws Exception {
    String exported = String.join(" ", exported());
    try (Stream<Path> files = Files.list(SOURCES)) {
      for (Path file : files.toList()) {
        for (String name : MonitoringFiles.found(file, "\"(converge_\\w+)\"")) {
          assertThat(exported)
              .withFailMessage("%s of %s is missing from MetricsPageTest.exported()", name, file)
              .containsPattern("`" + name + "(_seconds|_bytes|_total)?`");
        }
      }
    }
  }

  /** Returns the metrics of a node that has every feature, written as in the table. */
  private static List<String> exported() throws ReflectiveOperationException {
    List<String> entries = new ArrayList<>();
    // A scrape shows only the labels of existing series, and the library has no getter for them.
    Field labels = MetricWithFixedMetadata.class.getDeclaredField("labelNames");
    labels.setAccessible(true);
    for (Collector metric : registered()) {
      boolean isCounter = metric instanceof Counter || metric instanceof CounterWithCallback;
      entries.add(
          entry(
              metric.getMetricFamilyDescriptor().getPrometheusName(),
              isCounter,
              List.of((String[]) labels.get(metric))));
    }
    for (MetricSnapshot metric : derived()) {
      entries.add(
          entry(
              metric.getMetadata().getPrometheusName(),
              metric instanceof CounterSnapshot,
              metric.getDataPoints().get(0).getLabels().stream().map(Label::getName).toList()));
    }
    return entries;
  }

  /** Registers the metrics of all features. Only a scrape would use the sources that are null. */
  private static List<Collector> registered() {
    List<Collector> all = new ArrayList<>();
    PrometheusRegistry registry =
        new PrometheusRegistry() {
          @Override
          public void register(Collector collector) {
            all.add(collector);
          }
        };
    var unusedHttp = new HttpMetrics(registry);
    var unusedTimers = new TimerMetrics(registry, "timer");
    var unusedLifetimes = new TimerMetrics(registry, "lifetime");
    CompactionMetrics.register(registry, () -> 0);
    var unusedLosses = new LossMetrics(registry, () -> 0, () -> 0);
    var unusedSetAside = new SetAsideMetrics(registry, Map::of);
    var unusedEscrows = new EscrowMetrics(registry, () -> EscrowStatus.NONE);
    new SyncMetrics(registry).registerMqtt();
    new DatabaseMetrics(registry).registerPools(null);
    new DatabaseMetrics(registry).registerLeases(null);
    new FileMetrics(registry, null).register();
    new IndexMetrics(registry, null).register();
    new ProjectionMetrics(null, () -> 0).register(registry);
    new RegionMetrics(registry, null).register(() -> 0, null);
    FastPathMetrics.register(registry);
    return all;
  }

  private static MetricSnapshots derived() {
    NodeState node = NodeMetricsTest.state(1, 1);
    MetricSnapshots.Builder all = MetricSnapshots.builder();
    NodeFamilies.add(
        new NodeState(
            node.self(),
            node.health(),
            node.cluster(),
            node.held(),
            node.entities(),
            node.conflicts(),
            node.storeKeys(),
            node.peers(),
            node.reports(),
            node.replicas(),
            node.tls(),
            node.types(),
            List.of(
                new PartitionStatus(new PartitionId(0, 2), Optional.empty(), 1, node.replicas())),
            List.of()),
        new Alarms(new StuckWork()),
        all);
    return all.build();
  }

  private static String entry(String name, boolean isCounter, List<String> labels) {
    String quoted = "`" + name + (isCounter ? "_total`" : "`");
    return labels.isEmpty()
        ? quoted
        : labels.stream().collect(Collectors.joining("`, `", quoted + " (`", "`)"));
  }
}
