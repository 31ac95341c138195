package dev.converge.node.sync;

import static dev.converge.node.sync.SyncSocketClient.hello;
import static dev.converge.node.testing.Requests.HTTP;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.internal.Compression;
import dev.converge.edge.protocol.internal.EntityState;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.AccessConfig;
import dev.converge.node.config.AccessConfig.WithoutToken;
import dev.converge.node.config.EdgeConfig;
import dev.converge.node.config.NodeConfig.DocumentTypeConfig;
import dev.converge.node.config.NodeConfig.Endpoint;
import dev.converge.node.config.NodeConfig.OnCreateCreate;
import dev.converge.node.config.NodeConfig.OnDeleteUpdate;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.json.Json;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.node.security.access.Token;
import dev.converge.node.security.access.TokenLines;
import dev.converge.node.testkit.internal.NodeGroup;
import java.io.BufferedReader;
import java.io.InputStreamReader;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Transports, partial sync and the management of devices, at one whole node. */
@Timeout(120)
@Tag("any-partitions")
class FleetTest {
  private static final Duration LIMIT = Duration.ofSeconds(45);
  private static final int CONNECTIONS = 12;
  private static final int BYTES_A_DAY = 100_000;

  @TempDir static Path folder;
  private static Endpoint at;
  private static ConvergeNode node;
  private final List<SyncSocketClient> sockets = new ArrayList<>();
  private final Phone writer = new Phone("writer-" + UUID.randomUUID().toString().substring(0, 8));

  @BeforeAll
  static void start() throws Exception {
    NodeGroup group = new NodeGroup(1);
    at = group.peers().get(0).http();
    Path tokens =
        Files.write(
            folder.resolve("tokens.conf"),
            List.of(
                token("operator", Role.OPERATE, Scopes.ALL),
                token("reader", Role.READ, Scopes.ALL),
                token("writer", Role.WRITE, Scopes.ALL),
                token("fleet", Role.WRITE, new Scopes(List.of(), List.of("note:north/")))));
    node =
        ConvergeNode.start(
            group
                .config(0)
                .dataDir(folder.resolve("data"))
                .documents(
                    Map.of(
                        "note",
                        new DocumentTypeConfig(
                            Resolver.FIELD_MERGE,
                            OnDeleteUpdate.UPDATE_WINS,
                            OnCreateCreate.MERGE)))
                .access(new AccessConfig(Optional.of(tokens), WithoutToken.WRITE))
                .edge(
                    new EdgeConfig(
                        true, 500, 256 << 10, CONNECTIONS, 0, BYTES_A_DAY, List.of("fleet")))
                .build(),
            ConfigFactory.empty());
    assertThat(folder.resolve("data/scope-index.db")).as("before the first device").doesNotExist();
  }

  private static String token(String name, Role role, Scopes scopes) {
    return Token.of(new Principal(name, role, scopes, Optional.empty()), name).line();
  }

  @AfterEach
  void disconnect() {
    sockets.forEach(SyncSocketClient::close);
  }

  @AfterAll
  static void stop() {
    node.stop();
  }

  private SyncSocketClient socket(String token, String query) {
    sockets.add(new SyncSocketClient(at, query, "bearer." + token));
    return sockets.get(sockets.size() - 1);
  }

  private SyncSocketClient device(String token, String name, Filter... want) throws Exception {
    SyncSocketClient socket = socket(token, "");
    socket.say(hello(name, want)).next(Frame.Welcome.class);
    return socket;
  }

  private String refusal(String token, Frame... frames) throws Exception {
    try (SyncSocketClient socket = socket(token, "")) {
      return socket.say(frames).next(Frame.Problem.class).code();
    }
  }

  private static HttpRequest.Builder request(String token, String path) {
    return HttpRequest.newBuilder(URI.create("http://" + at + path))
        .header("Authorization", "Bearer " + token);
  }

  private static HttpResponse<byte[]> ask(String token, String method, String path, String body)
      throws Exception {
    return HTTP.send(
        request(token, path)
            .method(method, BodyPublishers.ofString(body.replace('\'', '"')))
            .build(),
        BodyHandlers.ofByteArray());
  }

