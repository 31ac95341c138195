package dev.converge.sharding;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.replica.remote.CallException;
import dev.converge.replica.remote.Region.Delivery;
import dev.converge.replica.threads.Scheduler;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Calls and handovers on a worker that has no cluster. */
class CallsTest {
  private static final Duration LONG = Duration.ofMinutes(1);
  private static final byte[] EMPTY = new byte[0];

  private final InstantHosting hosting = new InstantHosting();
  private final Services services = new Services(hosting);
  private final Calls calls =
      new Calls("w", services, Optional::empty, Scheduler.on(Runnable::run), 1 << 20);

  @AfterEach
  void close() {
    calls.close();
  }

  private CompletableFuture<byte[]> call(byte[] request, Delivery delivery, Duration timeout) {
    return calls.call(0, "s/1", request, delivery, timeout).toCompletableFuture();
  }

  @Test
  void aCallWaitsForItsPartitionToArrive() {
    services.serve("s/1", request -> CompletableFuture.completedFuture(new byte[] {1}));
    CompletableFuture<byte[]> response = call(EMPTY, Delivery.ONCE, LONG);
    assertThat(response).isNotDone();

    services.arrive(0);

    assertThat(response.join()).containsExactly(1);
  }

  @Test
  void aHandoverWaitsForARunningCallAndAdmitsNoOther() {
    CompletableFuture<byte[]> running = new CompletableFuture<>();
    services.serve("s/1", request -> running);
    services.arrive(0);
    CompletableFuture<byte[]> response = call(EMPTY, Delivery.ONCE, LONG);

    CompletableFuture<Void> handover = services.handOver(0).toCompletableFuture();

    assertThat(hosting.open).contains(0);
    assertThat(services.hold(0)).isEmpty();
    running.complete(EMPTY);
    handover.join();
    assertThat(response).isCompleted();
    assertThat(hosting.open).isEmpty();
  }

  @Test
  void aHoldThatIsNeverClosedDelaysAHandoverOnly() {
    services.arrive(0);
    assertThat(services.hold(0)).isPresent();

    services.handOver(0).toCompletableFuture().join();

    assertThat(hosting.open).isEmpty();
  }

  @Test
  void onlyACallThatHasRunEndsWithAnUnknownOutcome() {
    services.serve("s/1", request -> new CompletableFuture<>());
    assertThatThrownBy(call(EMPTY, Delivery.ONCE, Duration.ofMillis(50))::join)
        .hasCauseInstanceOf(PartitionUnavailableException.class);

    services.arrive(0);

    assertThatThrownBy(call(EMPTY, Delivery.ONCE, Duration.ofSeconds(1))::join)
        .cause()
        .isInstanceOfSatisfying(CallException.class, e -> assertThat(e.isUnanswered()).isTrue());
  }

  @Test
  void waitingRequestsAreLimitedInBytesButOneAlwaysFits() {
    CompletableFuture<byte[]> large = call(new byte[2 << 20], Delivery.ONCE, LONG);

    assertThatThrownBy(call(EMPTY, Delivery.ONCE, LONG)::join)
        .hasMessageContaining("too many requests");
    assertThat(large).isNotDone();
  }
}
