package dev.converge.node.access;

import static dev.converge.node.RuledNode.OPERATOR;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RuledNode;
import dev.converge.node.http.StreamMessages;
import dev.converge.node.json.Json;
import java.io.InputStream;
import java.net.URLEncoder;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Every route of {@code openapi.json} and every HTTP transport, used by a member of another team.
 * The responses must be the same before and after the foreign entities exist. A new route fails
 * this test until it is classified here.
 */
@Tag("integration")
@Tag("any-partitions")
class StrangerOverHttpTest {
  private static final String ENTITY = "/v1/entities/{type}/{id}";
  private static final String FILE = ENTITY + "/files/{sha256}";

  /** A live, an erased and a deleted entity. */
  private static final List<String> FOREIGN = List.of("secret-1", "secret-2", "secret-3");

  private static final String FOREIGN_FIELDS = "'team':'b','title':'secret title','rank':1";
  private static final String CREATE = "{'command':'patch','fields':{" + FOREIGN_FIELDS + "}}";
  private static final String SPLICE =
      "{'command':'splice','index':0,'text':'secret text','author':'bob'}";

  /** Routes without a role, which serve no data. */
  private static final Set<String> PUBLIC =
      routes(
          """
          GET /, GET /console.js, GET /console.css, GET /console/{file}, GET /manual/{file},
          GET /client/{file}, GET /notes, GET /notes/{file}, GET /health/live, GET /health/ready,
          GET /manual, POST /v1/session, DELETE /v1/session, POST /v1/replicas/introduce
          """);

  /** Only a node with public links has these; see {@link SharingTest}. */
  private static final Set<String> LINKS =
      routes(
          """
          GET /v1/public/{type}/{id}, GET /v1/public/{type}/{id}/children,
          GET /v1/public/{type}/{id}/files/{sha256}
          """);

  private static final Set<String> CLOSED =
      routes(
          """
          GET /v1/data, POST /v1/data, DELETE /v1/data, GET /v1/data/{key}, POST /v1/data/{key},
          DELETE /v1/data/{key}, GET /v1/data/{key}/changes, POST /v1/entities/{type}/{id}/repair,
          POST /v1/entities/{type}/{id}/erase, GET /v1/entities/{type}/{id}/export, GET /v1/hooks,
          POST /v1/hooks/retry, POST /v1/hooks/{type}/{id}/retry, POST /v1/hooks/{type}/{id}/skip,
          POST /v1/shares/reclaim,
          GET /v1/schedules, GET /v1/feed, GET /v1/devices, POST /v1/devices, GET /v1/devices/{device},
          DELETE /v1/devices/{device}, GET /v1/recording, GET /v1/telemetry/{device},
          GET /v1/cluster, GET /v1/status, POST /v1/drain, GET /metrics, GET /v1/replicas,
          POST /v1/replicas/retire, POST /v1/replicas/restore, GET /v1/backup, GET /v1/faults,
          DELETE /v1/faults, POST /v1/faults/partition, DELETE /v1/faults/partition,
          POST /v1/faults/delay,
          POST /v1/faults/remove, DELETE /v1/faults/partition/{peer}, GET /v1/nodes/{node}/status,
          GET /v1/nodes/{node}/data, POST /v1/nodes/{node}/data/{key},
          GET /v1/nodes/{node}/entities/{type}/{id}, POST /v1/nodes/{node}/entities/{type}/{id},
          GET /v1/nodes/{node}/entities/{type}/{id}/history, POST /v1/nodes/{node}/faults/partition,
          DELETE /v1/nodes/{node}/faults/partition/{peer}, GET /v1/region,
          GET /v1/entities/{type}/{id}/readers
          """);

  /** Routes that have a test of their own below. */
  private static final Set<String> TRANSPORTS =
      routes("GET /v1/stream, GET /v1/sync, POST /v1/sync");

  private static final String HELLO =
      "[{'frame':'hello','protocol':[1,1],'device':'%s','run':'r1','now':0,'can':['groups'],"
          + "'want':[{'type':'job','prefix':''},{'type':'text','prefix':''}]}]";

  @TempDir static Path folder;
  private static RuledNode node;

  /** Has the highest role, so that only the rules can refuse a request. */
  private static String stranger;

  private static Map<Probe, String> before;
  private static Map<Probe, String> after;

  /** A request to a route that is open to users, with its expected status. */
  private record Probe(String route, int status, String path, String body, List<String> headers) {}