  private static JsonNode get(String path) throws Exception {
    return Json.read(ask("reader", "GET", path, "").body());
  }

  private static String enrol(String by, String body) throws Exception {
    HttpResponse<byte[]> answer = ask(by, "POST", "/v1/devices", body);
    assertThat(answer.statusCode()).as(new String(answer.body(), UTF_8)).isEqualTo(201);
    return Json.read(answer.body()).path("token").asText();
  }

  private WriteItem patch(String id, String fields) {
    return writer.item("note", id, "{'command':'patch','fields':{" + fields + "}}", "");
  }

  private static void write(String id, String fields) throws Exception {
    assertThat(
            ask(
                    "writer",
                    "POST",
                    "/v1/entities/note/" + id,
                    "{'command':'patch','fields':{" + fields + "}}")
                .statusCode())
        .isEqualTo(200);
  }

  @Test
  void aChangeComesLiveAsAPatchAndWholeToWhoLacksItsBase() throws Exception {
    write("long", "'text':'" + "word ".repeat(400) + "'");
    SyncSocketClient phone = device("writer", "patched", Filter.of("note", "long"));
    Frame.Changes first = phone.changes(null);
    phone.say(new Frame.Got(2, first.from(), List.of(), 60_000));
    write("long", "'title':'new'");
    Frame.Changes live = phone.next(Frame.Changes.class);
    assertThat(live.items().get(0).state()).isNull();
    assertThat(phone.changes(live.from(), Filter.of("note", "long")).items())
        .containsExactly(live.items().get(0).patched(first.items().get(0)));

    Phone older = new Phone("older", Filter.of("note", "long"));
    older.changes(at, null, 0);
    assertThat(older.changes(at, first.from(), 0).items().get(0).state())
        .as("without the capability")
        .isNotNull();
  }

  @Test
  void anEntityEntersAndLeavesAFilterByItsField() throws Exception {
    write("job-1", "'status':'open'");
    write("job-2", "'status':'done'");
    SyncSocketClient phone =
        device(
            "writer",
            "filtered",
            Filter.all("note", "job-").where("fields.status", List.of(Json.text("open"))));
    Frame.Changes first = phone.changes(null);
    assertThat(first.items()).extracting(EntityState::id).containsExactly("job-1");
    write("job-1", "'status':'done'");
    write("job-2", "'status':'open'");
    assertThat(phone.changes(first.from()).items())
        .extracting(item -> item.id() + " " + item.gone())
        .containsExactly("job-1 true", "job-2 false");
  }

  @Test
  void answersAreLeanAndKeepToTheRoomOfTheDevice() throws Exception {
    int count = 200;
    WriteItem[] items =
        IntStream.range(0, count)
            .mapToObj(
                i -> patch("lean-" + i, "'title':'Note " + i + "','done':false,'rank':" + i * 37))
            .toArray(WriteItem[]::new);
    await()
        .atMost(LIMIT)
        .until(() -> writer.write(at, items).stream().allMatch(verdict -> verdict.place() != null));
    SyncSocketClient phone = socket("writer", "");
    String session =
        phone.say(hello("lean", Filter.all("note", "lean-"))).next(Frame.Welcome.class).sync();
    Frame.Changes all = phone.changes(null);
    assertThat(all.items()).hasSize(count);
    assertThat(phone.bytes.get()).isLessThan(60L * count);

    SyncSocketClient resumed = socket("writer", "?session=" + session);
    assertThat(resumed.changes(all.from()).items()).isEmpty();
    // The cursor has an entry for each partition.
    int furtherEntries = Integer.getInteger("converge.partitions.count", 1) - 1;
    assertThat(resumed.bytes.get()).isLessThan(300 + 30L * furtherEntries);

    List<EntityState> paged = new ArrayList<>();
    for (Frame.Changes page = null; page == null || page.more(); paged.addAll(page.items())) {
      page =
          resumed
              .say(new Frame.Got(3, page == null ? null : page.from(), List.of(), 0, 2_000))
              .next(Frame.Changes.class);
      assertThat(page.items()).hasSizeBetween(1, 20);
    }
    assertThat(paged).isEqualTo(all.items());

    byte[] load =
        FrameCodec.write(
            List.of(
                hello("lean", Filter.all("note", "lean-")), new Frame.Got(1, null, List.of(), 0)));
    for (String accepted : List.of("gzip", "gzip;q=0", "br")) {
      HttpResponse<byte[]> answer =
          HTTP.send(
              request("writer", "/v1/sync")
                  .header("Accept-Encoding", accepted)
                  .POST(BodyPublishers.ofByteArray(load))
                  .build(),
              BodyHandlers.ofByteArray());
      assertThat(Compression.isPacked(answer.body()))
          .as(accepted)
          .isEqualTo(accepted.equals("gzip"))
          .isEqualTo(answer.headers().firstValue("Content-Encoding").isPresent());
    }
  }

