package dev.converge.node.http.auth;

import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.node.config.AccessConfig.AuditLevel;
import dev.converge.node.config.internal.HttpAccess;
import dev.converge.node.config.internal.RateConfig;
import dev.converge.node.http.Access;
import dev.converge.node.http.EventStream;
import dev.converge.node.http.Router;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Credentials;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.apache.pekko.stream.javadsl.Source;
import org.junit.jupiter.api.Test;

/** How often somebody may ask, and what is written down of it, at the socket. */
class RatesAndAuditTest {
  /** A token is its owner's role. */
  private static final Credentials BY_ROLE =
      token ->
          CompletableFuture.completedFuture(
              Set.of("read", "write", "operate").contains(token)
                  ? Optional.of(
                      new Principal(
                          "a " + token + "er",
                          Role.named(token),
                          token.equals("operate")
                              ? Scopes.ALL
                              : new Scopes(List.of("mine"), List.of("")),
                          Optional.empty()))
                  : Optional.empty());

  private final CompletableFuture<EventStream.Event> last = new CompletableFuture<>();
  private final BlockingQueue<String> lines = new LinkedBlockingQueue<>();

  private Listening listen(RateConfig rates, AuditLevel level) throws Exception {
    HttpAccess http = new HttpAccess(1_000, Set.of(), Set.of(), rates);
    Router router =
        new Router()
            .add("GET", "/data/{key}", Access.READ, call -> done())
            .add("POST", "/data/{key}", Access.WRITE, call -> done())
            .add("POST", "/retire", Access.OPERATE, call -> done())
            .add("GET", "/open", Access.OPEN, call -> done())
            .add(
                "GET",
                "/stream",
                Access.READ,
                call ->
                    CompletableFuture.completedFuture(
                        EventStream.of(
                            call,
                            Source.single(EventStream.event(Json.object().put("is", "here")))
                                .concat(Source.completionStage(last))
                                .map(event -> () -> event))));
    AccessGuard access =
        new AccessGuard(
            Optional.empty(),
            Optional.of(BY_ROLE),
            Optional.empty(),
            new RequestRates(rates),
            new BrowserSessions(1));
    return new Listening(router, http, access, new Audit(level, lines::add), "");
  }

  private static CompletableFuture<dev.converge.node.http.message.HttpResponse> done() {
    return CompletableFuture.completedFuture(
        dev.converge.node.http.message.HttpResponse.create().withStatus(200));
  }

  private static HttpResponse<String> ask(
      Listening server, String method, String path, String token) throws Exception {
    return server.send(method, path, "", "Authorization", "Bearer " + token);
  }

  @Test
  void whoeverAsksTooOftenIsToldHowLongToWaitAndOthersAreNot() throws Exception {
    try (Listening server = listen(new RateConfig(1, 200, 100), AuditLevel.NONE)) {
      HttpResponse<String> answer = ask(server, "GET", "/data/mine", "read");
      for (int i = 0; i < 10_000 && answer.statusCode() == 200; i++) {
        answer = ask(server, "GET", "/data/mine", "read");
      }
      assertThat(answer.statusCode()).isEqualTo(429);
      assertThat(answer.headers().firstValue("Retry-After")).hasValue("1");
      assertThat(answer.body())
          .contains("requests by a reader exceed the rate limit of 1 per second");
      assertThat(ask(server, "GET", "/data/mine", "write").statusCode()).isEqualTo(200);
      assertThat(ask(server, "GET", "/open", "read").statusCode()).isEqualTo(200);
    }
    assertThat(lines).isEmpty();
  }

  @Test
  void wrongTokensAreCountedAndRightOnesFromTheSameAddressGoOn() throws Exception {
    try (Listening server = listen(RateConfig.DEFAULT, AuditLevel.NONE)) {
      List<Integer> statuses = new ArrayList<>();
      for (int i = 0; i < 60 && !statuses.contains(429); i++) {
        statuses.add(ask(server, "GET", "/data/mine", "guess-" + i).statusCode());
      }
      assertThat(statuses).hasSizeGreaterThan(10).endsWith(401, 429);
      assertThat(ask(server, "GET", "/data/mine", "read").statusCode()).isEqualTo(200);
    }
  }

