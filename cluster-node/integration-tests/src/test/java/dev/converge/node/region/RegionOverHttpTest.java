package dev.converge.node.region;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.RuledNode.json;
import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigUtil;
import dev.converge.client.ConvergeClient;
import dev.converge.node.http.StreamMessages;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.jwt.Issuer;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.testing.ListPages;
import dev.converge.node.testing.LogCapture;
import dev.converge.node.testing.Stock;
import dev.converge.pekko.SessionToken;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiFunction;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Requests to the first worker of a region, mostly about entities that the second one hosts. */
@Tag("integration")
class RegionOverHttpTest {
  private static final String SCOPED = "token-of-scoped";
  private static final String ADD = "{'command':'increment','by':1}";

  @TempDir static Path directory;
  private static Issuer issuer;
  private static TestRegion region;

  @BeforeAll
  static void start() throws Exception {
    issuer = new Issuer();
    Scopes own = new Scopes(List.of(), List.of("counter:own"));
    Files.write(
        directory.resolve("tokens"),
        List.of(
            Token.of(new Principal("ops", Role.OPERATE, Scopes.ALL, Optional.empty()), OPERATOR)
                .line(),
            Token.of(new Principal("scoped", Role.WRITE, own, Optional.empty()), SCOPED).line()));
    region =
        new TestRegion(directory, "eu", 4)
            .building(node -> node.serve(Stock.TYPE))
            .settings(
                """
                converge {
                  security { tokens-file = %s, jwt { issuer = "%s", audience = converge } }
                  documents { note.resolver = field-merge, report.resolver = manual }
                  access.max-lag = 1m
                  access.note {
                    readers = "['user:' + doc.owner]"
                    create = "doc.owner == user.id"
                    update = "old.owner == user.id"
                  }
                }
                """
                    .formatted(
                        ConfigUtil.quoteString(directory.resolve("tokens").toString()),
                        issuer.url()));
    region.start(1, 2);
  }

  @AfterAll
  static void stop() {
    if (region != null) {
      region.close();
    }
    issuer.close();
  }

  private static HttpRequest.Builder request(int worker, String token, String path) {
    return HttpRequest.newBuilder(region.http(worker).resolve(path))
        .timeout(LIMIT)
        .header("Authorization", "Bearer " + token);
  }