  @Test
  void serverSentEventsGoOnFromTheLastId() throws Exception {
    write("sse-1", "'n':1");
    String path = "/v1/sync?type=note&prefix=sse-";
    String id;
    try (BufferedReader events = events(request("reader", path))) {
      id = field(events, "id: ");
      assertThat(field(events, "data: ")).contains("sse-1");
      write("sse-2", "'n':2");
      assertThat(field(events, "data: ")).contains("sse-2");
    }
    try (BufferedReader events = events(request("reader", path).header("Last-Event-ID", id))) {
      assertThat(field(events, "data: ")).contains("sse-2").doesNotContain("sse-1");
    }
    assertThat(ask("fleet", "GET", path, "").statusCode()).isEqualTo(403);
    assertThat(ask("reader", "GET", path + "&from=nonsense", "").statusCode()).isEqualTo(400);
    assertThat(ask("reader", "GET", "/v1/sync?type=boat", "").statusCode()).isEqualTo(400);
    assertThat(ask("reader", "GET", "/v1/sync?session=none", "").statusCode()).isEqualTo(404);
  }

  private static BufferedReader events(HttpRequest.Builder request) throws Exception {
    return new BufferedReader(
        new InputStreamReader(
            HTTP.send(request.build(), BodyHandlers.ofInputStream()).body(), UTF_8));
  }

  private static String field(BufferedReader events, String name) {
    return events
        .lines()
        .filter(line -> line.startsWith(name))
        .findFirst()
        .orElseThrow()
        .substring(name.length());
  }

  @Test
  void aReaderSyncsOverBothTransportsAndItsWritesAreRefused() throws Exception {
    write("for-readers", "'n':1");
    SyncSocketClient reader = device("reader", "kiosk", Filter.of("note", "for-readers"));
    assertThat(reader.changes(null).items()).hasSize(1);
    reader.say(writer.frame(Long.MAX_VALUE, patch("for-readers", "'n':2")));
    assertThat(reader.next(Frame.Verdicts.class).items().get(0).rule()).isEqualTo("not-allowed");
    assertThat(ask("reader", "POST", "/v1/sync", "[]").statusCode()).isEqualTo(200);
  }

