package dev.converge.node.timer;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigUtil;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.SchedulePlugin;
import dev.converge.node.schedule.Times;
import dev.converge.node.testing.NodeFixture;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
class DeclaredSchedulesTest {
  private static final Times NOON = Times.daily(ZoneOffset.UTC, LocalTime.NOON);

  @RegisterExtension static final NodeFixture NODE = new NodeFixture();

  @RegisterExtension static final NodeFixture LENDER = new NodeFixture();

  public static final class Plugin implements SchedulePlugin {
    @Override
    public List<Schedule> schedules() {
      return List.of(Schedule.of("report", NOON, (time, _) -> completedFuture(time)));
    }
  }

  @Test
  void aPluginDeclaresSchedulesAndAWrongOneStopsTheStart(@TempDir Path folder) throws Exception {
    Path plugins = Files.createDirectory(folder.resolve("plugins"));
    try (JarOutputStream jar =
        new JarOutputStream(Files.newOutputStream(plugins.resolve("jobs.jar")))) {
      jar.putNextEntry(new JarEntry("META-INF/services/" + SchedulePlugin.class.getName()));
      jar.write(Plugin.class.getName().getBytes(UTF_8));
    }
    NODE.settings("converge.entities.plugins = " + ConfigUtil.quoteString(plugins.toString()));
    NODE.start(folder.resolve("data"));
    JsonNode report = NODE.get("/v1/schedules").expect(200).body().path("schedules").path(0);
    assertThat(report.path("name").asText()).isEqualTo("report");
    assertThat(report.path("lastRun").isNull()).isTrue();

    NODE.building(node -> node.schedule(new Plugin().schedules().getFirst()));
    assertThatThrownBy(() -> NODE.start(folder.resolve("data")))
        .hasMessageContaining("two schedules are named 'report'");

    Dispatch dispatch = new Dispatch();
    NODE.building(node -> dispatch.hosting(node).schedule(dispatch.fees(NOON, 10)));
    assertThatThrownBy(() -> NODE.start(folder.resolve("data")))
        .hasMessageContaining("add converge.indexes.loan.by-value");
  }

  @Test
  void aSkipGivesUpTheFailuresOfOnePageAndTheRunOfARemovedSchedule(@TempDir Path folder)
      throws Exception {
    TestClock clock = TestClock.inThePast();
    Dispatch dispatch = new Dispatch();
    Path data = folder.resolve("data");
    LENDER
        .settings(Dispatch.SETTINGS)
        .building(node ->
            dispatch.hosting(node).schedule(dispatch.fees(NOON, 100)).clock(clock::wallMillis))
        .start(data);
    List<String> loans = IntStream.range(1_000, 1_500).mapToObj(i -> i + "/loan").toList();
    Dispatch.lend(LENDER.node(), loans);
    dispatch.failing.add("1001/loan");
    Instant run = done(LENDER.node().schedules()).getFirst().nextRun();
    clock.advance(Duration.ofMillis(run.toEpochMilli() - clock.wallMillis()));

    awaitFailure("loan/1001/loan");
    AtomicLong skipped = new AtomicLong();
    await("the end of the run")
        .untilAsserted(() -> {
          skipped.addAndGet(
              LENDER
                  .post("/v1/hooks/converge.schedule/fees/skip", Json.object())
                  .expect(200)
                  .body()
                  .path("skipped")
                  .asLong());
          assertThat(done(LENDER.node().schedules()).getFirst().lastFinished()).contains(run);
        });
    // The job has moved the loan further in the index, so it fails in a second page.
    assertThat(skipped).hasValue(2);
    assertThat(loans)
        .allSatisfy(
            id -> assertThat(Dispatch.value(LENDER.node(), Dispatch.LOAN, id)).as(id).isEqualTo(2));

    clock.advance(Duration.ofDays(1));
    awaitFailure("loan/1001/loan");
    Schedule other = new Plugin().schedules().getFirst();
    LENDER
        .building(node -> dispatch.hosting(node).schedule(other).clock(clock::wallMillis))
        .start(data);
    awaitFailure("schedule 'fees' is not declared");
    LENDER
        .post("/v1/hooks/converge.schedule/fees/skip", Json.object().put("all", true))
        .expect(200);
    await("no failures").until(() -> LENDER.node().entities().hooks().failures().isEmpty());
  }

  private static void awaitFailure(String text) {
    await(text)
        .until(() -> LENDER.get("/v1/hooks").body().path("failing").toString().contains(text));
  }
}
