package dev.converge.node.linearizable;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Read;
import dev.converge.client.Write;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.entity.ClaimType;
import dev.converge.node.json.Json;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.pekko.WriteOutcomeUnknownException;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Claims, conditions and linearizable types on two nodes, of which neither is a majority. */
@Tag("integration")
class ExclusionByDefaultTest {
  private static final String SOON = "?timeout=1s";
  private static final RunOptions BRIEFLY = RunOptions.DEFAULT.withLimit(Duration.ofSeconds(1));
  private static final String KEY = "Idempotency-Key";

  @SuppressWarnings("NullAway.Init")
  private static ClusterTestKit cluster;

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(2)
            .settings("converge.documents { order {}, seat.resolver = linearizable }")
            .settings("converge.entities { ask-timeout = 60s, levels.cart.write = final }")
            .start();
  }

  @AfterEach
  void heal() {
    cluster.heal();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static HttpResponse<String> send(int node, String entity, String body, String... headers)
      throws Exception {
    String method = body.isEmpty() ? "GET" : "POST";
    return Requests.text(cluster.uri(node), method, "/v1/entities/" + entity, body, headers);
  }

  private static JsonNode json(int status, HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return Json.read(response.body().getBytes(StandardCharsets.UTF_8));
  }

  private static String take(int node) {
    return "{'command':'take','owner':'at-" + node + "'}";
  }

  private static String patch(int node) {
    return "{'command':'patch','fields':{'by-" + node + "':true}}";
  }

  private static <T> T done(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  @SuppressWarnings("unchecked") // both are document types
  private static EntityRef<Document.Command, ?, Document.State> document(
      int node, String type, String id) {
    var entities = cluster.node(node).entities();
    return entities.get(
        (EntityType<Document.Command, ?, Document.State>) entities.hostedTypes().get(type), id);
  }

  @Test
  void onlyALocalTakeRespondsBeforeItsOwnerIsFinal() throws Exception {
    cluster.partition(2);
    for (int node = 1; node <= 2; node++) {
      json(503, send(node, "claim/name" + SOON, take(node), KEY, "k" + node));
      json(200, send(node, "claim/local?write=local", take(node)));
    }
    json(503, send(1, "claim/other" + SOON + "&write=1", take(1)));
    String bulk = "{'commands':[{'id':'bulk','body':" + take(1) + "}]}";
    assertThat(json(200, send(1, "claim" + SOON, bulk)).at("/results/0/status").asInt())
        .isEqualTo(503);
    var claim = cluster.node(1).entities().get(ClaimType.TYPE, "java");
    assertThatThrownBy(() -> done(claim.run(ClaimType.take("ada"), BRIEFLY)))
        .hasCauseInstanceOf(WriteLevelNotReachedException.class);
    assertThat(done(claim.run(ClaimType.take("ada"), RunOptions.LOCAL)).isFinal()).isFalse();

    cluster.heal();
    assertThat(json(200, send(1, "claim/name", take(1), KEY, "k1")).at("/state/owner"))
        .isEqualTo(json(200, send(2, "claim/name", take(2), KEY, "k2")).at("/state/owner"));
  }

  @Test
  void theJavaClientLeavesTheLevelToTheNode() throws Exception {
    try (ConvergeClient client = ConvergeClient.of(cluster.uri(1))) {
      Command take = Command.of("take").with("owner", "ada");
      assertThat(done(client.entities("claim").run("client", take)).isFinal()).isTrue();
      done(
          client
              .entities("seat")
              .run("client", Command.of("patch").with("fields", Map.of("a", 1))));

      cluster.partition(2);
      assertThat(done(client.entities("claim").run("cut", take, Write.LOCAL)).isFinal()).isFalse();
      json(503, send(1, "seat/client" + SOON, patch(1)));
      var reads =
          List.of(
              client.entities("seat").get("client").toCompletableFuture(),
              client.newSession().entities("seat").get("client").toCompletableFuture());
      assertThat(done(client.entities("seat").get("client", Read.LOCAL)).isFinal()).isFalse();
      assertThat(reads).noneMatch(CompletableFuture::isDone);
      cluster.heal();
      reads.forEach(read -> assertThat(read.join().isFinal()).isTrue());
    }
  }

  @Test
  void finalCanBeTheConfiguredLevel() throws Exception {
    JsonNode cart = json(200, send(1, "cart/c", "{'command':'add','item':'tea','quantity':1}"));

    assertThat(cart.path("decision").asText()).isEqualTo("applied");
  }

  @Test
  void ofTwoSeparatedCreationsOneSucceeds() throws Exception {
    cluster.partition(2);
    for (int node = 1; node <= 2; node++) {
      json(503, send(node, "order/new" + SOON, patch(node), "If-None-Match", "*", KEY, "k" + node));
      json(200, send(node, "order/local?write=local", patch(node), "If-None-Match", "*"));
    }
    var order = document(1, "order", "java");
    var create = new Document.Command.Patch(Map.of("a", Json.text("b")));
    assertThatThrownBy(() -> done(order.runIf(now -> now.version().isEmpty(), create, BRIEFLY)))
        .hasCauseInstanceOf(WriteOutcomeUnknownException.class);

    cluster.heal();
    json(200, send(1, "order/new", patch(1), "If-None-Match", "*", KEY, "k1"));
    JsonNode lost = json(412, send(2, "order/new", patch(2), "If-None-Match", "*", KEY, "k2"));
    assertThat(lost.path("final").asBoolean()).isTrue();
    assertThat(json(200, send(2, "order/new?read=linearizable", "")).at("/state/fields"))
        .hasToString("{\"by-1\":true}");
  }

  @Test
  void aConditionLosesToAnOrdinaryWriteThatItsNodeHadNotSeen() throws Exception {
    HttpResponse<String> created = send(2, "order/edited", patch(0), "If-None-Match", "*");
    String tag = created.headers().firstValue("ETag").orElseThrow();
    cluster.partition(2);
    json(200, send(1, "order/edited", patch(1)));
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      var conditional = threads.submit(() -> send(2, "order/edited", patch(2), "If-Match", tag));
      await("the attempt").until(() -> send(2, "order/edited", "").body().contains("by-2"));
      cluster.heal();

      json(412, conditional.get());
    }
    assertThat(send(2, "order/edited", "").body()).contains("by-1").doesNotContain("by-2");
  }

  @Test
  void conditionalIncrementsAtBothNodesLoseNoUpdate() throws Exception {
    List<Future<?>> callers = new ArrayList<>();
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (int node : new int[] {1, 1, 2, 2}) {
        callers.add(threads.submit(() -> increment(node, 5)));
      }
    }
    for (Future<?> caller : callers) {
      caller.get();
    }
    assertThat(json(200, send(1, "order/count?read=linearizable", "")).at("/state/fields/n"))
        .hasToString("20");
  }

  private static int increment(int node, int times) throws Exception {
    long end = System.nanoTime() + Waits.LIMIT.toNanos();
    for (int left = times; left > 0; ) {
      assertThat(System.nanoTime() - end).isNegative();
      HttpResponse<String> read = send(node, "order/count", "");
      int next = json(200, read).at("/state/fields/n").asInt() + 1;
      String tag = read.headers().firstValue("ETag").orElseThrow();
      String patch = "{'command':'patch','fields':{'n':" + next + "}}";
      int status = send(node, "order/count", patch, "If-Match", tag).statusCode();
      assertThat(status).isIn(200, 412);
      left -= status == 200 ? 1 : 0;
    }
    return times;
  }

  @Test
  void aConditionThatOtherNodesCouldBreakNeedsTheLocalLevel() throws Exception {
    String increment = "{'command':'increment'}";
    assertThat(json(400, send(1, "counter/c", increment, "If-None-Match", "*")).toString())
        .contains("'counter'", "write=local");
    json(200, send(1, "counter/c?write=local", increment, "If-None-Match", "*"));
    var claim = cluster.node(1).entities().get(ClaimType.TYPE, "if");
    assertThatThrownBy(() -> done(claim.runIf(now -> true, ClaimType.take("ada"), BRIEFLY)))
        .hasCauseInstanceOf(CommandRefusedException.class);
  }

  @Test
  void onlyALocalReadShowsAnUndecidedAttempt() throws Exception {
    json(200, send(2, "seat/7", patch(0)));
    cluster.partition(2);
    json(503, send(1, "seat/7" + SOON, patch(1)));
    json(503, send(2, "seat/7" + SOON, patch(2)));

    json(503, send(2, "seat/7" + SOON, ""));
    var read = document(2, "seat", "7").get();
    assertThat(send(2, "seat/7?read=local", "").body()).contains("by-2");
    cluster.heal();
    assertThat(done(read).state().toString()).contains("by-1").doesNotContain("by-2");
  }
}