  @Test
  void anEnrolledDeviceIsHeldToItsNameItsScopesAndSyncing() throws Exception {
    String token = enrol("fleet", "{'device':'van-1','writes':['note:north/van-1/']}");
    SyncSocketClient van = device(token, "van-1", Filter.all("note", "north/"));
    van.say(
        writer.frame(
            Long.MAX_VALUE, patch("north/van-1/a", "'n':1"), patch("north/plan", "'n':1")));
    assertThat(van.next(Frame.Verdicts.class).items())
        .extracting(Verdict::rule)
        .containsExactly(null, "not-allowed");
    assertThat(get("/v1/devices/van-1").toString().replace("\"", ""))
        .contains(
            "online:true",
            "client:test 1.0",
            "transport:websocket",
            "pending:5",
            "refused:1",
            "enrolledBy:fleet")
        .doesNotContain("hash");
    assertThat(Phone.metrics(at))
        .contains(
            "converge_sync_backlog_writes{tenant=\"fleet\"}",
            "converge_sync_latency_seconds_count{tenant=\"fleet\"}");

    assertThat(refusal(token, hello("van-9"))).isEqualTo("not-allowed");
    assertThat(refusal("writer", hello("van-1"))).isEqualTo("not-allowed");
    Frame.Welcome wide = van.say(hello("van-1", Filter.all("note", ""))).next(Frame.Welcome.class);
    assertThat(wide.want()).containsExactly(Filter.all("note", "north/"));
    assertThat(wide.user()).isNull();
    van.say(new Frame.Presence("note", "south/a", Json.object()));
    assertThat(van.next(Frame.Peers.class).denied()).isTrue();
    assertThat(ask(token, "GET", "/v1/entities/note/north%2Fplan", "").statusCode()).isEqualTo(403);
    assertThat(ask(TokenLines.secret() + ".van-1", "POST", "/v1/sync", "[]").statusCode())
        .isEqualTo(401);
    assertThat(ask("operator", "GET", "/v1/entities/converge.device/van-1", "").statusCode())
        .isEqualTo(404);
    van.close();
    await()
        .atMost(LIMIT)
        .until(() -> get("/v1/devices?online=true&prefix=van-1").path("devices").isEmpty());
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      value = {
        "writer | {'device':'x'} | 403", "fleet | {'device':'x','types':['note']} | 403",
            "operator | {'device':'x','types':['note:a'],'writes':['note']} | 403",
        "operator | {'device':'a b'} | 400", "operator | {'device':'x','types':['boat']} | 400",
            "operator | {'device':'x','role':'operate'} | 400"
      })
  void anEnrolmentThatAsksTooMuchIsRefused(String by, String body, int status) throws Exception {
    assertThat(ask(by, "POST", "/v1/devices", body).statusCode()).isEqualTo(status);
    assertThat(ask("reader", "GET", "/v1/devices/x", "").statusCode()).isEqualTo(404);
  }

  @Test
  void aRevokedDeviceIsCutOffUntilAnOperatorEnrolsItAgain() throws Exception {
    String body = "{'device':'stolen'}";
    String token = enrol("fleet", body);
    SyncSocketClient phone = device(token, "stolen");
    assertThat(ask("operator", "DELETE", "/v1/devices/stolen", "").statusCode()).isEqualTo(204);
    assertThat(phone.next(Frame.Problem.class).code()).isEqualTo("revoked");
    assertThat(phone.closed).succeedsWithin(LIMIT);
    assertThat(refusal(token, hello("stolen"))).isEqualTo("revoked");
    assertThat(ask(token, "GET", "/v1/sync?type=note&prefix=north/", "").statusCode())
        .isEqualTo(403);
    assertThat(ask("fleet", "POST", "/v1/devices", body).statusCode()).isEqualTo(409);

    device(enrol("operator", body), "stolen");
    assertThat(ask(token, "POST", "/v1/sync", "[]").statusCode()).isEqualTo(401);
  }

  @Test
  void theListJoinsEnrolledAndSeenDevicesPageByPage() throws Exception {
    enrol("operator", "{'device':'page-a'}");
    device("writer", "page-b");
    enrol("operator", "{'device':'page-c'}");
    JsonNode first = get("/v1/devices?prefix=page-&limit=2");
    assertThat(first.findValuesAsText("device")).containsExactly("page-a", "page-b");
    JsonNode second = get("/v1/devices?prefix=page-&after=" + first.path("next").asText());
    assertThat(second.findValuesAsText("device")).containsExactly("page-c");
    assertThat(second.path("next").isNull()).isTrue();
    assertThat(ask("fleet", "GET", "/v1/devices", "").statusCode()).isEqualTo(403);
  }

  @Test
  void writesBeyondTheQuotaWaitAlsoInANewSession() throws Exception {
    WriteItem large = patch("quota", "'text':'" + "x".repeat(2 * BYTES_A_DAY) + "'");
    WriteItem next = patch("quota", "'n':1");
    SyncSocketClient first =
        device("writer", writer.name).say(writer.frame(Long.MAX_VALUE, large, next));
    assertThat(first.next(Frame.Verdicts.class).items())
        .extracting(Verdict::rule)
        .containsExactly(null, "too-many");
    assertThat(get("/v1/devices/" + writer.name).at("/problem/code").asText())
        .isEqualTo("too-many");
    SyncSocketClient again = device("writer", writer.name).say(writer.frame(Long.MAX_VALUE, next));
    assertThat(again.next(Frame.Slow.class).millis()).isPositive();
    assertThat(again.next(Frame.Verdicts.class).items())
        .extracting(Verdict::is)
        .containsExactly(Verdict.Is.WAIT);
  }