  @Test
  void oneTokenHasSoManyStreamsAndGetsThemBack() throws Exception {
    try (Listening server = listen(new RateConfig(0, 1, 2), AuditLevel.NONE)) {
      for (int i = 0; i < 2; i++) {
        HttpResponse<InputStream> stream = HTTP.send(stream(server.url, "read"), input());
        assertThat(stream.statusCode()).isEqualTo(200);
        assertThat(stream.body().read()).isPositive();
      }
      assertThat(HTTP.send(stream(server.url, "read"), BodyHandlers.ofString()).body())
          .contains("'a reader' has 2 streams open", "max-streams-each");
      assertThat(HTTP.send(stream(server.url, "write"), input()).statusCode()).isEqualTo(200);
      last.complete(EventStream.event(Json.object()));
      org.awaitility.Awaitility.await()
          .until(() -> HTTP.send(stream(server.url, "read"), input()).statusCode() == 200);
    }
  }

  private static HttpResponse.BodyHandler<InputStream> input() {
    return BodyHandlers.ofInputStream();
  }

  private static HttpRequest stream(URI server, String token) {
    return HttpRequest.newBuilder(server.resolve("/stream"))
        .header("Authorization", "Bearer " + token)
        .build();
  }

  private JsonNode line() throws Exception {
    String line = lines.poll(30, TimeUnit.SECONDS);
    assertThat(line).isNotNull().doesNotContain("\n", "\u001b", "Bearer", "secret");
    return Json.read(String.valueOf(line).getBytes(UTF_8));
  }

  @Test
  void eachWriteAndEachRefusalIsALineWithoutBodyOrToken() throws Exception {
    try (Listening server = listen(RateConfig.DEFAULT, AuditLevel.WRITE)) {
      ask(server, "GET", "/data/mine", "read");
      ask(server, "POST", "/data/mine%0A%1B%5B31m%22", "write");
      JsonNode write = line();
      assertThat(write.get("time").textValue()).endsWith("Z");
      assertThat(write.get("key").textValue()).isEqualTo("mine\n\u001b[31m\"");
      ((ObjectNode) write).remove(List.of("time", "key"));
      assertThat(write)
          .hasToString(
              "{\"name\":\"a writeer\",\"role\":\"write\",\"address\":\"127.0.0.1\","
                  + "\"method\":\"POST\",\"route\":\"/data/{key}\",\"status\":200}");

      ask(server, "GET", "/data/mine?token=secret", "secret");
      assertThat(line().toString()).contains("\"status\":401").doesNotContain("\"name\"");
      ask(server, "POST", "/data/mine", "read");
      JsonNode low = line();
      assertThat(low.get("status").intValue()).isEqualTo(403);
      assertThat(low.get("name").textValue()).isEqualTo("a reader");
      ask(server, "GET", "/data/theirs", "read");
      assertThat(line().get("key").textValue()).isEqualTo("theirs");
      server.send("POST", "/retire", "", "Origin", "https://other.example");
      assertThat(line().toString()).contains("\"status\":403").doesNotContain("\"route\"");
      assertThat(lines).isEmpty();
    }
  }

  @Test
  void aStrangerCannotPushAllElseOutOfTheLog() throws Exception {
    try (Listening server = listen(RateConfig.DEFAULT, AuditLevel.OPERATE)) {
      for (int i = 0; i < 1_000; i++) {
        server.send("GET", "/data/mine", "");
      }
      assertThat(lines).hasSizeBetween(100, 500);
      ask(server, "POST", "/retire", "operate");
      ask(server, "POST", "/retire", "write");
      assertThat(lines)
          .anyMatch(line -> line.contains("/retire\",\"status\":200"))
          .anyMatch(line -> line.contains("/retire\",\"status\":403"));
    }
  }
}
