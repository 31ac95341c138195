package dev.converge.client;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Subscriptions at nodes that do one thing wrong each. */
class SubscriptionsTest {
  private static final Duration SILENCE = Duration.ofSeconds(1);
  private static final String HEARTBEAT = ":\n\n";

  private final FakeNode first = new FakeNode(FakeNode.HANGS);
  private final FakeNode second = new FakeNode(FakeNode.HANGS);
  private final BlockingQueue<String> told = new LinkedBlockingQueue<>();
  private final ConvergeClient client =
      ConvergeClient.builder()
          .nodes(List.of(first.url(), second.url()))
          .attemptTimeout(SILENCE)
          .silence(SILENCE)
          .build();

  /** Does not leave a node that is merely slow, so tests can count its requests. */
  private final ConvergeClient patient =
      ConvergeClient.builder()
          .nodes(List.of(first.url(), second.url()))
          .attemptTimeout(Duration.ofSeconds(20))
          .build();

  SubscriptionsTest() throws IOException {}

  @AfterEach
  void close() {
    client.close();
    patient.close();
    first.close();
    second.close();
  }

  private static String event(String key, String value) {
    String type = value.equals("null") ? "" : "\"type\":\"gcounter\",";
    return "id: "
        + key
        + value
        + "\ndata: {\"key\":\""
        + key
        + "\","
        + type
        + "\"value\":"
        + value
        + "}\n\n";
  }

  private void take(StoreClient.Value value) {
    told.add(value.key() + "=" + value.value());
  }

  /** Nodes that are slow are left, and asked again: so others may be told in between. */
  private void assertTold(String... events) throws InterruptedException {
    for (String event : events) {
      String next = "";
      while (!event.equals(next)) {
        next = told.poll(20, TimeUnit.SECONDS);
        assertThat(next).as("before " + event).isNotNull();
      }
    }
  }

  @Test
  void aNodeThatFallsSilentIsLeftForAnother() throws InterruptedException {
    first.script = FakeNode.streams(event("k", "1"));
    second.script = FakeNode.streams(event("k", "2"));
    Subscription subscription = client.store().watch("k", this::take);
    assertTold("k=1", "k=2");
    assertThat(subscription.ended().toCompletableFuture()).isNotDone();
  }

  @Test
  void aNodeThatNeverBeginsToAnswerIsLeftForAnother() throws InterruptedException {
    second.script = FakeNode.streams(event("k", "2"));
    client.store().watch("k", this::take);
    assertTold("k=2");
  }

  @Test
  void aNodeThatStopsIsLeftForAnother() throws InterruptedException {
    first.script = FakeNode.says(200, event("k", "1"));
    second.script = FakeNode.streams(event("k", "2"));
    patient.store().watch("k", this::take);
    assertTold("k=1", "k=2");
    assertThat(first.asked).hasSize(1);
  }

  @Test
  void aNodeThatAsksItsClientsToMoveIsLeftAtOnce() throws InterruptedException {
    first.script = FakeNode.streams(event("k", "1") + "event: moving\ndata: {}\n\n");
    second.script = FakeNode.streams(event("k", "2"));
    patient.store().watch("k", this::take);
    assertTold("k=1", "k=2");
  }

  @Test
  void aSlowListenerIsNoSilence() throws InterruptedException {
    first.script = FakeNode.streams(event("k", "1") + event("k", "2"));
    CompletableFuture<?> longerThanSilence =
        new CompletableFuture<>()
            .completeOnTimeout(null, SILENCE.toMillis() * 2, TimeUnit.MILLISECONDS);
    client
        .store()
        .watch(
            "k",
            value -> {
              longerThanSilence.join();
              take(value);
            });
    assertTold("k=1");
    assertThat(told.poll(20, TimeUnit.SECONDS)).isEqualTo("k=2");
  }

  @Test
  void aProblemThatStaysEndsTheSubscription() {
    first.script =
        FakeNode.streams(
            """
            event: problem
            data: {"status":410,"type":"/problems/erased","erased":{}}

            """);
    Subscription all = patient.entities("counter").watch("c", entity -> told.add("" + entity));
    assertThatThrownBy(() -> all.ended().toCompletableFuture().get(20, TimeUnit.SECONDS))
        .hasCauseInstanceOf(ProblemException.class);
    assertThat(told).isEmpty();
    assertThat(first.asked).hasSize(1);
  }

  @Test
  void keysThatWentDuringABreakAreTold() throws InterruptedException {
    String present = "event: present\ndata: {\"keys\":2}\n\n";
    first.script = FakeNode.streams(event("a", "1") + event("b", "1") + present);
    second.script =
        FakeNode.streams(
            event("b", "2") + event("c", "1") + present + HEARTBEAT + event("b", "null"));
    client.store().watchPrefix("", this::take);
    assertTold("a=1", "b=1", "b=2", "c=1", "a=null");
    assertThat(told.poll(20, TimeUnit.SECONDS)).isEqualTo("b=null");
  }

  @Test
  void keysThatWentAreToldByNodesThatDoNotSayWhatIsPresent() throws InterruptedException {
    first.script = FakeNode.streams(event("a", "1") + event("b", "1"));
    second.run = "";
    second.script = FakeNode.streams(event("b", "2") + HEARTBEAT + HEARTBEAT + event("b", "3"));
    client.store().watchPrefix("", this::take);
    assertTold("a=1", "b=1", "b=2", "a=null");
    assertThat(told.poll(20, TimeUnit.SECONDS)).isEqualTo("b=3");
  }

  @Test
  void aWatchBeginsAtANodeThatHasWhatTheSessionHasSeen() throws InterruptedException {
    first.script = FakeNode.says(200, "{}", "Converge-Context", "token");
    client.store().get("k").toCompletableFuture().join();
    first.script = FakeNode.says(503, "{\"status\":503}");
    second.script =
        (node, exchange) -> {
          if (exchange.getRequestURI().getPath().endsWith("/changes")) {
            FakeNode.streams(event("k", "2")).answer(node, exchange);
          } else {
            told.add(exchange.getRequestHeaders().getFirst("Converge-Context"));
            FakeNode.shows(2).answer(node, exchange);
          }
        };
    client.store().watch("k", this::take);
    assertTold("token", "k=2");
  }
}
