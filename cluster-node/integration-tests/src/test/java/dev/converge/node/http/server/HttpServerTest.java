package dev.converge.node.http.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.http.Access;
import dev.converge.node.http.ProblemType;
import dev.converge.node.http.Responses;
import dev.converge.node.http.Router;
import dev.converge.node.http.auth.Listening;
import dev.converge.node.json.Json;
import java.io.ByteArrayOutputStream;
import java.net.Socket;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.zip.GZIPOutputStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;

/** What a client sees at the socket, whatever the route. */
class HttpServerTest {
  private static final int MAX_BODY = 100_000;

  private static final CompletableFuture<dev.converge.node.http.message.HttpResponse> NEVER =
      new CompletableFuture<>();

  private static Listening server;

  @BeforeAll
  static void start() throws Exception {
    Router router =
        new Router()
            .add("GET", "/thing", Access.READ, call -> answer("here"))
            .add(
                "POST",
                "/length",
                Access.WRITE,
                call -> answer(Integer.toString(call.fields().text("text").length())))
            .add("GET", "/never", Access.READ, call -> NEVER);
    server =
        new Listening(
            router,
            new HttpAccess(10, Set.of("https://shop.example"), Set.of()),
            "pekko.http.server { request-timeout = 4s, parsing.max-content-length = "
                + MAX_BODY
                + " }");
  }

  private static CompletableFuture<dev.converge.node.http.message.HttpResponse> answer(String is) {
    return CompletableFuture.completedFuture(Responses.json(Json.object().put("is", is)));
  }

  @AfterAll
  static void stop() {
    server.close();
  }

