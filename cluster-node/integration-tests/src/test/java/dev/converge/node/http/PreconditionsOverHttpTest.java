package dev.converge.node.http;

import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.testing.NodeFixture;
import dev.converge.node.testing.Requests;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Conditional requests (RFC 9110, section 13) at a real node. */
@Timeout(120)
@Tag("any-partitions")
class PreconditionsOverHttpTest {
  private static final String INCREMENT = "{'command':'increment'}";
  private static final String COUNT = "{'type':'gcounter','op':'increment'}";

  @TempDir static Path folder;
  @RegisterExtension static final NodeFixture NODE = new NodeFixture();

  @BeforeAll
  static void start() throws Exception {
    NODE.settings("converge.documents.note.resolver = last-writer-wins")
        .settings("converge.entities.levels.counter.write = local")
        .start(folder.resolve("data"));
  }

  private static CompletableFuture<HttpResponse<String>> send(
      String method, String path, String body, String... headers) {
    return HTTP.sendAsync(
        Requests.request(NODE.http(), method, path, body, headers), BodyHandlers.ofString());
  }

  private static HttpResponse<String> get(String path, String... headers) {
    return send("GET", path, "", headers).join();
  }

  private static int post(String path, String body, String... headers) {
    return send("POST", path, body, headers).join().statusCode();
  }

  private static String tag(HttpResponse<String> response) {
    return response.headers().firstValue("ETag").orElseThrow();
  }

  @Test
  void aCommandRunsOnlyIfTheEntityHasOneOfTheTags() {
    String path = "/v1/entities/counter/match";
    String empty = tag(get(path));
    assertThat(post(path, INCREMENT, "If-Match", "*")).isEqualTo(412);
    assertThat(post(path, INCREMENT, "If-Match", empty)).isEqualTo(200);

    HttpResponse<String> stale = send("POST", path, INCREMENT, "If-Match", empty).join();
    assertThat(stale.statusCode()).isEqualTo(412);
    assertThat(stale.body()).contains("/problems/precondition-failed");
    String one = tag(get(path));
    assertThat(post(path, INCREMENT, "If-Match", "W/" + one)).as("a weak tag").isEqualTo(412);
    assertThat(get(path).body()).contains("\"value\":1");

    HttpResponse<String> second =
        send("POST", path, INCREMENT, "If-Match", "\"a,b\", " + one).join();
    assertThat(post(path, INCREMENT, "If-Match", empty, "If-Match", tag(second))).isEqualTo(200);
    assertThat(post(path, INCREMENT, "If-Match", "*")).isEqualTo(200);
    assertThat(get(path).body()).contains("\"value\":4");
  }

  @Test
  void ifNoneMatchCreatesButDoesNotOverwrite() {
    String path = "/v1/entities/note/new";
    String replace = "{'command':'replace','fields':{'by':'%s'}}";
    assertThat(post(path, replace.formatted("ada"), "If-None-Match", "*")).isEqualTo(200);
    assertThat(post(path, replace.formatted("bob"), "If-None-Match", "*")).isEqualTo(412);
    String tag = tag(get(path));
    assertThat(post(path, replace.formatted("bob"), "If-None-Match", "W/" + tag)).isEqualTo(412);
    assertThat(post(path, replace.formatted("bob"), "If-Match", tag, "If-None-Match", tag))
        .isEqualTo(412);
    assertThat(get(path).body()).contains("ada");
    assertThat(post(path, replace.formatted("eve"), "If-None-Match", "\"other\"")).isEqualTo(200);
  }

  @Test
  void oneOfManyConcurrentCommandsWithTheSameTagRuns() {
    String path = "/v1/entities/counter/race";
    for (int round = 1; round <= 5; round++) {
      String tag = tag(get(path));
      List<CompletableFuture<HttpResponse<String>>> racing =
          Stream.generate(() -> send("POST", path, INCREMENT, "If-Match", tag)).limit(16).toList();
      assertThat(racing.stream().map(response -> response.join().statusCode()))
          .containsOnly(200, 412)
          .containsOnlyOnce(200);
      assertThat(get(path).body()).contains("\"value\":" + round);
    }
  }

