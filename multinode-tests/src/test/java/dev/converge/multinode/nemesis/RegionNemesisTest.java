package dev.converge.multinode.nemesis;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.converge.multinode.Layout;
import dev.converge.multinode.history.Anomaly;
import dev.converge.multinode.history.Checker;
import dev.converge.multinode.history.Operation;
import dev.converge.multinode.suite.JsonHttp;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.CleanupMode;
import org.junit.jupiter.api.io.TempDir;

/**
 * Two regions of two workers under faults. It takes the options of {@link NemesisTest}, but its
 * number of seeds is {@code -Dconverge.region-seeds}.
 */
@Tag("integration")
class RegionNemesisTest {
  private static final int SECONDS = Integer.getInteger("converge.nemesis", 45);
  private static final int SEEDS = Integer.getInteger("converge.region-seeds", 1);
  private static final long SEED = Long.getLong("converge.seed", 1L);
  private static final Duration LIMIT = Duration.ofMinutes(2);
  private static final Path OUTPUT = Layout.outputRoot().resolve("region-nemesis");

  @TempDir(cleanup = CleanupMode.ALWAYS)
  static Path folder = Path.of(".");

  private static @Nullable Regions running;

  @BeforeAll
  static void start() throws IOException {
    running = new Regions(folder, OUTPUT, List.of("eu", "us"));
  }

  @AfterAll
  static void stop() throws IOException {
    if (running != null) {
      running.close();
    }
  }

  private static Regions regions() {
    return Objects.requireNonNull(running);
  }

  @BeforeEach
  void awaitWholeRegions() {
    regions().awaitWhole();
  }

  /** Sets all counters of a prefix to a value, however often it has to try. */
  private static void raise(String worker, String prefix, int value) {
    for (String counter : Regions.counters(prefix)) {
      JsonHttp http = regions().http(worker);
      regions()
          .group
          .await(
              worker + " writes " + counter,
              LIMIT,
              () ->
                  http.postOnce(counter, Map.of("command", "increment"), prefix + value).status()
                      == 200);
    }
  }

  private static void assertCounted(String worker, String prefix, int value) {
    for (String counter : Regions.counters(prefix)) {
      assertThat(
              regions().http(worker).get(counter).expectSuccess().body().at("/state/value").asInt())
          .isEqualTo(value);
    }
  }

  private static void assertServesNothing(String worker, String prefix) {
    regions().group.await(worker + " is not ready", LIMIT, () -> !regions().isReady(worker));
    assertThat(readStatuses(worker, prefix)).containsOnly(503);
  }

  private static List<Integer> readStatuses(String worker, String prefix) {
    return Regions.counters(prefix).parallelStream()
        .map(it -> regions().http(worker).get(it + "?timeout=500ms").status())
        .toList();
  }

  @Test
  void aWorkerWithoutItsDatabaseServesNothingAndLeavesItsPartitionsToTheOther() {
    raise("eu-1", "database", 1);

    regions().setDatabaseReachable("eu-1", false);
    try {
      // A failed commit ends its readiness at once, but it may serve reads until its leases expire.
      // After that it is still a member of the cluster, and could forward requests.
      regions()
          .group
          .await(
              "eu-1 refuses reads",
              LIMIT,
              () -> readStatuses("eu-1", "database").stream().allMatch(status -> status == 503));
      raise("eu-2", "database", 2);
      assertServesNothing("eu-1", "database");
    } finally {
      regions().setDatabaseReachable("eu-1", true);
    }

    awaitWholeRegions();
    assertCounted("eu-1", "database", 2);
  }

  @Test
  @Tag("full")
  void ofTwoWorkersThatCannotReachEachOtherOneServesAllAndTheOtherNothing() {
    assumeTrue(regions().dropsPackets(), "packets cannot be dropped here");
    raise("us-1", "cluster", 1);

    regions().setIsolated("us-1", true);
    try {
      regions()
          .group
          .await(
              "one worker hosts all partitions",
              LIMIT,
              () ->
                  Math.max(regions().hostedBy("us-1"), regions().hostedBy("us-2"))
                      == Regions.PARTITIONS);
      boolean isFirst = regions().hostedBy("us-1") == Regions.PARTITIONS;
      raise(isFirst ? "us-1" : "us-2", "cluster", 2);
      assertServesNothing(isFirst ? "us-2" : "us-1", "cluster");
    } finally {
      regions().setIsolated("us-1", false);
    }

    awaitWholeRegions();
    assertCounted("us-1", "cluster", 2);
    assertCounted("us-2", "cluster", 2);
  }

  @Test
  void randomFaultsUnderRandomLoadLeaveNoAnomaly() throws IOException, InterruptedException {
    List<NemesisRun.Result> results = new ArrayList<>();
    for (long seed = SEED; seed < SEED + SEEDS; seed++) {
      results.add(
          NemesisRun.run(
              regions().group,
              regions(),
              seed,
              Duration.ofSeconds(SECONDS),
              OUTPUT.resolve("history-" + seed + ".jsonl")));
    }
    String report = Report.of("Nemesis, two regions of two workers", results);
    Files.writeString(OUTPUT.resolve("report.md"), report);
    System.out.println(report);

    for (NemesisRun.Result result : results) {
      // The response for a document does not list its elements.
      List<Operation> sets =
          result.history().operations().stream()
              .filter(it -> !Keys.of(it.key()).isDocument())
              .toList();
      List<Anomaly> anomalies = new ArrayList<>(result.anomalies());
      anomalies.addAll(Checker.staleReads(sets, Regions::regionOf));
      assertThat(anomalies)
          .as("seed %d; the history is in %s", result.seed(), result.file())
          .isEmpty();
      assertThat(sets)
          .anyMatch(
              it -> it.action() == Operation.Action.ADD && it.outcome() == Operation.Outcome.OK);
    }
  }
}