  private static void assertProblem(HttpResponse<String> response, ProblemType type) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(type.status());
    assertThat(response.headers().firstValue("Content-Type")).hasValue("application/problem+json");
    assertThat(response.body()).contains('"' + type.uri() + '"');
  }

  @Test
  void headIsAnsweredAsGetWithoutTheBody() throws Exception {
    HttpResponse<String> head = server.send("HEAD", "/thing", "");
    assertThat(head.statusCode()).isEqualTo(200);
    assertThat(head.headers().firstValue("Content-Length")).hasValue("13");
    assertThat(head.body()).isEmpty();
    assertThat(server.send("HEAD", "/nothing", "").statusCode()).isEqualTo(404);
  }

  @Test
  void aRequestThatTakesTooLongEndsWithAProblemThatDoesNotAskToBeRepeated() throws Exception {
    HttpResponse<String> late = server.send("GET", "/never", "");
    assertProblem(late, ProblemType.NO_ANSWER);
    assertThat(late.headers().firstValue("Retry-After")).isEmpty();
  }

  /** A client that is still sending when the connection closes would see a reset, no answer. */
  @Test
  void whoeverSendsTooMuchHearsOfIt() throws Exception {
    String much = "x".repeat(5 << 20);
    for (int i = 0; i < 5; i++) {
      assertProblem(server.send("POST", "/length", much), ProblemType.BODY_TOO_LARGE);
      assertProblem(server.send("POST", "/nothing", much), ProblemType.NOT_FOUND);
    }
  }

  @Test
  void aPackedBodyIsUnpackedWithinTheSameLimit() throws Exception {
    String text = "{\"text\":\"" + "x".repeat(90_000) + "\"}";
    assertThat(post(packed(text), "gzip")).contains("200 OK", "90000");
    assertThat(post(packed("x".repeat(MAX_BODY + 1)), "gzip")).contains("413 ", "body-too-large");
    assertThat(post(text.getBytes(StandardCharsets.UTF_8), "gzip")).contains("400 ", "gzip");
    assertThat(post(packed(text), "br")).contains("415 ", "Accept-Encoding: gzip");
  }

  private static byte[] packed(String text) throws Exception {
    ByteArrayOutputStream packed = new ByteArrayOutputStream();
    try (GZIPOutputStream out = new GZIPOutputStream(packed)) {
      out.write(text.getBytes(StandardCharsets.UTF_8));
    }
    return packed.toByteArray();
  }

  private static String post(byte[] body, String encoding) throws Exception {
    String head =
        "POST /length HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Encoding: "
            + encoding
            + "\r\nContent-Type: application/json\r\nContent-Length: "
            + body.length
            + "\r\n\r\n";
    try (Socket socket = new Socket(server.url.getHost(), server.url.getPort())) {
      socket.getOutputStream().write(head.getBytes(StandardCharsets.UTF_8));
      socket.getOutputStream().write(body);
      return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  @Test
  void aDocumentIsSentAgainOnlyIfItIsAnother() throws Exception {
    HttpResponse<String> first = server.send("GET", "/thing", "");
    String tag = first.headers().firstValue("ETag").orElseThrow();
    assertThat(first.headers().firstValue("Cache-Control")).hasValue("private, no-cache");
    for (String known : new String[] {tag, "W/" + tag, "\"other\", " + tag, "*"}) {
      HttpResponse<String> same = server.send("GET", "/thing", "", "If-None-Match", known);
      assertThat(same.statusCode()).as(known).isEqualTo(304);
      assertThat(same.headers().firstValue("ETag")).hasValue(tag);
    }
    assertThat(server.send("GET", "/thing", "", "If-None-Match", "\"other\"").body())
        .isEqualTo(first.body());
    assertThat(server.send("GET", "/nothing", "").headers().firstValue("Cache-Control"))
        .hasValue("no-store");
  }

  @Test
  void aPageOfAConfiguredOriginAsksFirstAndMayThenReadAndWrite() throws Exception {
    HttpResponse<String> may =
        server.send(
            "OPTIONS",
            "/length",
            "",
            "Origin",
            "https://shop.example",
            "Access-Control-Request-Method",
            "POST");
    assertThat(may.statusCode()).isEqualTo(204);
    assertThat(may.headers().map())
        .containsKeys("access-control-allow-methods", "access-control-allow-headers");
    assertThat(may.headers().firstValue("Access-Control-Allow-Origin"))
        .hasValue("https://shop.example");
    assertThat(
            server
                .send("GET", "/nothing", "", "Origin", "https://shop.example")
                .headers()
                .firstValue("Access-Control-Allow-Origin"))
        .isPresent();
    assertProblem(
        server.send("POST", "/length", "{}", "Origin", "https://other.example"),
        ProblemType.FOREIGN_ORIGIN);
    assertThat(server.send("OPTIONS", "/thing", "").headers().firstValue("Allow"))
        .hasValue("GET, HEAD");
  }

  @Test
  void whatIsForARunBeforeIsRefusedAndWhatIsForThisOneIsDone() throws Exception {
    String run =
        server.send("GET", "/thing", "").headers().firstValue(NodeRun.HEADER).orElseThrow();
    assertThat(server.send("GET", "/thing", "", NodeRun.HEADER, run).statusCode()).isEqualTo(200);
    HttpResponse<String> refused = server.send("GET", "/thing", "", NodeRun.HEADER, "before");
    assertProblem(refused, ProblemType.OTHER_RUN);
    assertThat(refused.headers().firstValue(NodeRun.HEADER)).hasValue(run);
  }

  @Test
  void aQueryParameterThatIsThereTwiceIsAnError() throws Exception {
    HttpResponse<String> twice = server.send("GET", "/thing?prefix=c&prefix=d", "");
    assertProblem(twice, ProblemType.BAD_REQUEST);
    assertThat(twice.body()).contains("'prefix' must be given once, but appears 2 times");
  }

  @Test
  void aQueryParameterMayBeRepeatedWithTheSameValue() throws Exception {
    assertThat(server.send("GET", "/thing?prefix=c&prefix=c", "").statusCode()).isEqualTo(200);
  }
}
