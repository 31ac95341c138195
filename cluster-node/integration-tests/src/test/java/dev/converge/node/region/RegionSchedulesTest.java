package dev.converge.node.region;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.ConvergeNode;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.schedule.Schedule;
import dev.converge.node.schedule.Times;
import dev.converge.node.timer.Dispatch;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.LocalTime;
import java.time.ZoneOffset;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A schedule and the steps of a reaction, whose entities are at several workers. */
@Tag("integration")
class RegionSchedulesTest {
  private final TestClock clock = TestClock.inThePast();
  private final Dispatch dispatch = new Dispatch();

  @Test
  void aRunCoversAllWorkersOnceAndContinuesAfterItsPartitionHasMoved(@TempDir Path directory)
      throws Exception {
    LocalTime soon =
        LocalTime.ofInstant(Instant.ofEpochMilli(clock.wallMillis()), ZoneOffset.UTC)
            .plusHours(1)
            .withNano(0);
    Schedule fees = dispatch.fees(Times.daily(ZoneOffset.UTC, soon), 10);
    try (TestRegion region =
        new TestRegion(directory, "eu", 4)
            .settings(Dispatch.SETTINGS)
            .building(node -> dispatch.hosting(node).schedule(fees).clock(clock::wallMillis))) {
      region.start(1, 2);
      int host = region.hostOf(region.layout().partitionOf("fees"));
      ConvergeNode other = region.node(3 - host);
      List<String> loans =
          IntStream.range(0, 40).mapToObj(i -> "shop-" + i % 10 + "/" + i).toList();
      assertThat(loans).map(id -> region.hostOf(region.layout().partitionOf(id))).contains(1, 2);
      Dispatch.lend(other, loans);
      String remote =
          loans.stream()
              .filter(id -> region.hostOf(region.layout().partitionOf(id)) != host)
              .findFirst()
              .orElseThrow();
      dispatch.failing.addAll(List.of(remote, "shop-7/o"));

      dispatch.place(other, "shop-7");
      await("a retry of the reaction").until(() -> dispatch.observed.size() > 1);
      assertThat(dispatch.observed).startsWith("shop-7/a assigned 11 1", "shop-7/b step-done 11 1");

      Instant run = done(other.schedules()).getFirst().nextRun();
      clock.advance(Duration.ofHours(1));
      await("a retry of the job")
          .until(() -> dispatch.charged.stream().filter(remote::equals).count() > 1);
      region.stop(host);
      dispatch.failing.clear();
      await("the end of the run")
          .ignoreExceptions()
          .untilAsserted(
              () -> assertThat(done(other.schedules()).getFirst().lastFinished()).contains(run));
      assertThat(loans)
          .allSatisfy(
              id -> assertThat(Dispatch.value(other, Dispatch.LOAN, id)).as(id).isEqualTo(2));
      assertThat(Dispatch.value(other, Dispatch.COURIER, "shop-1/fees")).isEqualTo(8);
    }
  }
}
