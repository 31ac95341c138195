package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.multinode.Layout;
import dev.converge.multinode.history.Operation;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The faults of {@link RegionNemesisTest}, and PostgreSQL servers that fail over, freeze and are
 * restored. {@code -Dconverge.failovers} sets the seconds of each test.
 */
@Tag("full")
class FailoverNemesisTest {
  private static final Duration TIME =
      Duration.ofSeconds(Integer.getInteger("converge.failovers", 1_800));
  private static final long SEED = Long.getLong("converge.seed", 1L);

  @TempDir Path folder;

  @Test
  void twoRegionsLoseNoMajorityWrite() throws Exception {
    run("Two regions", List.of("eu", "us"));
  }

  @Test
  void oneRegionReportsEveryLoss() throws Exception {
    run("One region", List.of("eu"));
  }

  private void run(String title, List<String> names) throws Exception {
    Path output = Layout.outputRoot().resolve("failover-nemesis-" + names.size());
    try (Regions regions = new Regions(folder, output, names)) {
      regions.awaitWhole();
      Failovers faults = new Failovers(regions);
      NemesisRun.Result result =
          faults.check(
              NemesisRun.run(regions.group, faults, SEED, TIME, output.resolve("history.jsonl")));
      String report = Report.of(title + " of two workers, with failovers", List.of(result));
      Files.writeString(output.resolve("report.md"), report);
      System.out.println(report);

      assertThat(result.anomalies()).as("the history is in %s", result.file()).isEmpty();
      assertThat(result.history().operations())
          .anyMatch(
              it -> it.level() == Operation.Level.MAJORITY && it.outcome() == Operation.Outcome.OK);
    }
  }
}
