package dev.converge.client;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.SECONDS;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.net.http.HttpResponse.BodyHandlers;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A holder's side of a lease, with a node that responds as the test says. */
class LeaseClientTest {
  private static final FakeNode.Script GRANTS = FakeNode.says(200, "{\"state\":{\"token\":7}}");
  private static final Duration SECOND = Duration.ofSeconds(1);
  private static final Duration HOUR = Duration.ofHours(1);

  private final CompletableFuture<Void> endOfTest = new CompletableFuture<>();
  private FakeNode node;
  private ConvergeClient client;

  @BeforeEach
  void start() throws IOException {
    node = new FakeNode(GRANTS);
    client = ConvergeClient.of(node.url());
  }

  @AfterEach
  void stop() {
    endOfTest.complete(null);
    node.script = GRANTS;
    client.close();
    node.close();
  }

  private static <T> T done(CompletionStage<T> stage) throws Exception {
    return stage.toCompletableFuture().get(20, SECONDS);
  }

  private static FakeNode.Script refuses(String code) {
    return FakeNode.says(
        422, "{\"status\":422,\"type\":\"/problems/refused\",\"code\":\"" + code + "\"}");
  }

  private HeldLease hold(Duration duration, Consumer<Throwable> onLoss) throws Exception {
    return done(client.lease("a", "ada", duration).acquire(onLoss)).orElseThrow();
  }

  @Test
  void theseTestsRunWhileTheCommonPoolIsBlocked() throws Exception {
    CompletableFuture<Void> task = CompletableFuture.runAsync(() -> {}, ForkJoinPool.commonPool());
    hold(HOUR, cause -> {});
    assertThat(task).isNotDone();
  }

  @Test
  void aLossIsReportedWhileTheApplicationBlocksTheJdksTimerAndItsOtherCallbacks() throws Exception {
    CompletableFuture<Void> timeout = new CompletableFuture<>();
    timeout.whenComplete((none, error) -> endOfTest.join());
    timeout.orTimeout(1, MILLISECONDS);
    CompletableFuture<Throwable> second = new CompletableFuture<>();
    hold(SECOND, cause -> endOfTest.join());
    HeldLease lease = hold(SECOND, second::complete);
    node.script = FakeNode.HANGS;

    assertThat(done(second)).hasMessageContaining("could not be renewed in time");
    assertThat(lease.isHeld()).isFalse();
  }

  @Test
  void aRenewalNeedsNoVirtualThreadAndRecognizesALossByItsCode() throws Exception {
    // The application's calls take all pooled threads.
    node.script =
        (self, exchange) ->
            (exchange.getRequestMethod().equals("GET") ? FakeNode.HANGS : GRANTS)
                .answer(self, exchange);
    for (int i = 0; i <= Exchanges.MAX_POOLED; i++) {
      client.send("GET", "/v1/slow", null, BodyHandlers.discarding());
      node.awaitAsked();
    }
    CompletableFuture<Thread> reporter = new CompletableFuture<>();
    CompletableFuture<Throwable> loss = new CompletableFuture<>();
    hold(
        Duration.ofSeconds(5),
        cause -> {
          reporter.complete(Thread.currentThread());
          loss.complete(cause);
        });
    node.script = refuses("lost");

    assertThat(done(loss)).isInstanceOf(ProblemException.class);
    assertThat(done(reporter).isVirtual()).isFalse();
  }

  @Test
  void closingWaitsForAReleaseThatTheCallbackHasStarted() throws Exception {
    CompletableFuture<HeldLease> held = new CompletableFuture<>();
    CompletableFuture<CompletionStage<Void>> release = new CompletableFuture<>();
    held.complete(
        hold(
            HOUR,
            cause -> {
              release.complete(held.join().release());
              client.close();
            }));

    client.close();
    assertThat(done(done(release))).isNull();
  }

  @Test
  void anAbandonedAcquisitionIsRepeatedUntilANodeRespondsButNeverHeld() throws Exception {
    Set<String> keys = ConcurrentHashMap.newKeySet();
    LeaseClient lease = client.within(Duration.ofSeconds(1)).lease("a", "ada", HOUR);
    node.script = FakeNode.HANGS;
    assertThatThrownBy(() -> done(lease.acquire(cause -> {})))
        .hasCauseInstanceOf(OutcomeUnknownException.class);
    assertThatThrownBy(() -> done(lease.abandon())).hasCauseInstanceOf(NoAnswerException.class);

    node.script =
        (self, exchange) -> {
          keys.add(exchange.getRequestHeaders().getFirst("Idempotency-Key"));
          refuses("held").answer(self, exchange);
        };
    assertThat(done(lease.acquire(cause -> {}))).isEmpty();
    done(lease.abandon());
    assertThat(keys).hasSize(2);
    node.script = FakeNode.HANGS;
    done(lease.abandon());
  }

  @Test
  void aRejectedAcquisitionLeavesNothingToAbandon() throws Exception {
    LeaseClient lease = client.lease("a", "ada", HOUR);
    node.script = FakeNode.says(403, "{\"status\":403,\"type\":\"/problems/forbidden\"}");
    assertThatThrownBy(() -> done(lease.acquire(cause -> {})))
        .hasCauseInstanceOf(ProblemException.class);

    done(lease.abandon());
    assertThat(node.asked).hasSize(1);
  }
}
