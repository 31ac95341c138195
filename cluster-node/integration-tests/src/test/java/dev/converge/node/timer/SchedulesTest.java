package dev.converge.node.timer;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.ScheduleStatus;
import dev.converge.node.schedule.Times;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneId;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Schedules and the steps of reactions, on three nodes with a simulated clock. */
@Tag("integration")
@Tag("any-partitions")
class SchedulesTest {
  private static final ZoneId OSLO = ZoneId.of("Europe/Oslo");
  private static final Times NIGHTLY = Times.daily(OSLO, LocalTime.of(2, 30));

  private final TestClock clock = TestClock.inThePast();
  private final Dispatch dispatch = new Dispatch();

  /** Each call of the job, with its scheduled time and that of the previous run. */
  private final Queue<List<Instant>> calls = new ConcurrentLinkedQueue<>();

  private final ClockedCluster cluster;

  SchedulesTest(@TempDir Path folder) {
    cluster = new ClockedCluster(folder, 3, clock, () -> DatabaseConfig.DEFAULT);
    cluster.settings(Dispatch.SETTINGS + ", converge.replicas.suspend-after = 2s");
    cluster.restartEndedNodes();
    moveTo("2025-03-28T12:00:00Z");
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void moveTo(String time) {
    clock.advance(Duration.ofMillis(Instant.parse(time).toEpochMilli() - clock.wallMillis()));
  }

  private Schedule report(Times times) {
    return Schedule.of(
        "report", times, (time, at) -> completedFuture(calls.add(List.of(time, at.state()))));
  }

  private Deployment deploying(Schedule... schedules) {
    return new Deployment(
        Resolver.FIELD_MERGE,
        node -> {
          List.of(schedules).forEach(node::schedule);
          return dispatch.hosting(node);
        });
  }

  private ScheduleStatus status(int node) {
    return done(cluster.node(node).schedules()).getFirst();
  }

  private void awaitFinished(String run) {
    for (int node : cluster.running()) {
      await("the run of " + run + " at node " + node)
          .ignoreExceptions()
          .untilAsserted(
              () -> assertThat(status(node).lastFinished()).contains(Instant.parse(run)));
    }
  }

  private void runAt(String run) {
    moveTo(run);
    awaitFinished(run);
  }

  /** Waits until no node has a call left, so that a duplicate would have been made. */
  private void assertRuns(String... runs) {
    cluster.settle();
    await("the end of all calls")
        .ignoreExceptions()
        .until(() ->
            cluster.running().stream()
                .allMatch(it -> cluster.node(it).entities().hooks().waiting() == 0));
    assertThat(calls).map(call -> call.getFirst().toString()).containsExactly(runs);
  }

  @Test
  void eachNightRunsOnceThroughASkippedHourAStoppedNodeDowntimeAndARepeatedHour() {
    Deployment nightly = deploying(report(NIGHTLY));
    cluster.start(nightly, 0, 1, 2);
    runAt("2025-03-29T01:30:00Z");
    runAt("2025-03-30T01:30:00Z");
    assertThat(cluster.get(1, "/v1/schedules").expect(200).body().path("schedules"))
        .containsExactly(
            ClockedCluster.json(
                "{'name':'report','times':'daily at 02:30 in Europe/Oslo','lastRun':'%s','lastFinished':'%<s','nextRun':'2025-03-31T00:30:00Z'}",
                "2025-03-30T01:30:00Z"));
    cluster.get(1, "/v1/entities/converge.schedule/report").expect(404);

    cluster.stop(2);
    runAt("2025-03-31T00:30:00Z");

    cluster.close();
    moveTo("2025-10-25T12:00:00Z");
    cluster.start(nightly, 0, 1, 2);
    awaitFinished("2025-10-25T00:30:00Z");
    assertThat(calls)
        .last()
        .isEqualTo(
            List.of(Instant.parse("2025-10-25T00:30:00Z"), Instant.parse("2025-03-31T00:30:00Z")));

    runAt("2025-10-26T00:30:00Z");
    moveTo("2025-10-26T01:30:00Z");
    assertThat(status(0).nextRun()).isEqualTo("2025-10-27T01:30:00Z");
    runAt("2025-10-27T01:30:00Z");
    assertRuns(
        "2025-03-29T01:30:00Z",
        "2025-03-30T01:30:00Z",
        "2025-03-31T00:30:00Z",
        "2025-10-25T00:30:00Z",
        "2025-10-26T00:30:00Z",
        "2025-10-27T01:30:00Z");
  }

  @Test
  void aFastClockStartsNoRunAndADeploymentChangesOrRemovesTheSchedule() {
    AtomicLong skew = new AtomicLong();
    Deployment nightly = deploying(report(NIGHTLY));
    cluster.start(nightly, 0, 1, 2);
    cluster.stop(2);
    cluster.start(
        new Deployment(
            Resolver.FIELD_MERGE,
            node -> nightly.types().apply(node).clock(() -> clock.wallMillis() + skew.get())),
        2);
    runAt("2025-03-29T01:30:00Z");

    skew.set(Duration.ofDays(10).toMillis());
    await("the skew is reported")
        .until(() ->
            cluster
                .get(2, "/v1/status")
                .body()
                .path("peers")
                .findValuesAsText("clockOff")
                .contains("true"));
    assertThat(status(2).lastRun()).contains(Instant.parse("2025-03-29T01:30:00Z"));
    skew.set(0);
    runAt("2025-03-30T01:30:00Z");

    cluster.close();
    moveTo("2025-03-30T12:00:00Z");
    cluster.start(deploying(report(Times.daily(OSLO, LocalTime.of(5, 0)))), 0, 1, 2);
    assertThat(status(0).nextRun()).isEqualTo("2025-03-31T03:00:00Z");
    runAt("2025-03-31T03:00:00Z");

    cluster.close();
    moveTo("2025-04-01T12:00:00Z");
    cluster.start(deploying(), 0, 1, 2);
    assertThat(done(cluster.node(0).schedules())).isEmpty();
    assertRuns("2025-03-29T01:30:00Z", "2025-03-30T01:30:00Z", "2025-03-31T03:00:00Z");

    // The others do not host the type of schedules, as during a rolling upgrade.
    cluster.stop(0);
    cluster.start(deploying(report(Times.daily(OSLO, LocalTime.of(5, 0)))), 0);
    await("the missed run")
        .ignoreExceptions()
        .untilAsserted(() ->
            assertThat(status(0).lastFinished()).contains(Instant.parse("2025-04-01T03:00:00Z")));
    assertThat(calls).hasSize(4);
  }

  @Test
  void anotherNodeContinuesAJobAndAReactionWithoutRepeatingTheirBatches() {
    cluster.start(deploying(dispatch.fees(NIGHTLY, 100)), 0, 1, 2);
    List<String> loans = IntStream.range(0, 600).mapToObj(i -> "shop-" + i % 3 + "/" + i).toList();
    Dispatch.lend(cluster.node(0), loans);
    Dispatch.lend(cluster.node(0), List.of("shop-0/refused"));
    dispatch.failing.add("shop-1/301");
    moveTo("2025-03-29T01:30:00Z");

    int runner =
        await("the failure")
            .until(
                () -> cluster.running().stream().filter(it -> !failures(it).isEmpty()).findFirst(),
                Optional::isPresent)
            .orElseThrow();
    assertThat(failures(runner).toString())
        .contains("converge.schedule", "fees", "loan/shop-1/301", "no mailbox");
    await("a retry")
        .until(() -> dispatch.charged.stream().filter("shop-1/301"::equals).count() > 1);
    assertThat(dispatch.charged.stream().filter(id -> !id.equals("shop-1/301")))
        .doesNotHaveDuplicates();
    assertThat(status(runner).lastFinished()).isEmpty();

    dispatch.failing.add("shop-7/o");
    dispatch.place(cluster.node(runner), "shop-7");
    await("the first attempt").until(() -> !dispatch.observed.isEmpty());
    cluster.stop(runner);
    assertThat(dispatch.observed).first().isEqualTo("shop-7/a assigned 11 1");
    dispatch.observed.clear();
    dispatch.failing.clear();

    awaitFinished("2025-03-29T01:30:00Z");
    await("the takeover").until(() -> !dispatch.observed.isEmpty());
    assertThat(dispatch.observed).containsOnly("shop-7/b step-done 11 1");
    ConvergeNode node = cluster.node(cluster.running().getFirst());
    assertThat(loans)
        .allSatisfy(id -> assertThat(Dispatch.value(node, Dispatch.LOAN, id)).as(id).isEqualTo(2));
    assertThat(Dispatch.value(node, Dispatch.LOAN, "shop-0/refused")).isEqualTo(1);
    assertThat(Dispatch.value(node, Dispatch.COURIER, "shop-1/fees")).isEqualTo(400);
  }

  private JsonNode failures(int node) {
    return cluster.get(node, "/v1/hooks").body().path("failing");
  }
}
