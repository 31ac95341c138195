package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.edge.protocol.WriteItem;
import dev.converge.edge.protocol.WriteName;
import dev.converge.node.json.Json;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;

class BackPressureTest {
  private long now = 1_800_000_000_000L;
  private final WriteThrottle throttle = new WriteThrottle(() -> now);

  @Test
  void batchesQueueInOrderAndThoseBeyondTheQueueAreTurnedAway() {
    assertThat(throttle.acquire(WriteThrottle.RUNNING)).isCompletedWithValue(true);
    CompletionStage<Boolean> second = throttle.acquire(WriteThrottle.RUNNING);
    CompletionStage<Boolean> third = throttle.acquire(WriteThrottle.QUEUED);
    assertThat(throttle.acquire(1)).isCompletedWithValue(false);
    assertThat(second).isNotDone();
    throttle.release(WriteThrottle.RUNNING);
    assertThat(second).isCompletedWithValue(true);
    assertThat(third).isNotDone();

    now += WriteThrottle.LONGEST_WAIT + 1;
    throttle.release(WriteThrottle.RUNNING);
    assertThat(third).isCompletedWithValue(false);
    assertThat(throttle.acquire(1)).isCompletedWithValue(true);
  }

  @Test
  void devicesThatWereTurnedAwayComeBackOneAfterTheOther() {
    assertThat(List.of(throttle.pause(500), throttle.pause(500), throttle.pause(99_000)))
        .containsExactly(1_000L, 1_500L, 30_000L);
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
