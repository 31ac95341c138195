package dev.converge.node.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.metrics.WorkerFacts.Link;
import dev.converge.node.metrics.WorkerFacts.Progress;
import dev.converge.node.region.RegionMember.CallCounts;
import dev.converge.replica.remote.Region.WorkerState;
import io.prometheus.metrics.expositionformats.PrometheusTextFormatWriter;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.io.ByteArrayOutputStream;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** A region's view, and its metrics, from what the workers have published. */
class RegionViewTest {
  private static final Progress ACTIVE = new Progress("active", 12, "1798362514000.3", 250);

  private static WorkerFacts facts(List<Integer> hosted, Map<Integer, String> problems) {
    Map<Integer, Progress> progress = new TreeMap<>();
    hosted.forEach(number -> progress.put(number, ACTIVE));
    Map<String, Link> regions = Map.of("us", new Link(hosted.size(), 3));
    return new WorkerFacts("h:1", "h:2", "", 5, 9, 10, progress, problems, regions);
  }

  private static WorkerState worker(
      String name, boolean isReachable, List<Integer> hosted, Map<Integer, String> problems) {
    Map<String, String> published = Map.of(WorkerFacts.NAME, facts(hosted, problems).write());
    return new WorkerState(name, 1, "Up", isReachable, hosted, published);
  }

  /** Partition 1 cannot commit, 2 was on the lost worker, and 3 cannot open. */
  private static RegionView troubled() {
    return RegionView.of(
        "eu",
        "eu-2",
        4,
        List.of(
            worker("eu-1", false, List.of(0, 2), Map.of()),
            worker("eu-2", true, List.of(0), Map.of(3, "its schema is missing")),
            worker("eu-3", true, List.of(1), Map.of(1, "the journal cannot commit"))));
  }

  @Test
  void anUnreachableWorkerHostsNothingAndAddsNothingToTheTotals() {
    RegionView view = troubled();

    assertThat(view.partitions().stream().map(it -> it.host().orElse("-")).toList())
        .containsExactly("eu-2", "eu-3", "-", "-");
    assertThat(view.partitions().stream().map(it -> it.problem().orElse("-")).toList())
        .containsExactly(
            "-",
            "the journal cannot commit",
            "its last host eu-1 is unreachable",
            "its schema is missing");
    assertThat(view.partitions().get(0).progress()).contains(ACTIVE);
    assertThat(view.regions()).isEqualTo(Map.of("us", new Link(2, 6)));
    assertThat(view.keys()).isEqualTo(20);
  }

  @Test
  void unreadableFactsDoNotHideAWorkerOrItsPartitions() {
    for (String text : List.of("", "{", "[]", "{\"partitions\":{\"x\":[]}}")) {
      WorkerState odd =
          new WorkerState("eu-1", 1, "Up", true, List.of(0), Map.of(WorkerFacts.NAME, text));
      RegionView view = RegionView.of("eu", "eu-1", 1, List.of(odd));

      assertThat(view.workers().get(0).facts()).as(text).isEmpty();
      assertThat(view.partitions().get(0).host()).contains("eu-1");
    }
  }

  @Test
  void factsSurviveTheirEncodingAndStaySmallWhenEveryPartitionFails() {
    WorkerFacts few = facts(List.of(0, 5), Map.of(5, "no route", 6, "no route"));
    assertThat(WorkerFacts.read(few.write())).contains(few);

    List<Integer> all = IntStream.range(0, 64).boxed().toList();
    Map<Integer, String> problems = new TreeMap<>();
    all.forEach(number -> problems.put(number, "x" + Character.toString(0x1F600).repeat(5_000)));
    String text = facts(all, problems).write();
    assertThat(text.length()).isLessThan(8_192);
    assertThat(WorkerFacts.read(text).orElseThrow().problems()).hasSize(64);
  }

  @Test
  void theMetricsCountWorkersAndPartitionsByState() throws Exception {
    PrometheusRegistry registry = new PrometheusRegistry();
    new RegionMetrics(registry, RegionViewTest::troubled)
        .register(() -> 7, () -> new CallCounts(40, 2));
    ByteArrayOutputStream out = new ByteArrayOutputStream();
    PrometheusTextFormatWriter.create().write(out, registry.scrape());
    PrometheusText text = PrometheusText.of(out.toString(StandardCharsets.UTF_8));

    assertThat(text.complaints()).isEmpty();
    assertThat(text.samples())
        .containsEntry("converge_region_workers{region=\"eu\",state=\"up\"}", 2.0)
        .containsEntry("converge_region_workers{region=\"eu\",state=\"unreachable\"}", 1.0)
        .containsEntry("converge_region_partitions{region=\"eu\",state=\"local\"}", 1.0)
        .containsEntry("converge_region_partitions{region=\"eu\",state=\"remote\"}", 1.0)
        .containsEntry("converge_region_partitions{region=\"eu\",state=\"unhosted\"}", 2.0)
        .containsEntry("converge_region_partition_openings_total{region=\"eu\"}", 7.0)
        .containsEntry("converge_region_calls_total{region=\"eu\"}", 40.0)
        .containsEntry("converge_region_calls_unanswered_total{region=\"eu\"}", 2.0);
    assertThat(text.types().keySet()).containsAll(MonitoringFiles.regionMetrics());
  }
}
