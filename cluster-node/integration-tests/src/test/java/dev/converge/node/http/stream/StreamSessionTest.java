package dev.converge.node.http.stream;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.entity.internal.json.LazyJson;
import dev.converge.node.http.CallerLimits;
import dev.converge.node.http.CallerShare;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.entity.FakeEntities;
import dev.converge.node.http.message.WebSocket;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.memory.MemoryBudget;
import java.math.BigInteger;
import java.util.ArrayDeque;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * One connection of the stream, over a store that is alone and entities that are told what to say.
 */
class StreamSessionTest {
  private final FakeEntities entities = new FakeEntities();
  private final ReplicatedStore store =
      new ReplicatedStore(
          "n1", () -> 1, new NodeClock(() -> 1_000), 3, StoreLimits.DEFAULT, Runnable::run);
  private final StreamSession session =
      new StreamSession(
          store,
          entities,
          new HostedTypes(List.of(new CounterType())),
          RuleCheck.NONE,
          Principal.anybody(Role.READ),
          CallerLimits.of(MemoryBudget.ofHeap(), Runnable::run).share(""));

  @BeforeEach
  void state() {
    entities.state = BigInteger.TEN;
  }

  private void send(String message) {
    session.message(message.replace('\'', '"'));
  }

  private JsonNode next() throws Exception {
    while (true) {
      Optional<StreamSession.Message> message =
          session.outbox().next().toCompletableFuture().get(5, TimeUnit.SECONDS);
      List<LazyJson> documents =
          message.map(StreamSession.Message::documents).orElse(List.of(LazyJson.of(Json.object())));
      if (!documents.isEmpty()) {
        return Json.read(Json.show(documents.get(0).tree()));
      }
    }
  }

  private void increment(String key) {
    store
        .update(
            Key.of(key, StoreType.GCOUNTER),
            (counter, writer) -> counter.increment(writer.replica(), BigInteger.ONE),
            Consistency.LOCAL)
        .toCompletableFuture()
        .join();
  }

  @Test
  void keysPrefixesAndEntitiesGoOverOneConnection() throws Exception {
    send("{'subscribe':'k','key':'hits'}");
    assertThat(next().toString())
        .startsWith("{\"subscription\":\"k\",\"event\":\"")
        .endsWith("\"data\":{\"key\":\"hits\",\"value\":null}}");
    increment("hits");
    assertThat(next().at("/data/value").intValue()).isEqualTo(1);
    send("{'subscribe':'p','prefix':'hi'}");
    assertThat(next().toString()).startsWith("{\"subscription\":\"p\"").contains("\"value\":1");
    assertThat(next().toString())
        .startsWith("{\"subscription\":\"p\"")
        .endsWith("\"data\":{\"key\":\"hi\",\"value\":null},\"present\":{\"keys\":1}}");
    send("{'subscribe':'e','type':'counter','id':'c'}");
    while (entities.changes.getNumberOfSubscribers() == 0) {
      Thread.onSpinWait();
    }
    entities.changes.submit(entities.entity("c"));
    assertThat(next().at("/data/state/value").intValue()).isEqualTo(10);
    assertThat(session.size()).isEqualTo(3);
    send("{'unsubscribe':'k'}");
    assertThat(next().toString()).isEqualTo("{\"unsubscribed\":\"k\"}");
    increment("hits");
    assertThat(next().toString()).startsWith("{\"subscription\":\"p\"").contains("\"value\":2");
  }

  @Test
  void whoHasTheStateAlreadyIsToldWhatComesAfterIt() throws Exception {
    increment("hits");
    send("{'subscribe':'a','key':'hits'}");
    String event = next().get("event").textValue();
    send("{'subscribe':'b','key':'hits','last':'" + event + "'}");
    send("{'unsubscribe':'a'}");
    assertThat(next().toString()).contains("unsubscribed");
    increment("hits");
    assertThat(next().toString()).startsWith("{\"subscription\":\"b\"").contains("\"value\":2");
  }