  /** Sends a GET, or a POST if there is a body; JSON has single quotes. */
  private static HttpResponse<String> send(
      int worker, String token, String path, String body, String... headers) {
    HttpRequest.Builder request = request(worker, token, path);
    if (!body.isEmpty()) {
      request
          .header("Content-Type", "application/json")
          .POST(BodyPublishers.ofString(body.replace('\'', '"')));
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    return HTTP.sendAsync(request.build(), BodyHandlers.ofString()).join();
  }

  private static HttpResponse<String> ok(String path, String body, String... headers) {
    HttpResponse<String> response = send(1, OPERATOR, path, body, headers);
    assertThat(response.statusCode()).as("%s: %s", path, response.body()).isEqualTo(200);
    return response;
  }

  private static String remote(String type, String prefix) {
    return "/v1/entities/" + type + "/" + region.idAt(2, prefix);
  }

  private static String patch(String fields) {
    return "{'command':'patch','fields':{" + fields + "}}";
  }

  private static String header(HttpResponse<String> response, String name) {
    return response.headers().firstValue(name).orElseThrow();
  }

  private static StreamMessages events(String path) {
    StreamMessages lines = new StreamMessages();
    HttpRequest request = request(1, OPERATOR, path).header("Accept", "text/event-stream").build();
    HTTP.sendAsync(request, BodyHandlers.fromLineSubscriber(lines));
    return lines;
  }

  @Test
  void aForwardedRequestGetsTheResponseOfTheHost() {
    String counter = remote("counter", "same");
    String context = header(ok(counter, ADD, "Idempotency-Key", "a"), "Converge-Context");
    ok(counter, ADD, "Idempotency-Key", "a");
    await().atMost(LIMIT).until(() -> json(ok(counter, "")).path("final").asBoolean());

    for (String rest :
        List.of(
            "",
            "?numbers=text",
            "?read=session",
            "/history",
            "/history?states=true",
            "/past?at=2100-01-01T00:00:00Z",
            "/export",
            "?x=1")) {
      HttpResponse<String> here =
          send(1, OPERATOR, counter + rest, "", "Converge-Context", context);
      HttpResponse<String> host =
          send(2, OPERATOR, counter + rest, "", "Converge-Context", context);
      assertThat(here.statusCode()).as(rest).isEqualTo(rest.equals("?x=1") ? 400 : 200);
      assertThat(here.body()).isEqualTo(host.body());
      for (String name : List.of("Content-Type", "ETag", "Converge-Context", "Converge-Session")) {
        assertThat(here.headers().allValues(name)).isEqualTo(host.headers().allValues(name));
      }
    }
    String tag = header(ok(counter, ""), "ETag");
    assertThat(send(1, OPERATOR, counter, "", "If-None-Match", tag).statusCode()).isEqualTo(304);
    assertThat(json(ok(counter + "?write=local", ADD, "If-Match", tag)).at("/state/value").asInt())
        .isEqualTo(2);
    assertThat(send(1, OPERATOR, counter + "?write=local", ADD, "If-Match", tag).statusCode())
        .isEqualTo(412);
    assertThat(json(ok(counter + "/repair", "{}")).path("checked").asInt()).isEqualTo(2);

    try (LogCapture log = new LogCapture()) {
      ok(counter + "/erase", "{'reason':'asked'}");
      await().atMost(LIMIT).until(() -> !log.containing("/erase").isEmpty());
      assertThat(send(1, OPERATOR, counter, "").statusCode()).isEqualTo(410);
      assertThat(send(1, OPERATOR, counter + "/changes", "").statusCode()).isEqualTo(410);
      assertThat(log.containing("/erase")).as("audit entries").hasSize(1);
    }
  }

  @Test
  void eachWorkerNamesItsOwnPartitionsAlsoInForwardedAndRefusedResponses() {
    assertThat(ok(remote("counter", "placed"), ADD).headers().allValues("Converge-Placement"))
        .containsExactly(placement(1));
    assertThat(header(send(2, "wrong", "/v1/data", ""), "Converge-Placement"))
        .isEqualTo(placement(2));
  }

  private static String placement(int worker) {
    return region.partitions(worker).open().stream()
        .map(partition -> Integer.toString(partition.id().number()))
        .collect(
            Collectors.joining(" ", "region=\"eu\", partitions=4, key-segments=1, hosted=(", ")"));
  }

  private static ConvergeClient client(String token) {
    return ConvergeClient.builder()
        .nodes(List.of(region.http(1), region.http(2)))
        .token(token)
        .build();
  }

  /** Repeats a call for the second worker until the first one no longer has to forward it. */
  private static void awaitDirect(Supplier<CompletionStage<?>> call) {
    int calls = 40;
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          long before = forwarded();
          for (int i = 0; i < calls; i++) {
            call.get().toCompletableFuture().join();
          }
          assertThat(forwarded() - before).isLessThan(calls / 2);
        });
  }

  private static long forwarded() {
    return IntStream.of(1, 2)
        .mapToObj(worker -> (RegionMember) region.partitions(worker).region().orElseThrow())
        .mapToLong(member -> member.counts().sent())
        .sum();
  }

  @Test
  void theJavaClientReachesHostsWithoutAHopAlsoWithANarrowToken() {
    try (ConvergeClient narrow = client(SCOPED);
        ConvergeClient wide = client(OPERATOR)) {
      String id = region.idAt(2, "own-direct");
      awaitDirect(() -> narrow.counter(id).get());
      String key =
          IntStream.iterate(0, i -> i + 1)
              .mapToObj(i -> "direct-" + i)
              .filter(it -> region.hostOf(Buckets.partitionOf(Buckets.of(it), 4)) == 2)
              .findFirst()
              .orElseThrow();
      awaitDirect(() -> wide.store().get(key));
    }
  }

  @Test
  void aBatchSpansTheWorkersAndKeepsItsOrderAndTheCallersScopes() {
    String here = region.idAt(1, "own");
    String there = region.idAt(2, "own");
    String commands =
        Stream.of(there, here, region.idAt(2, "foreign"), there)
            .map(id -> "{'id':'%s','body':%s}".formatted(id, ADD))
            .collect(Collectors.joining(","));
    String batch = "{'commands':[%s,null,{'id':'%s'}]}".formatted(commands, there);

    HttpResponse<String> response = send(1, SCOPED, "/v1/entities/counter", batch);

    JsonNode results = json(response).path("results");
    assertThat(Stream.of(0, 1, 3).map(i -> results.get(i).at("/state/value").asInt()))
        .containsExactly(1, 1, 2);
    assertThat(results.at("/2/status").asInt()).isEqualTo(403);
    assertThat(results.at("/4/detail").asText()).contains("command 4");
    assertThat(results.at("/5/detail").asText()).contains("command 5");
    String context = header(response, "Converge-Context");
    assertThat(SessionToken.parse(context).positions().entries()).hasSize(2);
    String list = "/v1/entities/counter?read=session&states=true";
    JsonNode listed =
        ListPages.joined(
            list, path -> json(send(1, SCOPED, path, "", "Converge-Context", context)));
    assertThat(listed.findValuesAsText("id")).containsExactlyInAnyOrder(here, there);
    assertThat(json(ok("/v1/entities/counter/" + there + "/history", "")).findValuesAsText("by"))
        .contains("scoped");
  }

  @Test
  void aBrowsersSessionBeginsAndEndsOnAllWorkers() {
    String issued =
        header(send(2, SCOPED, "/v1/session", "{'token':'" + SCOPED + "'}"), "Set-Cookie");
    String value = issued.substring(issued.indexOf('='), issued.indexOf(';'));
    BiFunction<Integer, String, HttpResponse<String>> browser =
        (worker, method) ->
            HTTP.sendAsync(
                    HttpRequest.newBuilder(region.http(worker).resolve("/v1/session"))
                        .header("Cookie", "converge-" + region.http(worker).getPort() + value)
                        .method(method, BodyPublishers.noBody())
                        .build(),
                    BodyHandlers.ofString())
                .join();

    assertThat(json(browser.apply(1, "GET")).path("name").asText()).isEqualTo("scoped");
    assertThat(browser.apply(1, "DELETE").statusCode()).isEqualTo(204);
    assertThat(browser.apply(1, "GET").statusCode()).isEqualTo(401);
    assertThat(browser.apply(2, "GET").statusCode()).isEqualTo(401);
  }

  @Test
  void accessRulesApplyAtTheHost() throws Exception {
    String note = remote("note", "ruled");
    String ann = issuer.token("ann", "write");
    String bob = issuer.token("bob", "write");
    await().atMost(LIMIT).until(() -> send(1, ann, note, "").statusCode() == 404);

    assertThat(send(1, ann, note, patch("'owner':'ann'")).statusCode()).isEqualTo(200);
    assertThat(send(1, ann, note, "").statusCode()).isEqualTo(200);
    assertThat(send(1, bob, note, patch("'owner':'bob'")).statusCode()).isEqualTo(403);
    for (String rest : List.of("", "/history", "/conflicts", "/changes")) {
      assertThat(send(1, bob, note + rest, "").statusCode()).as(rest).isEqualTo(404);
    }
    String batch =
        "{'commands':[{'id':'%s','body':%s}]}".formatted(region.idAt(2, "ruled"), patch("'a':1"));
    assertThat(json(send(1, bob, "/v1/entities/note", batch)).at("/results/0/status").asInt())
        .isEqualTo(403);
  }

  @Test
  void aConflictIsListedAndDecidedThroughAnotherWorker() {
    String report = remote("report", "disputed");
    String context = header(ok(report, patch("'title':'none'")), "Converge-Context");
    ok(report, patch("'title':'first'"));
    ok(report + "?seen=context", patch("'title':'second'"), "Converge-Context", context);
    await().atMost(LIMIT).until(() -> !json(ok("/v1/conflicts", "")).path("conflicts").isEmpty());

    JsonNode listed = json(ok("/v1/conflicts", "")).at("/conflicts/0");
    JsonNode hosted = json(ok(report + "/conflicts", "")).at("/conflicts/0");
    assertThat(listed).isEqualTo(hosted);
    ok("/v1/conflicts/" + listed.path("id").asText(), "{'choose':'as-it-is'}");
    assertThat(json(ok("/v1/conflicts", "")).path("conflicts")).isEmpty();
    assertThat(json(ok("/v1/hooks", "")).path("failing")).isEmpty();
  }

  @Test
  void largeBodiesAndStreamedResponsesPassAHop() {
    String note = remote("note", "large");
    for (String letter : List.of("a", "b", "c")) {
      String text = letter.repeat(900_000);
      assertThat(json(ok(note, patch("'text':'" + text + "'"))).at("/state/fields/text").asText())
          .isEqualTo(text);
    }

    String export = ok(note + "/export", "").body();
    assertThat(export.length()).isGreaterThan(2_700_000);
    assertThat(export.equals(send(2, OPERATOR, note + "/export", "").body())).isTrue();
  }

  @Test
  void aHandoverFailsNoRequestAndEndsNoStream() throws Exception {
    List<String> ids = IntStream.range(0, 4).mapToObj(n -> region.idIn(n, "moving")).toList();
    String watched = region.idAt(2, "watched");
    String batch =
        ids.stream()
            .map(id -> "{'id':'%s','body':%s}".formatted(id, ADD))
            .collect(Collectors.joining(",", "{'commands':[", "]}"));
    try (StreamMessages changes = events("/v1/entities/counter/" + watched + "/changes");
        StreamMessages feed = events("/v1/feed?from=end&type=counter");
        StreamMessages socket = new StreamMessages();
        ConvergeClient client = client(OPERATOR)) {
      socket.opened(
          HTTP.newWebSocketBuilder()
              .header("Authorization", "Bearer " + OPERATOR)
              .buildAsync(
                  URI.create("ws://" + region.http(1).getAuthority() + "/v1/stream"), socket)
              .join());
      socket.send("{'subscribe':'a','type':'counter','id':'%s'}".formatted(watched)).until(watched);
      changes.until(watched);
      feed.until("id:");
      String cem = issuer.token("cem", "write");
      String note = remote("note", "kept");
      ok(note, patch("'owner':'cem'"));
      String routed = region.idAt(2, "routed");
      awaitDirect(() -> client.counter(routed).get());
      AtomicBoolean isOver = new AtomicBoolean();
      CompletableFuture<Void> writer =
          CompletableFuture.runAsync(
              () -> {
                for (int count = 1; !isOver.get(); count += 2) {
                  for (String id : ids) {
                    JsonNode state = json(ok("/v1/entities/counter/" + id, ADD)).path("state");
                    assertThat(state.path("value").asInt()).isEqualTo(count);
                  }
                  assertThat(client.counter(routed).increment(2).toCompletableFuture().join())
                      .isEqualTo(count + 1);
                  HttpResponse<String> ruled = send(1, cem, note, patch("'count':" + count));
                  assertThat(ruled.statusCode()).as(ruled.body()).isEqualTo(200);
                  JsonNode results = json(ok("/v1/entities/counter", batch));
                  assertThat(results.findValuesAsText("value"))
                      .as("%s", results)
                      .isEqualTo(Collections.nCopies(4, Integer.toString(count + 1)));
                  assertThat(
                          ListPages.joined(
                                  "/v1/entities/counter?prefix=moving&states=true",
                                  path -> json(ok(path, "")))
                              .path("ids"))
                      .hasSize(4);
                }
              },
              task -> new Thread(task).start());
      try {
        region.stop(2);
        region.start(2);
      } finally {
        isOver.set(true);
      }
      writer.get(LIMIT.toSeconds(), TimeUnit.SECONDS);
      assertThat(header(ok(note, ""), "Converge-Placement")).isEqualTo(placement(1));
      String returned = region.idAt(2, "returned");
      awaitDirect(() -> client.counter(returned).get());

      ok("/v1/entities/counter/" + watched, "{'command':'increment','by':4711}");
      for (StreamMessages stream : List.of(changes, feed, socket)) {
        assertThat(stream.until(":4711")).doesNotContain("problems/");
      }
    }
  }

  @Test
  void aBatchRunsAtTheHostOfItsPartitionKey() {
    String id = region.idAt(2, "batch");
    String part = "{'type':'counter','id':'%s','body':" + ADD + "}";
    String body = ("{'commands':[" + part + "," + part + "]}");

    assertThat(ok("/v1/batch", body.formatted(id, id + "/b")).body()).contains(id + "/b");

    HttpResponse<String> spanning = send(1, OPERATOR, "/v1/batch", body.formatted(id, "other"));
    assertThat(spanning.statusCode()).isEqualTo(400);
    assertThat(spanning.body()).contains("key-segments");
    assertThat(send(1, SCOPED, "/v1/batch", body.formatted(id, id + "/b")).statusCode())
        .isEqualTo(403);
    assertThat(ok("/v1/entities/counter/" + id, "").body()).contains("\"value\":1");
  }

  @Test
  void a_state_is_restored_at_the_host_of_its_entity() {
    String id = region.idAt(2, "restored");
    String batch = "{'commands':[{'id':'" + id + "','state':{'pieces':7,'tags':[],'weight':0}}]}";
    assertThat(ok("/v1/entities/stock", batch, "Prefer", "outcomes").body()).contains("created");
    assertThat(ok("/v1/entities/stock", batch, "Prefer", "outcomes").body()).contains("unchanged");
    assertThat(ok("/v1/entities/stock/" + id, "").body()).contains("\"pieces\":7");
  }
}