  private static Set<String> routes(String list) {
    return Set.of(list.strip().split(",\\s+"));
  }

  @BeforeAll
  static void start() throws Exception {
    node = new RuledNode(folder);
    stranger = node.member("eve", "a", "operate");
    node.put(stranger, "job/mine", "'team':'a','title':'my title','rank':2");
    String ownConflict = node.conflict("mine", "a");
    String plain = new String(Base64.getUrlDecoder().decode(ownConflict), UTF_8);
    byte[] invented = plain.replace("/mine", "/secret-1").getBytes(UTF_8);
    before = walk(Base64.getUrlEncoder().withoutPadding().encodeToString(invented));

    String bob = node.member("bob", "b", "write");
    for (String id : FOREIGN) {
      node.put(bob, "job/" + id, FOREIGN_FIELDS, "Idempotency-Key", "k1");
      node.post(bob, "/v1/entities/text/" + id, SPLICE);
    }
    node.post(OPERATOR, "/v1/entities/job/secret-2/erase", "{'reason':'secret reason'}");
    node.post(bob, "/v1/entities/job/secret-3", "{'command':'delete'}");
    after = walk(node.conflict("secret-1", "b"));
    assertThat(node.get(bob, "/v1/entities/job/secret-1").toString()).contains("secret title");
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static List<Probe> probes() {
    List<Probe> all = new ArrayList<>();
    for (String path : List.of("/v1/session", "/v1/openapi.json", "/v1/types")) {
      all.add(probe("GET " + path, 200, path, ""));
    }
    all.add(probe("GET /v1/types/{type}", 200, "/v1/types/job", ""));
    for (String list :
        List.of(
            "job?index=by-rank&count=true", // first, because it waits for the index
            "job?index=by-rank&limit=1",
            "job?index=words&search=secret&count=true",
            "job?index=words&search=secret+title&match=phrase&states=true",
            "job?index=words&search=se&match=prefix&limit=1",
            "job?index=words&search=a&limit=1",
            "job?count=true&states=true",
            "job?index=by-rank&equal=1&states=true",
            "job?index=by-rank&order=desc&states=true&limit=1",
            "job",
            "job?limit=1",
            "job?count=true",
            "job?prefix=secret",
            "job?after=mine&states=true&limit=1",
            "text?states=true",
            "member?states=true",
            "cart")) {
      all.add(probe("GET /v1/entities/{type}", 200, "/v1/entities/" + list, ""));
    }
    for (String group : List.of("group=0", "group=1&limit=1", "group=1&from=0")) {
      all.add(
          probe("GET /v1/aggregates/{type}", 200, "/v1/aggregates/job?index=by-rank&" + group, ""));
    }
    all.add(probe("GET /v1/types/{type}/indexes", 200, "/v1/types/job/indexes", ""));
    all.add(probe("GET /v1/conflicts", 200, "/v1/conflicts", ""));
    all.add(probe("GET /v1/conflicts", 200, "/v1/conflicts?after=report/mine&limit=1", ""));
    String decide = "POST /v1/conflicts/{id}";
    for (String choice : List.of("{'choose':'as-it-is'}", "{'choose':'nobody:1'}")) {
      all.add(probe(decide, 403, "/v1/conflicts/CONFLICT", choice));
      all.add(probe(decide, 403, "/v1/conflicts/CONFLICT", choice, "Idempotency-Key", "k2"));
    }
    for (String id : FOREIGN) {
      addReads(all, id);
      addWrites(all, id);
    }
    return all;
  }

  private static void addReads(List<Probe> all, String id) {
    for (String type : List.of("job", "text", "report")) {
      String path = "/v1/entities/" + type + "/" + id;
      for (String part : List.of("", "/history", "/changes", "/conflicts")) {
        all.add(probe("GET " + ENTITY + part, 404, path + part, ""));
      }
      all.add(probe("GET " + ENTITY + "/history", 404, path + "/history?states=true", ""));
      for (String when : List.of("at=2100-01-01T00:00:00Z", "after=node-1:1", "after=none:9")) {
        all.add(probe("GET " + ENTITY + "/past", 404, path + "/past?" + when, ""));
      }
      all.add(probe("GET " + ENTITY, 404, path + "?read=majority", ""));
      all.add(probe("GET " + ENTITY, 404, path, "", "If-None-Match", "*"));
      all.add(probe("GET " + ENTITY, 404, path, "", "If-Match", "\"tag\""));
    }
    for (String method : List.of("GET", "PATCH", "PUT")) {
      String path = "/v1/entities/job/" + id + "/files/" + "0".repeat(64);
      all.add(probe(method + " " + FILE, 404, path, ""));
    }
  }

  private static void addWrites(List<Probe> all, String id) {
    String route = "POST " + ENTITY;
    String path = "/v1/entities/job/" + id;
    for (String command :
        List.of(
            CREATE,
            "{'command':'patch','fields':{'team':'b'}}",
            "{'command':'patch','fields':{'title':'secret title'}}",
            "{'command':'patch','fields':{'team':'b','title':7}}",
            "{'command':'delete'}")) {
      all.add(probe(route, 403, path, command));
      all.add(probe(route, 403, path, command, "Idempotency-Key", "k1"));
      all.add(probe(route, 403, path, command, "If-Match", "*"));
      all.add(probe(route, 403, path, command, "If-None-Match", "*"));
      String batch = "{'commands':[{'id':'" + id + "','key':'k1','body':" + command + "}]}";
      all.add(probe("POST /v1/entities/{type}", 200, "/v1/entities/job", batch));
      String whole = "{'commands':[{'type':'job','id':'" + id + "','body':" + command + "}]}";
      all.add(probe("POST /v1/batch", 403, "/v1/batch", whole, "Idempotency-Key", "k1"));
    }
    all.add(probe(route, 403, "/v1/entities/text/" + id, SPLICE));
  }

  private static Probe probe(
      String route, int status, String path, String body, String... headers) {
    return new Probe(route, status, path, body, List.of(headers));
  }

  /** Returns the status, the session token and the body of each response. */
  private static Map<Probe, String> walk(String conflict) throws Exception {
    Map<Probe, String> responses = new LinkedHashMap<>();
    for (Probe probe : probes()) {
      HttpResponse<String> response =
          node.send(
              stranger,
              probe.route().split(" ")[0],
              probe.path().replace("CONFLICT", conflict),
              probe.body(),
              probe.headers().toArray(String[]::new));
      List<String> context = response.headers().allValues("Converge-Context");
      responses.put(probe, response.statusCode() + " " + context + " " + response.body());
    }
    return responses;
  }

  private static Set<String> described(JsonNode document, String... accessRules) {
    Set<String> routes = new TreeSet<>();
    for (Map.Entry<String, JsonNode> path : document.path("paths").properties()) {
      for (Map.Entry<String, JsonNode> method : path.getValue().properties()) {
        if (method.getValue().has("operationId")
            && List.of(accessRules).contains(method.getValue().path("x-access").asText())) {
          routes.add(method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey());
        }
      }
    }
    return routes;
  }

  @Test
  void everyRouteIsClassified() throws Exception {
    List<String> classified = new ArrayList<>(PUBLIC);
    classified.addAll(LINKS);
    classified.addAll(CLOSED);
    classified.addAll(TRANSPORTS);
    probes().stream().map(Probe::route).distinct().forEach(classified::add);
    try (InputStream file = ConvergeNode.class.getResourceAsStream("http/openapi.json")) {
      JsonNode document = Json.read(Objects.requireNonNull(file).readAllBytes());
      assertThat(described(document, ""))
          .as("a new route belongs into CLOSED, or into UserRoutes and the probes")
          .containsExactlyInAnyOrderElementsOf(classified);
    }
    assertThat(described(node.get(OPERATOR, "/v1/openapi.json"), "open", "node"))
        .containsExactlyInAnyOrderElementsOf(PUBLIC);
  }

  @Test
  void withoutTheSettingsThereAreNoPublicLinksAndNoEmailGroups() throws Exception {
    assertThat(node.send(OPERATOR, "GET", "/v1/public/job/mine", "").body())
        .contains("no route matches");
    String token = node.signed("zoe", Map.of("email", "zoe@example.com", "email_verified", true));
    assertThat(node.get(token, "/v1/session").get("groups")).hasToString("[\"user:zoe\"]");
  }

  @Test
  void closedRoutesRefuseAUserOfAnyRole() throws Exception {
    for (String route : CLOSED) {
      String[] parts = route.split(" ");
      String path =
          parts[1]
              .replace("{type}", "job")
              .replace("{node}", "ruled")
              .replaceAll("[{]\\w+[}]", "mine");
      // The unknown parameter stops a request that was let in by mistake.
      HttpResponse<String> response = node.send(stranger, parts[0], path + "?no-such=1", "");
      assertThat(response.statusCode()).as(route).isEqualTo(403);
      assertThat(response.body()).as(route).contains("is subject to access rules");
    }
  }

  @Test
  void noResponseChangesWhenForeignEntitiesAppear() {
    assertThat(after).hasSameSizeAs(probes());
    after.forEach((probe, response) -> {
      assertThat(response).as("%s", probe).startsWith(probe.status() + " ");
      assertThat(response).as("%s", probe).isEqualTo(before.get(probe));
    });
    assertThat(String.join("\n", after.values()))
        .contains("my title", "first of mine", "{\"count\":1,")
        .doesNotContain("secret title", "secret text", "secret reason", "first of secret");
  }

  @Test
  void theWebSocketTreatsForeignEntitiesAsMissingAndRefusesTheStore() throws Exception {
    String subscribe = "{'subscribe':'s','type':'%s','id':'%s'}";
    try (StreamMessages socket = node.socket(stranger, "/v1/stream")) {
      for (String type : List.of("job", "text", "report")) {
        String missing = socket.send(subscribe.formatted(type, "unused")).until("problem");
        assertThat(missing).contains("/problems/not-found");
        for (String id : FOREIGN) {
          assertThat(socket.send(subscribe.formatted(type, id)).until("problem"))
              .isEqualTo(missing.replace("unused", id));
        }
      }
      for (String store : List.of("'key':'k'", "'prefix':''")) {
        assertThat(socket.send("{'subscribe':'s'," + store + "}").until("problem"))
            .contains("/problems/forbidden");
      }
      assertThat(socket.send(subscribe.formatted("job", "mine")).until("my title"))
          .doesNotContain("secret");
    }
  }

  @Test
  void syncByPostSendsNothingForeign() throws Exception {
    JsonNode welcome = node.post(stranger, "/v1/sync", HELLO.formatted("by-post"));
    String session = welcome.findValuesAsText("sync").get(0);
    StringBuilder all = new StringBuilder();
    String from = "";
    JsonNode changes;
    do {
      String got = "[{'frame':'got','ask':1" + from + "}]";
      JsonNode frames = node.post(stranger, "/v1/sync", got, "X-Session-Id", session);
      all.append(frames);
      changes = frames.get(frames.size() - 1);
      from = ",'from':'" + changes.path("from").asText() + "'";
    } while (changes.path("more").asBoolean());
    assertThat(all.toString()).contains("my title").doesNotContain("secret");
  }

  @Test
  void syncByWebSocketSendsNothingForeign() throws Exception {
    try (StreamMessages socket = node.socket(stranger, "/v1/sync", Capabilities.SUBPROTOCOL)) {
      socket.send(HELLO.formatted("by-socket")).until("welcome");
      StringBuilder all = new StringBuilder();
      String from = "";
      JsonNode changes;
      do {
        String[] messages =
            socket.send("[{'frame':'got','ask':1" + from + "}]").until("changes").split("\n");
        all.append(String.join("", messages));
        JsonNode frames = Json.read(messages[messages.length - 1].getBytes(UTF_8));
        changes = frames.get(frames.size() - 1);
        from = ",'from':'" + changes.path("from").asText() + "'";
      } while (changes.path("more").asBoolean());
      assertThat(all.toString()).contains("my title").doesNotContain("secret");
    }
  }

  @Test
  void syncByEventsSendsNothingForeign() throws Exception {
    JsonNode welcome = node.post(stranger, "/v1/sync", HELLO.formatted("by-events"));
    String session = URLEncoder.encode(welcome.findValuesAsText("sync").get(0), UTF_8);
    try (StreamMessages ofSession = node.events(stranger, "/v1/sync?session=" + session);
        StreamMessages sessionless = node.events(stranger, "/v1/sync?type=job")) {
      assertThat(ofSession.until("my title") + sessionless.until("my title"))
          .doesNotContain("secret");
      node.put(OPERATOR, "job/secret-1", "'note':'secret note'");
      node.put(OPERATOR, "job/mine", "'note':'my note'");
      assertThat(ofSession.until("my note") + sessionless.until("my note"))
          .doesNotContain("secret");
    }
  }
}
