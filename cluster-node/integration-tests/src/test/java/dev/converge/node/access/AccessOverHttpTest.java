package dev.converge.node.access;

import static dev.converge.node.testing.Requests.client;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.read.ListAppender;
import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.AccessConfig.WithoutToken;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.TlsConfig;
import dev.converge.node.json.Json;
import dev.converge.node.security.CaCertificates;
import dev.converge.node.security.CertificateAuthority;
import dev.converge.node.security.NodeTls;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.sync.Phone;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.net.http.WebSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.slf4j.LoggerFactory;

/**
 * Every route of a whole node, as its own description lists them, held to who asks. A route that is
 * added later is in here by itself.
 */
@Tag("integration")
class AccessOverHttpTest {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  /** What all secrets begin with. */
  private static final String SECRET = "token-of-";

  private static final String MINE = "mine-1";
  private static final String THEIRS = "theirs-1";

  /** Stops a request that was let in before it does anything. */
  private static final String STOP = "?no-such=1";

  private static final Scopes SCOPES = new Scopes(List.of("mine-"), List.of("cart:mine-"));

  private static final ListAppender<ILoggingEvent> LOG = new ListAppender<>();

  @TempDir static Path folder;
  private static ConvergeNode node;
  private static Endpoint http;
  private static HttpClient anybody;

  /** One route of the description. */
  private record Route(String method, String path, String access) {
    String on(String name) {
      return path.replace("{key}", name)
          .replace("{type}", "cart")
          .replace("{id}", name)
          .replaceAll("\\{\\w+}", "x");
    }

    boolean namesData() {
      return path.contains("{key}") || (path.contains("{id}") && !path.startsWith("/v1/conflicts"));
    }

    @Override
    public String toString() {
      return method + " " + path;
    }
  }

  @BeforeAll
  static void start() throws Exception {
    LOG.start();
    ((Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)).addAppender(LOG);
    CertificateAuthority authority = CertificateAuthority.in(folder);
    authority.issueNode("node-1", List.of("127.0.0.1"));
    authority.issueClient("prometheus");
    authority.issueClient("stranger");
    Path tokens = folder.resolve("tokens.conf");
    Files.write(
        tokens,
        List.of(
            "# Who may ask.",
            line("reader", Role.READ, Scopes.ALL, Optional.empty()),
            line("writer", Role.WRITE, Scopes.ALL, Optional.empty()),
            line("operator", Role.OPERATE, Scopes.ALL, Optional.empty()),
            line("ended", Role.OPERATE, Scopes.ALL, Optional.of(Instant.EPOCH)),
            line("shop", Role.OPERATE, SCOPES, Optional.empty()),
            line("follower", Role.READ, SCOPES, Optional.empty()),
            "{ name = prometheus, role = read }"));
    NodeGroup group = new NodeGroup(1);
    http = group.peers().get(0).http();
    node =
        ConvergeNode.start(
            group
                .config(0)
                .dataDir(folder.resolve("data"))
                .tls(files("node-1"))
                .access(new AccessConfig(Optional.of(tokens), WithoutToken.NONE))
                .build(),
            ConfigFactory.parseMap(Map.of("converge.link.secret", SECRET + "all-nodes")));
    anybody = client(CaCertificates.trusting(folder.resolve("ca.crt")));
    for (String name : List.of(MINE, THEIRS)) {
      String add = "{'type':'orset','op':'add','element':'" + name + "'}";
      assertThat(ask("operator", "POST", "/v1/data/" + name, add).statusCode()).isEqualTo(200);
      String command = "{'command':'add','item':'" + name + "'}";
      assertThat(ask("operator", "POST", "/v1/entities/cart/" + name, command).statusCode())
          .isEqualTo(200);
    }
    await()
        .atMost(LIMIT)
        .until(() -> ask("operator", "GET", "/v1/feed", "").body().contains(THEIRS));
  }

