package dev.converge.node.sync.mqtt;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.internal.mqtt.Packet;
import dev.converge.edge.internal.mqtt.Topics;
import dev.converge.node.http.Problem;
import dev.converge.node.json.Json;
import dev.converge.node.metrics.SyncMetrics;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.sync.gateway.SimulatedGateway;
import dev.converge.replica.memory.MemoryBudget;
import dev.converge.replica.threads.Scheduler;
import io.prometheus.metrics.model.registry.PrometheusRegistry;
import java.util.Deque;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** The gateway's links, without a broker and on one thread. */
class MqttLinksTest {
  private static final String HELLO =
      "[{'frame':'hello','protocol':[1,1],'device':'ann','run':'r','now':0,'want':[{'type':'tags','ids':['a']}]}]";

  private final SimulatedGateway node = new SimulatedGateway(new MemoryBudget(8_000_000));
  private final SyncMetrics metrics = new SyncMetrics(new PrometheusRegistry());
  private final Deque<String> answers = new ConcurrentLinkedDeque<>();
  private CompletableFuture<Principal> holder = holder(Scopes.ALL);
  private final MqttLinks links =
      new MqttLinks(
          new LinkContext(
              "node-1",
              new Topics("a/b"),
              node.gateway,
              new TokenCheck(token -> holder, false),
              2,
              metrics,
              metrics.registerMqtt(),
              Scheduler.on(Runnable::run)),
          packet -> answers.add(new String(packet.payload(), UTF_8)));

  private static CompletableFuture<Principal> holder(Scopes scopes) {
    return CompletableFuture.completedFuture(
        new Principal("fleet", Role.WRITE, scopes, Optional.empty()));
  }

  private String say(String device, String token, String fragment, String message) {
    links.received(
        new Packet(
            "a/b/" + device + "/up",
            "1",
            token,
            "",
            fragment,
            message.replace('\'', '"').getBytes(UTF_8)));
    return Objects.toString(answers.poll(), "");
  }

  private String say(String device, String message) {
    return say(device, "token", "", message);
  }

  private void awaitChanges() {
    assertThat(say("ann", HELLO)).contains("welcome");
    JsonNode from =
        Json.read(say("ann", "[{'frame':'got','ask':1}]").getBytes(UTF_8)).at("/0/from");
    assertThat(say("ann", "[{'frame':'got','ask':2,'delay':50000,'from':" + from + "}]")).isEmpty();
  }

  @Test
  void aDeviceSpeaksOnItsOwnTopicOnlyAndWithTheTokenOfItsLink() {
    assertThat(say("bob", HELLO)).contains("this connection is restricted to the device 'bob'");
    assertThat(say("ann", HELLO)).contains("welcome");
    assertThat(say("ann", "another", "", HELLO)).isEmpty();
  }

  @Test
  void aTokenThatCannotBeCheckedNowIsNotReportedAsWrong() {
    holder = CompletableFuture.failedFuture(Problem.unavailable("partition 1 is unavailable"));
    assertThat(say("ann", HELLO)).contains("overloaded").doesNotContain("not-allowed");
  }

  @Test
  void aNodeWithoutTokensDoesNotTakeAnyTextForOne() {
    holder = CompletableFuture.completedFuture(Principal.anybody(Role.OPERATE));
    assertThat(say("ann", HELLO)).contains("converge.edge.mqtt.anonymous");
  }

  @Test
  void aTokenThatHasEndedGetsNoMoreStates() {
    awaitChanges();
    holder = CompletableFuture.failedFuture(new IllegalStateException("the token has ended"));
    node.write("a");
    assertThat(answers).singleElement().asString().contains("the token has ended");
  }

  @Test
  void aTokenThatWasNarrowedBeginsAnew() {
    awaitChanges();
    holder = holder(new Scopes(List.of(), List.of("tags:b")));
    node.write("a");
    assertThat(answers.poll()).contains("hello-first");
    assertThat(say("ann", HELLO)).contains("\"denied\":[{\"type\":\"tags\"");
  }

  @Test
  void linksAreLimitedAndSilentOnesMakeRoom() {
    assertThat(say("ann", HELLO)).contains("welcome");
    assertThat(say("bob", "token", "1 0 9", "[")).isEmpty();
    links.expire(System.nanoTime());
    assertThat(say("van", "[]")).contains("max-connections");

    links.expire(System.nanoTime() + TimeUnit.MINUTES.toNanos(6));

    assertThat(answers).hasSize(2).allMatch(answer -> answer.contains("was idle"));
    answers.clear();
    assertThat(say("van", "[]")).isEqualTo("[]");
  }

  @Test
  void messagesWaitTheirTurnUpToALimit() {
    holder = new CompletableFuture<>();
    IntStream.range(0, 30).forEach(i -> say("ann", "[]"));
    assertThat(Stream.generate(() -> say("bob", "[]")).limit(1_100))
        .anyMatch(answer -> answer.contains("too-many"));
    links.end(Packet.will("a/b/bob/bye", "1", ""));

    holder.complete(holder(Scopes.ALL).join());

    assertThat(answers).hasSize(30).containsOnly("[]");
  }

  @Test
  void incompleteMessagesOfAllLinksAreBoundedInBytes() {
    String part = " ".repeat(100_000);
    assertThat(say("ann", "token", "1 0 900000", part)).isEmpty();
    assertThat(say("bob", "token", "1 0 900000", part)).contains("overloaded");

    links.end(Packet.will("a/b/ann/bye", "1", ""));
    assertThat(say("bob", "token", "1 0 900000", part)).isEmpty();
  }

  @Test
  void badMessagesAreAnsweredWithAProblem() {
    assertThat(say("ann", "junk")).contains("bad-frame");
    assertThat(say("ann", "[{'frame':'got','ask':1}]")).contains("hello-first");
    assertThat(say("ann", "token", "first", "[")).contains("NUMBER OFFSET SIZE");
    assertThat(say("ann", "token", "1 0 999999999", "[")).contains("too-large");
  }
}
