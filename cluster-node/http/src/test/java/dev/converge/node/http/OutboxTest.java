package dev.converge.node.http;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.load.CallerQuota;
import dev.converge.replica.memory.MemoryBudget;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OutboxTest {
  private final Outbox<String, String> outbox =
      new Outbox<>(CallerLimits.of(MemoryBudget.ofHeap(), Runnable::run).share("").backlog());

  private String next() {
    return outbox.next().toCompletableFuture().join().orElse("end");
  }

  @Test
  void aSlowReaderGetsTheNewestOfEachSubjectInTheOrderOfTheirFirstChange() {
    outbox.put("a", "a1");
    outbox.put("b", "b1");
    outbox.put("a", "a2");
    outbox.add("answer");
    outbox.put("c", "c1");
    outbox.drop("b"::equals);
    assertThat(next()).isEqualTo("answer");
    assertThat(next()).isEqualTo("a2");
    outbox.put("a", "a3");
    assertThat(next()).isEqualTo("c1");
    assertThat(next()).isEqualTo("a3");
  }

  @Test
  void theLastMessageOfASubjectComesBehindItsNewest() {
    outbox.put("a", "a1");
    outbox.put("b", "b1");
    outbox.add("answer");
    outbox.addLast("b"::equals, "end of b");
    assertThat(next()).isEqualTo("answer");
    assertThat(next()).isEqualTo("b1");
    assertThat(next()).isEqualTo("end of b");
    assertThat(next()).isEqualTo("a1");
  }

  @Test
  void aReaderThatWaitsGetsWhatComesAndTheEnd() {
    CompletableFuture<Optional<String>> waits = outbox.next().toCompletableFuture();
    assertThat(waits).isNotDone();
    outbox.put("a", "a1");
    assertThat(waits.join()).contains("a1");
    waits = outbox.next().toCompletableFuture();
    outbox.close();
    assertThat(waits.join()).isEmpty();
    assertThat(next()).isEqualTo("end");
  }

  @Test
  void whatWaitsAtTheEndIsStillRead() {
    outbox.put("a", "a1");
    outbox.add("answer");
    outbox.close();
    assertThat(next()).isEqualTo("answer");
    assertThat(next()).isEqualTo("a1");
    assertThat(next()).isEqualTo("end");
  }

  @Test
  void aBacklogBeyondTheQuotaEndsTheStreamAndFreesItsMemory() {
    CallerQuota quota = new CallerQuota(100_000);
    quota.holding("ada").add(1);
    Outbox<Integer, Integer> slow = new Outbox<>(quota.holding("ada"));
    IntStream.range(0, 500).forEach(key -> slow.put(key, key));
    assertThat(quota.used()).isGreaterThan(50_000);
    assertThat(slow.next().toCompletableFuture()).isCompletedWithValue(Optional.of(0));

    IntStream.range(500, 1_000).forEach(key -> slow.put(key, key));
    assertThat(slow.next().toCompletableFuture()).isCompletedExceptionally();
    assertThat(quota.used()).isEqualTo(1);
  }

  @Test
  void aSubscriptionThatStartsAfterItsClientHasLeftKeepsNoBacklog() {
    CallerQuota.Holding memory = new CallerQuota(100_000).holding("ada");
    Outbox<Integer, Integer> abandoned = new Outbox<>(memory);
    memory.close();

    IntStream.range(0, 10_000).forEach(key -> abandoned.put(key, key));
    List<Integer> kept = new ArrayList<>();
    abandoned.drop(kept::add);
    assertThat(kept.size()).isZero();
  }
}
