package dev.converge.node.sync.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.BatchPart;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.json.Json;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class BackPressureTest {
  private long now = 1_800_000_000_000L;
  private final Throttle throttle = new Throttle(() -> now);

  @Test
  void batchesQueueInOrderAndThoseBeyondTheQueueAreTurnedAway() {
    CompletableFuture<String> first = new CompletableFuture<>();
    CompletableFuture<String> second = new CompletableFuture<>();
    CompletionStage<Optional<String>> firstResult = throttle.run(Throttle.RUNNING, () -> first);
    assertThat(throttle.isBusy()).isFalse();
    CompletionStage<Optional<String>> secondResult = throttle.run(Throttle.RUNNING, () -> second);
    CompletionStage<Optional<String>> third = run(Throttle.QUEUED);
    assertThat(run(1)).isCompletedWithValue(Optional.empty());
    assertThat(throttle.isBusy()).isTrue();
    assertThat(secondResult).isNotDone();
    first.complete("first");
    assertThat(firstResult).isCompletedWithValue(Optional.of("first"));
    assertThat(third).isNotDone();

    now += Throttle.LONGEST_WAIT + 1;
    second.complete("second");
    assertThat(secondResult).isCompletedWithValue(Optional.of("second"));
    assertThat(third).isCompletedWithValue(Optional.empty());
    assertThat(run(1)).isCompletedWithValue(Optional.of("done"));
  }

  private CompletionStage<Optional<String>> run(int work) {
    return throttle.run(work, () -> CompletableFuture.completedFuture("done"));
  }

  @Test
  void aTaskThatThrowsGivesItsTurnBack() {
    CompletionStage<Optional<String>> failed =
        throttle.run(
            Throttle.RUNNING,
            () -> {
              throw new IllegalStateException("broken");
            });
    assertThat(failed).isCompletedExceptionally();
    assertThat(throttle.pending()).isZero();
  }

  @Test
  void devicesThatWereTurnedAwayComeBackAtTheRateAtWhichWorkIsFinished() {
    assertThat(List.of(throttle.pause(500), throttle.pause(500))).containsExactly(1_000L, 2_000L);
    now += 1_000;
    assertThat(run(5_000)).isCompleted();
    assertThat(List.of(throttle.pause(500), throttle.pause(500))).containsExactly(1_100L, 1_200L);
  }

  @Test
  void aBacklogBeyondTheLongestPauseDoesNotComeBackAllAtOnce() {
    Map<Long, Long> writesBySecond = new TreeMap<>();
    for (int device = 0; device < 5_000; device++) {
      writesBySecond.merge(throttle.pause(20) / 1_000, 20L, Long::sum);
    }
    assertThat(writesBySecond.keySet()).allMatch(second -> second >= 1 && second <= 30);
    assertThat(writesBySecond.values()).allMatch(writes -> writes <= 3_500);
  }

  @Test
  void aQuotaNeverSplitsAnAllOrNothingBatch() {
    List<WriteItem> items = new ArrayList<>();
    for (int i = 0; i < 20; i++) {
      JsonNode part = new BatchPart(i % 10, 10, Json.object()).wrapper();
      items.add(
          new WriteItem(
              new WriteName("r", i + 1),
              "t",
              "x" + i,
              part,
              "",
              List.of(),
              0,
              WriteItem.Corrected.STEADY,
              1,
              0,
              ""));
    }

    assertThat(new Quotas(6, 0).take("phone", items, 0).items()).isEqualTo(10);
  }

  @Test
  void aQuotaGrantsTheFirstWritesOfABatchAndRefillsEvenly() {
    Quotas quotas = new Quotas(6, 0);
    List<WriteItem> batch =
        Collections.nCopies(
            10,
            new WriteItem(
                new WriteName("r", 1),
                "t",
                "x",
                Json.object(),
                "",
                List.of(),
                0,
                WriteItem.Corrected.STEADY,
                1,
                0,
                ""));
    assertThat(quotas.take("a", batch, now)).isEqualTo(new Quotas.Grant(6, 10_000));
    assertThat(quotas.take("b", batch, now).items()).isEqualTo(6);
    assertThat(quotas.take("a", batch, now + 25_000)).isEqualTo(new Quotas.Grant(2, 5_000));
    assertThat(quotas.take("a", batch, now + 3_600_000).items()).isEqualTo(6);
  }
}