  @Test
  void aRepeatedRequestDoesNotFailItsOwnPrecondition() {
    String path = "/v1/entities/counter/repeated";
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(post(path, INCREMENT, "If-None-Match", "*", "Idempotency-Key", "a"))
          .isEqualTo(200);
    }
    String tag = tag(get(path));
    for (int attempt = 0; attempt < 2; attempt++) {
      assertThat(post(path, INCREMENT, "If-Match", tag, "Idempotency-Key", "b")).isEqualTo(200);
    }
    assertThat(post(path, INCREMENT, "If-Match", tag, "Idempotency-Key", "c")).isEqualTo(412);
    assertThat(get(path).body()).contains("\"value\":2");
  }

  @Test
  void aTagStaysValidWhenTheEntityBecomesFinalAndWithNumbersAsText() {
    String path = "/v1/entities/counter/final";
    HttpResponse<String> written = send("POST", path, INCREMENT, "If-None-Match", "*").join();
    assertThat(written.body()).contains("\"final\":false");
    var counter = NODE.node().entities().get(new CounterType().type(), "final");
    counter
        .get()
        .thenCompose(answer -> counter.awaitFinal(answer.version(), Duration.ofMinutes(1)))
        .toCompletableFuture()
        .join();
    assertThat(tag(get(path))).isNotEqualTo(tag(written));
    assertThat(post(path, INCREMENT, "If-Match", tag(written))).isEqualTo(200);
    assertThat(post(path, INCREMENT, "If-Match", tag(get(path + "?numbers=text")))).isEqualTo(200);
  }

  @Test
  void aReadHonoursIfMatch() {
    post("/v1/data/read", COUNT);
    for (String path : List.of("/v1/data/read", "/v1/types", "/console/design.css")) {
      String tag = tag(get(path));
      assertThat(get(path, "If-Match", tag).statusCode()).as(path).isEqualTo(200);
      assertThat(get(path, "If-Match", "*").statusCode()).as(path).isEqualTo(200);
      assertThat(get(path, "If-Match", "\"stale\"").statusCode()).as(path).isEqualTo(412);
      assertThat(get(path, "If-Match", "\"stale\"", "If-None-Match", tag).statusCode())
          .as(path)
          .isEqualTo(412);
    }
    assertThat(get("/v1/data/absent", "If-Match", "\"stale\"").statusCode()).isEqualTo(404);
  }

  @Test
  void aPreconditionThatCannotBeCheckedIsRefusedAndNothingIsWritten() {
    String path = "/v1/entities/counter/refused";
    post("/v1/data/refused", COUNT);
    post(path, INCREMENT);
    List<List<String>> requests =
        List.of(
            List.of("POST", "/v1/data/refused", COUNT),
            List.of("DELETE", "/v1/data/refused", ""),
            List.of("DELETE", "/v1/data?key=refused", ""),
            List.of("POST", "/v1/data", "{'operations':[{'key':'refused','delete':true}]}"),
            List.of(
                "POST",
                "/v1/entities/counter",
                "{'commands':[{'id':'refused','body':" + INCREMENT + "}]}"),
            List.of("POST", path + "/erase", "{'reason':'test'}"),
            List.of("POST", "/v1/conflicts/any", "{'choose':'as-it-is'}"),
            List.of("GET", path + "/export", ""),
            List.of("GET", path + "/changes", ""));
    for (String header : List.of("If-Match", "If-None-Match")) {
      for (List<String> request : requests) {
        HttpResponse<String> response =
            send(request.get(0), request.get(1), request.get(2), header, "*").join();
        assertThat(response.statusCode()).as("%s", request).isEqualTo(400);
        assertThat(response.body()).contains(header);
      }
      for (String malformed : List.of("unquoted", "*, \"a\"", "\"open", "")) {
        assertThat(post(path, INCREMENT, header, malformed)).as(malformed).isEqualTo(400);
      }
    }
    assertThat(post(path, INCREMENT, "If-Unmodified-Since", "Sat, 29 Oct 1994 19:43:31 GMT"))
        .isEqualTo(400);
    assertThat(get("/v1/data/refused").body()).contains("\"value\":1");
    assertThat(get(path).body()).contains("\"value\":1");
  }
}