  @AfterAll
  static void stop() {
    node.stop();
    ((Logger) LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME)).detachAppender(LOG);
  }

  private static String line(String name, Role role, Scopes scopes, Optional<Instant> until) {
    return Token.of(new Principal(name, role, scopes, until), SECRET + name).line();
  }

  private static TlsConfig files(String name) {
    return new TlsConfig(
        folder.resolve(name + ".crt"),
        folder.resolve(name + ".key"),
        folder.resolve("ca.crt"),
        Duration.ofMinutes(1),
        Set.of());
  }

  private static HttpRequest request(String who, String method, String path, String body) {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create("https://" + http + path))
            .timeout(LIMIT)
            .method(method, BodyPublishers.ofString(body.replace('\'', '"')))
            .header("Content-Type", "application/json");
    return (who.isEmpty() ? request : request.header("Authorization", "Bearer " + SECRET + who))
        .build();
  }

  private static HttpResponse<String> ask(String who, String method, String path, String body)
      throws Exception {
    HttpResponse<String> answer =
        anybody.send(request(who, method, path, body), BodyHandlers.ofString());
    assertThat(answer.body()).as(path).doesNotContain(SECRET);
    return answer;
  }

  private static int status(String who, Route route, String on) throws Exception {
    return ask(who, route.method(), route.on(on) + STOP, "").statusCode();
  }

  private static List<Route> routes() throws Exception {
    JsonNode document = Json.read(body("operator", "/v1/openapi.json").getBytes(UTF_8));
    List<Route> routes = new ArrayList<>();
    for (Map.Entry<String, JsonNode> path : document.get("paths").properties()) {
      if (path.getKey().matches("/v1/entities/[\\w.]+(/.*)?")) {
        continue; // The same routes again, with the commands of one type.
      }
      for (Map.Entry<String, JsonNode> operation : path.getValue().properties()) {
        routes.add(
            new Route(
                operation.getKey().toUpperCase(Locale.ROOT),
                path.getKey(),
                operation.getValue().get("x-access").textValue()));
      }
    }
    return routes;
  }

  private static String body(String who, String path) throws Exception {
    HttpResponse<String> answer = ask(who, "GET", path, "");
    assertThat(answer.statusCode()).as(path).isEqualTo(200);
    return answer.body();
  }

  @Test
  void everyRouteTellsWhoAsksAndHoldsHimToHisRoleAndHisScopes() throws Exception {
    List<Route> routes = routes();
    assertThat(routes).hasSizeGreaterThan(30);
    for (Route route : routes) {
      if (List.of("open", "node").contains(route.access())) {
        continue;
      }
      for (String unknown : List.of("", "nobody", "ended")) {
        HttpResponse<String> answer = ask(unknown, route.method(), route.on(THEIRS), "");
        // Of many wrong tokens from one address the later ones are a 429.
        assertThat(answer.statusCode())
            .as("%s by '%s'", route, unknown)
            .isIn(401, unknown.isEmpty() ? 401 : 429);
        assertThat(answer.headers().firstValue("www-authenticate").orElse(""))
            .startsWith(answer.statusCode() == 401 ? "Bearer" : "");
      }
      int reads = route.access().equals("read") ? 400 : 403;
      int writes = route.access().equals("operate") ? 403 : 400;
      assertThat(status("reader", route, THEIRS)).as("%s by a reader", route).isEqualTo(reads);
      assertThat(status("writer", route, THEIRS)).as("%s by a writer", route).isEqualTo(writes);
      assertThat(status("operator", route, THEIRS)).as("%s by an operator", route).isEqualTo(400);
      boolean isOfAll = route.access().equals("operate") && !route.namesData();
      assertThat(status("shop", route, MINE))
          .as("%s with his own", route)
          .isEqualTo(isOfAll ? 403 : 400);
      assertThat(status("shop", route, THEIRS))
          .as("%s with what is another's", route)
          .isEqualTo(isOfAll || route.namesData() ? 403 : 400);
    }
  }

  /** A route that changes something, or shows data, is not open because somebody wrote so. */
  @Test
  void aTokenWithHundredsOfGroupsReachesTheGuard() throws Exception {
    HttpResponse<String> answer = ask("g".repeat(30_000), "GET", "/v1/status", "");
    assertThat(answer.headers().firstValue("WWW-Authenticate")).as(answer.body()).isPresent();
  }

  @Test
  void littleIsOpenOrForNodes() throws Exception {
    assertThat(routes())
        .filteredOn(route -> route.access().equals("open"))
        .extracting(Route::toString)
        .containsExactlyInAnyOrder(
            "GET /",
            "GET /console.js",
            "GET /console.css",
            "GET /console/{file}",
            "GET /manual",
            "GET /manual/{file}",
            "GET /health/live",
            "GET /client/{file}",
            "GET /notes",
            "GET /notes/{file}",
            "GET /health/ready",
            "POST /v1/session",
            "DELETE /v1/session");
    assertThat(routes())
        .filteredOn(route -> route.access().equals("node"))
        .extracting(Route::toString)
        .containsExactly("POST /v1/replicas/introduce");
    assertThat(routes())
        .filteredOn(route -> route.access().equals("read"))
        .filteredOn(route -> !route.method().equals("GET"))
        .extracting(Route::toString)
        .as("the gateway refuses a reader's writes one by one")
        .containsExactly("POST /v1/sync");
    for (String open : List.of("/", "/console.js", "/health/live", "/health/ready")) {
      assertThat(ask("", "GET", open, "").statusCode()).as(open).isEqualTo(200);
    }
    HttpClient peer = client(NodeTls.of(files("node-1")).clientContext());
    HttpRequest topology = request("", "GET", "/v1/internal/topology", "");
    assertThat(peer.send(topology, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    assertThat(ask("operator", "GET", "/v1/internal/topology", "").statusCode()).isEqualTo(403);
  }

  @Test
  void noListTellsOfWhatIsAnothers() throws Exception {
    int seen = 0;
    for (Route route : routes()) {
      if (route.method().equals("GET")
          && !route.path().contains("{id}")
          && !route.path().contains("{key}")
          && !route.path().equals("/v1/stream")) {
        String path = route.on(MINE) + (route.path().equals("/v1/data") ? "?values=true" : "");
        assertThat(ask("shop", "GET", path, "").body()).as(path).doesNotContain(THEIRS);
        seen += ask("operator", "GET", path, "").body().contains(THEIRS) ? 1 : 0;
      }
    }
    assertThat(seen).as("lists that have it for others").isGreaterThanOrEqualTo(3);
    assertThat(body("shop", "/v1/data")).contains(MINE);
    assertThat(body("shop", "/v1/entities/cart?prefix=mi")).contains(MINE);
    assertThat(body("shop", "/v1/feed")).contains(MINE);
  }

  @Test
  void ofABatchEachPartIsHeldToTheScopes() throws Exception {
    String add = "'type':'orset','op':'add','element':'new'}";
    String operations =
        "{'operations':[{'key':'theirs-2'," + add + ",{'key':'mine-2'," + add + "]}";
    JsonNode results =
        Json.read(ask("shop", "POST", "/v1/data", operations).body().getBytes(UTF_8));
    assertThat(results.at("/results/0/status").intValue()).isEqualTo(403);
    assertThat(results.at("/results/0/detail").textValue())
        .isEqualTo("'shop' may write only keys with the prefix mine-, but requested theirs-2");
    assertThat(results.at("/results/1/value").toString()).contains("new");
    String commands =
        "{'commands':[{'id':'theirs-2','body':{'command':'add','item':'new'}},"
            + "{'id':'mine-2','body':{'command':'add','item':'new'}}]}";
    results = Json.read(ask("shop", "POST", "/v1/entities/cart", commands).body().getBytes(UTF_8));
    assertThat(results.at("/results/0/status").intValue()).isEqualTo(403);
    assertThat(results.at("/results/1/state").toString()).contains("new");
    assertThat(ask("shop", "DELETE", "/v1/data?key=theirs-1", "").statusCode()).isEqualTo(403);
  }

  private static List<Frame> sync(Frame... frames) throws Exception {
    String message = new String(FrameCodec.write(List.of(frames)), UTF_8);
    return FrameCodec.read(
        ask("shop", "POST", "/v1/sync", message).body().getBytes(UTF_8), Limits.DEFAULT);
  }

  @Test
  void aDeviceGetsAndWritesWhatItsTokenIsFor() throws Exception {
    for (Filter wide : List.of(Filter.of("cart", MINE, THEIRS), Filter.all("cart", ""))) {
      assertThat(sync(new Phone("phone", wide).hello(1, 1)))
          .singleElement()
          .isInstanceOfSatisfying(
              Frame.Welcome.class,
              it ->
                  assertThat(List.of(MINE, THEIRS))
                      .filteredOn(id -> it.denies("cart", id))
                      .containsExactly(THEIRS));
    }
    Phone phone = new Phone("phone", Filter.all("cart", "mine-"));
    String add = "{'command':'add','item':'milk'}";
    WriteItem mine = phone.item("cart", "mine-3", add, "");
    WriteItem theirs = phone.item("cart", "theirs-3", add, "");
    List<Frame> answer =
        sync(
            phone.hello(1, 1),
            phone.frame(Long.MAX_VALUE, mine, theirs),
            new Frame.Read(1, "cart", THEIRS, false, null),
            new Frame.Read(2, "cart", MINE, false, null));
    assertThat(Objects.requireNonNull(Phone.verdicts(answer)).items())
        .extracting(verdict -> verdict.is() + " " + verdict.rule())
        .containsExactly("APPLIED null", "REFUSED not-allowed");
    assertThat(answer)
        .filteredOn(Frame.Answer.class::isInstance)
        .extracting(frame -> ((Frame.Answer) frame).item() != null)
        .containsExactly(false, true);
  }

  @Test
  void historyFeedAndExportNameTheTokenThatAskedAlsoOfADevice() throws Exception {
    Phone phone = new Phone("till-7");
    WriteItem item = phone.item("cart", "by-1", "{'command':'add','item':'milk'}", "");
    byte[] message =
        FrameCodec.write(List.of(phone.hello(1, 1), phone.frame(Long.MAX_VALUE, item)));
    assertThat(ask("writer", "POST", "/v1/sync", new String(message, UTF_8)).body())
        .contains("applied");
    ask("operator", "POST", "/v1/entities/cart/by-1", "{'command':'add','item':'tea'}");
    for (String path : List.of("/history", "/export")) {
      assertThat(body("operator", "/v1/entities/cart/by-1" + path))
          .contains("\"by\":\"writer\"", "\"by\":\"operator\"");
    }
    await().atMost(LIMIT).until(() -> body("reader", "/v1/feed").contains("\"by\":\"writer\""));
  }

  @Test
  void aProgramMayShowItsCertificateInstead() throws Exception {
    HttpClient known = client(NodeTls.of(files("prometheus")).clientContext());
    HttpClient stranger = client(NodeTls.of(files("stranger")).clientContext());
    HttpRequest metrics = request("", "GET", "/metrics", "");
    assertThat(known.send(metrics, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
    HttpRequest write = request("", "DELETE", "/v1/data/" + MINE, "");
    HttpResponse<String> refused = known.send(write, BodyHandlers.ofString());
    assertThat(refused.statusCode()).isEqualTo(403);
    assertThat(refused.body())
        .contains("'prometheus' has the role read; DELETE /v1/data/{key} requires the role write");
    refused = stranger.send(metrics, BodyHandlers.ofString());
    assertThat(refused.statusCode()).isEqualTo(401);
    assertThat(refused.body()).contains("unknown client certificate name 'stranger'");
  }

  @Test
  void noSecretIsLogged() throws Exception {
    for (String wrong : List.of("Bearer %sa b", "Bearer %s,", "Basic %s{}", "%s", "Bearer=%s")) {
      HttpRequest request =
          HttpRequest.newBuilder(URI.create("https://" + http + "/metrics"))
              .header("Authorization", wrong.formatted(SECRET))
              .build();
      HttpResponse<String> answer = anybody.send(request, BodyHandlers.ofString());
      assertThat(answer.statusCode()).as(wrong).isBetween(400, 401);
      assertThat(answer.body()).doesNotContain(SECRET);
    }
    assertThat(List.copyOf(LOG.list))
        .isNotEmpty()
        .noneMatch(event -> event.getFormattedMessage().contains(SECRET));
  }

  /** What a WebSocket says. */
  private static final class Heard implements WebSocket.Listener {
    final ConcurrentLinkedQueue<String> texts = new ConcurrentLinkedQueue<>();
    final CompletableFuture<String> closed = new CompletableFuture<>();

    @Override
    public CompletionStage<?> onText(WebSocket socket, CharSequence data, boolean last) {
      texts.add(data.toString());
      socket.request(1);
      return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<?> onClose(WebSocket socket, int code, String reason) {
      closed.complete(code + " " + reason);
      return CompletableFuture.completedFuture(null);
    }
  }

  @Test
  void streamsAreHeldToTheScopesAndEndWhenTheTokenIsTakenOut() throws Exception {
    Heard heard = new Heard();
    WebSocket socket =
        anybody
            .newWebSocketBuilder()
            .header("Authorization", "Bearer " + SECRET + "follower")
            .buildAsync(URI.create("wss://" + http + "/v1/stream"), heard)
            .get(30, TimeUnit.SECONDS);
    for (String what :
        List.of(
            "{'subscribe':'a','key':'theirs-1'}",
            "{'subscribe':'b','prefix':''}",
            "{'subscribe':'c','type':'cart','id':'theirs-1'}",
            "{'subscribe':'d','key':'mine-1'}",
            "{'subscribe':'e','type':'cart','id':'mine-1'}")) {
      socket.sendText(what.replace('\'', '"'), true).get(30, TimeUnit.SECONDS);
    }
    await().atMost(LIMIT).until(() -> heard.texts.size() == 5);
    assertThat(heard.texts).filteredOn(it -> it.contains("\"status\":403")).hasSize(3);
    assertThat(heard.texts).filteredOn(it -> it.contains("\"data\"")).hasSize(2);
    assertThat(status("follower", "text/event-stream", "/v1/data?prefix=")).isEqualTo(403);

    try (BufferedReader events = follow("/v1/data/" + MINE + "/changes")) {
      BufferedReader feed = follow("/v1/feed");
      assertThat(events.readLine()).startsWith("id: ");
      String event = feed.readLine();
      while (!event.contains("\"mine-1\"")) {
        assertThat(event).doesNotContain(THEIRS);
        event = feed.readLine();
      }
      Path tokens = folder.resolve("tokens.conf");
      List<String> left = new ArrayList<>(Files.readAllLines(tokens));
      left.removeIf(line -> line.contains("follower"));
      Files.write(tokens, left);
      assertThat(heard.closed.get(30, TimeUnit.SECONDS)).startsWith("1008 unknown token");
      CompletableFuture.runAsync(() -> events.lines().forEach(line -> {}))
          .get(30, TimeUnit.SECONDS);
      CompletableFuture.runAsync(() -> feed.lines().forEach(line -> {})).get(30, TimeUnit.SECONDS);
      feed.close();
    }
    assertThat(ask("follower", "GET", "/v1/data/" + MINE, "").statusCode()).isIn(401, 429);
    Files.writeString(folder.resolve("tokens.conf"), "{ name = broken");
    await()
        .atMost(LIMIT)
        .until(() -> {
          assertThat(ask("operator", "GET", "/v1/cluster", "").statusCode()).isEqualTo(200);
          return List.copyOf(LOG.list).stream()
              .anyMatch(it -> it.getFormattedMessage().startsWith("Cannot reload the tokens file"));
        });
    assertThat(ask("operator", "GET", "/v1/data/" + MINE, "").statusCode()).isEqualTo(200);
  }

  private static int status(String who, String accept, String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(request(who, "GET", path, ""), (name, value) -> true)
            .header("Accept", accept)
            .build();
    return anybody.send(request, BodyHandlers.discarding()).statusCode();
  }

  private static BufferedReader follow(String path) throws Exception {
    HttpRequest request =
        HttpRequest.newBuilder(request("follower", "GET", path, ""), (name, value) -> true)
            .header("Accept", "text/event-stream")
            .build();
    return new BufferedReader(
        new InputStreamReader(anybody.send(request, BodyHandlers.ofInputStream()).body(), UTF_8));
  }
}