  @Test
  void noSubscriptionHidesTheLastWordOfAnotherWhateverTheirNames() throws Exception {
    increment("k");
    increment("x");
    send("{'subscribe':'room','prefix':'k'}");
    send("{'subscribe':'room/k','key':'x'}");
    assertThat(told("room", "k")).isEqualTo(1);
    assertThat(next().at("/present/keys").intValue()).isEqualTo(1);
    assertThat(told("room/k", "x")).isEqualTo(1);
    increment("k");
    increment("x");
    send("{'unsubscribe':'room'}");
    assertThat(next().toString()).isEqualTo("{\"unsubscribed\":\"room\"}");
    assertThat(told("room/k", "x")).isEqualTo(2);
    increment("k");
    increment("x");
    assertThat(told("room/k", "x")).isEqualTo(3);
  }

  private int told(String subscription, String key) throws Exception {
    JsonNode message = next();
    assertThat(message.get("subscription").textValue()).isEqualTo(subscription);
    assertThat(message.at("/data/key").textValue()).isEqualTo(key);
    return message.at("/data/value").intValue();
  }

  @Test
  void aMistakeIsAnsweredAndEndsNothing() throws Exception {
    for (String bad :
        List.of(
            "no json",
            "{}",
            "{'subscribe':''}",
            "{'subscribe':'x'}",
            "{'subscribe':'x','key':''}",
            "{'subscribe':'x','type':'nothing','id':'c'}",
            "{'subscribe':'x','key':'k','more':1}",
            "{'unsubscribe':'x'}")) {
      send(bad);
      JsonNode problem = next().get("problem");
      assertThat(problem).as(bad).isNotNull();
      assertThat(problem.get("status").intValue()).as(bad).isBetween(400, 404);
    }
    send("{'subscribe':'x','key':'k'}");
    assertThat(next().get("data")).isNotNull();
    send("{'subscribe':'x','key':'k'}");
    assertThat(next().at("/problem/detail").textValue()).contains("already");
  }

  @Test
  void anEntityThatStopsEndsItsSubscriptionAlone() throws Exception {
    send("{'subscribe':'e','type':'counter','id':'c'}");
    while (entities.changes.getNumberOfSubscribers() == 0) {
      Thread.onSpinWait();
    }
    entities.changes.closeExceptionally(new EntityDamagedException("row 3 is damaged"));
    JsonNode told = next();
    assertThat(told.get("subscription").textValue()).isEqualTo("e");
    assertThat(told.at("/problem/status").intValue()).isEqualTo(503);
    assertThat(session.size()).isZero();
  }

  @Test
  void theEndOfTheConnectionEndsAllSubscriptions() throws Exception {
    send("{'subscribe':'e','type':'counter','id':'c'}");
    while (entities.changes.getNumberOfSubscribers() == 0) {
      Thread.onSpinWait();
    }
    session.close();
    while (entities.changes.getNumberOfSubscribers() > 0) {
      entities.changes.submit(entities.entity("c"));
      Thread.onSpinWait();
    }
    assertThat(next().isEmpty()).isTrue();
    send("{'subscribe':'k','key':'hits'}");
    assertThat(session.size()).isZero();
  }

  @Test
  void aMessageWhoseClientLeftWhileItWaitedForItsTurnIsNotRendered() {
    CompletableFuture<Void> closed = new CompletableFuture<>();
    WebSocket socket =
        new WebSocket() {
          @Override
          public CompletionStage<Boolean> send(Supplier<Message> message) {
            return CompletableFuture.completedFuture(false);
          }

          @Override
          public void close(int code, String reason) {}

          @Override
          public CompletionStage<Void> closed() {
            return closed;
          }
        };
    Queue<Runnable> later = new ArrayDeque<>();
    CallerShare share = CallerLimits.of(MemoryBudget.ofHeap(), Runnable::run).share("");
    StreamSocket.start(socket, session, share, false, later::add);
    closed.complete(null);
    AtomicBoolean isRendered = new AtomicBoolean();
    session
        .outbox()
        .add(() -> {
          isRendered.set(true);
          return List.of();
        });

    assertThat(later).as("the socket's end, then the message").hasSize(2);
    while (!later.isEmpty()) {
      later.remove().run();
    }

    assertThat(isRendered).isFalse();
  }
}