  @Test
  void aDeviceThatIsTurnedAwayIsListedWithTheReasonButNotUnderAnothersName() throws Exception {
    assertThat(refusal("writer", new Phone("future").hello(2, 3))).isEqualTo("upgrade-required");
    assertThat(get("/v1/devices/future").toString().replace("\"", ""))
        .contains(
            "online:false",
            "protocol:3",
            "problem:{code:upgrade-required,detail:The servers are older");
    device("writer", "future");
    assertThat(get("/v1/devices/future").has("problem")).isFalse();

    String token = enrol("fleet", "{'device':'greedy'}");
    refusal("writer", hello("greedy"));
    assertThat(get("/v1/devices/greedy").has("problem")).isFalse();
    device(token, "greedy", Filter.all("note", "south/"));
    assertThat(get("/v1/devices/greedy").at("/problem/detail").asText()).contains("south/");
  }

  @Test
  void theListSaysWhyAWriteWaitsUntilThatOneIsDecided() throws Exception {
    String path = "/v1/devices/" + writer.name;
    WriteItem late = patch("late", "'n':1");
    writer.write(at, 1_000, late);
    writer.write(at, writer.item("note", "bad", "{'command':'fly'}", ""));
    assertThat(get(path).at("/problem/code").asText()).isEqualTo("late-batch");
    assertThat(get(path).at("/lastRefusal/detail").asText()).contains("no command 'fly'");
    await().atMost(LIMIT).until(() -> writer.write(at, late).get(0).place() != null);
    assertThat(get(path).has("problem")).isFalse();

    ask(
        "writer",
        "POST",
        "/v1/sync",
        "[{'frame':'hello','protocol':[1,1],'device':'newer','run':'r','now':0,'types':{'note':99}}]");
    assertThat(get("/v1/devices/newer").at("/problem/code").asText()).isEqualTo("schema");
  }

  @Test
  void aSocketAnswersBadMessagesWithTheirReason() throws Exception {
    SyncSocketClient phone = socket("writer", "");
    byte[] huge = " ".repeat(3 << 20).getBytes(UTF_8);
    assertThat(phone.say("{".getBytes(UTF_8)).next(Frame.Problem.class).code())
        .isEqualTo("bad-frame");
    assertThat(phone.say(huge).next(Frame.Problem.class).code()).isEqualTo("too-large");
    assertThat(phone.say(Compression.pack(huge)).next(Frame.Problem.class).code())
        .isEqualTo("too-large");
    assertThat(phone.say(new Frame.Got(1, null, List.of(), 0)).next(Frame.Problem.class).code())
        .isEqualTo("hello-first");
  }

  @Test
  void devicesBeyondTheLimitAreTurnedAwayAndOthersAreServed() throws Exception {
    assertThatThrownBy(
            () -> {
              for (int i = 0; i <= CONNECTIONS; i++) {
                device("writer", "many-" + i);
              }
            })
        .hasStackTraceContaining("429");
    write("served", "'n':1");
    disconnect();
    await()
        .atMost(LIMIT)
        .until(() -> get("/v1/devices?online&prefix=many-").path("devices").isEmpty());
  }

  @Test
  void aCursorEndsTheLongPollOfADeviceInTheRoom() throws Exception {
    writer.connect(at);
    writer.say(at, new Frame.Presence("note", "room", Json.text("polling")));
    SyncSocketClient other =
        device("writer", "other").say(new Frame.Presence("note", "room", Json.text("at 7")));
    assertThat(other.next(Frame.Peers.class).peers())
        .extracting(Frame.Peer::device)
        .containsExactly(writer.name);
    assertThat(writer.say(at, new Frame.Got(1, null, List.of(), 60_000)))
        .contains(
            new Frame.Peers(
                "note", "room", List.of(new Frame.Peer("other", "run", Json.text("at 7")))));
  }
}
