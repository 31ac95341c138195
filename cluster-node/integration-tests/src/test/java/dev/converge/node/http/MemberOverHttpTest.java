package dev.converge.node.http;

import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.RuledNode.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.RuledNode;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a user under access rules can do over HTTP, and what ends when a right is lost. */
@Tag("integration")
@Tag("any-partitions")
class MemberOverHttpTest {
  private static final String JOBS = "/v1/entities/job";

  @TempDir static Path folder;
  private static RuledNode node;

  @BeforeAll
  static void start() throws Exception {
    node = new RuledNode(folder);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static void remove(String user) throws Exception {
    node.post(OPERATOR, "/v1/entities/member/" + user, "{'command':'delete'}");
  }

  private static List<String> pages(String token, String query) throws Exception {
    List<String> ids = new ArrayList<>();
    String after = "";
    while (true) {
      JsonNode page = node.get(token, JOBS + "?limit=2&" + query + after);
      assertThat(page.path("ids").size()).isLessThanOrEqualTo(2);
      page.path("ids").forEach(id -> ids.add(id.asText()));
      if (page.path("next").isNull()) {
        return ids;
      }
      after = "&after=" + page.path("next").asText();
    }
  }

  private static long count(String token, String query) throws Exception {
    return node.get(token, JOBS + "?count=true&" + query).path("count").asLong(-1);
  }

  @Test
  void listsAndQueriesPageThroughExactlyWhatTheUserMayRead() throws Exception {
    String ann = node.member("ann", "lists", "read");
    for (int i = 0; i < 10; i++) {
      String team = i % 2 == 0 ? "lists" : "others";
      node.put(OPERATOR, "job/list-" + i, "'team':'%s','rank':%s".formatted(team, 9 - i));
    }
    node.put(OPERATOR, "job/list-4", "'team':'others'");
    node.put(OPERATOR, "job/list-5", "'team':'lists'");

    List<String> own = List.of("list-0", "list-2", "list-5", "list-6", "list-8");
    assertThat(count(ann, "index=by-rank")).isEqualTo(5);
    assertThat(count(ann, "index=by-rank&from=4")).isEqualTo(3);
    assertThat(count(ann, "prefix=list")).isEqualTo(5);
    assertThat(count(OPERATOR, "prefix=list")).isEqualTo(10);
    assertThat(pages(ann, "states=false")).isEqualTo(own);
    assertThat(pages(ann, "states=true")).isEqualTo(own);
    assertThat(pages(ann, "index=by-rank&order=desc&states=true")).isEqualTo(own);
    assertThat(pages(ann, "index=by-rank&to=4")).containsExactly("list-8", "list-6", "list-5");
    assertThat(pages(ann, "index=by-rank&prefix=list-2")).containsExactly("list-2");

    remove("ann");
    assertThat(pages(ann, "states=true")).isEmpty();
    assertThat(count(ann, "index=by-rank")).isZero();
  }

  @Test
  void searchesAndSumsAreTheSameWhateverAUserMayNotRead() throws Exception {
    String max = node.member("max", "sums", "read");
    for (int i = 0; i < 4; i++) {
      String title = "rare " + "word ".repeat(i);
      node.put(
          OPERATOR,
          "job/sum-" + i,
          "'team':'sums','title':'%s','rank':[%s.5,1,1]".formatted(title, i));
    }
    node.post(OPERATOR, JOBS + "/sum-3", "{'command':'delete'}");
    List<String> queries =
        List.of(
            JOBS + "?index=words&search=rare&count=true",
            JOBS + "?index=words&search=rare&limit=1&states=true",
            JOBS + "?index=words&search=hid&match=prefix&limit=1",
            JOBS + "?count=true&states=true",
            "/v1/aggregates/job?index=by-rank&numbers=text",
            "/v1/aggregates/job?index=by-rank&group=1&limit=2&from=1");
    List<JsonNode> before = new ArrayList<>();
    for (String query : queries) {
      before.add(node.get(max, query));
      assertThat(node.get(OPERATOR, query + "&prefix=sum-"))
          .as(query)
          .isEqualTo(before.get(before.size() - 1));
    }
    assertThat(before.get(3).path("count").asInt()).isEqualTo(3);
    assertThat(before.get(4).at("/groups/0/sum").textValue()).isEqualTo("10.5");

    for (int i = 0; i < 4; i++) {
      node.put(OPERATOR, "job/sum-hidden-" + i, "'team':'others','title':'rare hidden','rank':1.2");
    }
    for (int i = 0; i < queries.size(); i++) {
      assertThat(node.get(max, queries.get(i))).as(queries.get(i)).isEqualTo(before.get(i));
    }
    assertThat(pages(max, "index=words&search=rare")).containsExactly("sum-0", "sum-1", "sum-2");

    node.put(OPERATOR, "job/sum-0", "'team':'others'");
    assertThat(count(max, "index=words&search=rare")).isEqualTo(2);
    assertThat(node.get(max, queries.get(4)).at("/groups/0/sum").textValue()).isEqualTo("8");
  }

  @Test
  void aWriteThatGivesAnEntityAwayAndItsRetrySucceedWithoutTheState() throws Exception {
    String bea = node.member("bea", "giving", "write");
    JsonNode created = json(node.put(bea, "job/gift", "'team':'giving'"));
    assertThat(created.at("/state/fields/team").asText()).isEqualTo("giving");

    JsonNode given = json(node.put(bea, "job/gift", "'team':'others'", "Idempotency-Key", "g"));
    assertThat(given.path("stateOmitted").asBoolean()).isTrue();
    assertThat(given.has("state")).isFalse();
    assertThat(given.path("version").size()).isZero();
    new Described(node.get(bea, "/v1/openapi.json"))
        .check("POST", "/v1/entities/job/{id}", 200, given);

    node.put(OPERATOR, "job/gift", "'title':'later'");
    assertThat(json(node.put(bea, "job/gift", "'team':'others'", "Idempotency-Key", "g")))
        .isEqualTo(given);
    String batch =
        "{'commands':[{'id':'gift','key':'g','body':{'command':'patch','fields':{'team':'others'}}},"
            + "{'id':'gift','body':{'command':'delete'}},"
            + "{'id':'kept','body':{'command':'patch','fields':{'team':'giving'}}}]}";
    JsonNode results = node.post(bea, JOBS, batch).path("results");
    assertThat(results.at("/0/stateOmitted").asBoolean()).isTrue();
    assertThat(results.at("/1/status").asInt()).isEqualTo(403);
    assertThat(results.at("/2/state/fields/team").asText()).isEqualTo("giving");
    assertThat(results.toString()).doesNotContain("later");
  }

  @Test
  void aUserCannotRestoreAState() throws Exception {
    String batch = "{'commands':[{'id':'restored','state':{'fields':{'team':'restoring'}}}]}";
    JsonNode result =
        node.post(node.member("rea", "restoring", "write"), JOBS, batch).at("/results/0");
    assertThat(result.path("status").asInt()).isEqualTo(403);
    assertThat(result.path("detail").asText()).contains("cannot restore states");
  }

  @Test
  void aReaderGetsTheRealReasonOfARejection() throws Exception {
    String cem = node.member("cem", "reasons", "write");
    node.put(cem, "job/reasons", "'team':'reasons'", "Idempotency-Key", "r");
    assertThat(node.patch(cem, "job/reasons", "'rank':1", "If-None-Match", "*").statusCode())
        .isEqualTo(412);
    assertThat(node.patch(cem, "job/reasons", "'rank':1", "Idempotency-Key", "r").body())
        .contains("/problems/key-reused");
    HttpResponse<String> denied = node.patch(cem, "member/cem", "'team':'others'");
    assertThat(denied.statusCode()).isEqualTo(403);
    assertThat(denied.body()).doesNotContain("does not exist");
  }

  @Test
  void anInvalidDocumentIsRejectedWithItsPathsForEveryCaller() throws Exception {
    for (String token : List.of(node.member("dan", "schema", "write"), OPERATOR)) {
      HttpResponse<String> response = node.patch(token, "job/invalid", "'team':'schema','title':7");
      JsonNode problem = json(response);
      assertThat(response.statusCode()).isEqualTo(422);
      assertThat(problem.path("type").asText()).isEqualTo("/problems/invalid");
      assertThat(problem.path("rule").asText()).isEqualTo("invalid");
      assertThat(problem.at("/errors/0/path").asText()).isEqualTo("/title");
      assertThat(problem.at("/errors/0/message").asText()).contains("string");
    }
    assertThat(count(OPERATOR, "prefix=invalid")).isZero();
  }

  @Test
  void aUserCanHaveALargeSessionMergedWithoutAccessToCounters() throws Exception {
    String eli = node.member("eli", "sessions", "write");
    HttpResponse<String> written = node.put(eli, "job/session", "'team':'sessions'");
    String token = written.headers().firstValue("Converge-Context").orElseThrow();
    String full = String.join(",", Collections.nCopies(256, token));
    String path = "/v1/entities/counter/-?consistency=local";
    HttpResponse<String> merged = node.send(eli, "GET", path, "", "Converge-Context", full);
    assertThat(merged.statusCode()).isEqualTo(204);
    assertThat(merged.headers().firstValue("Converge-Session")).contains(token);
    assertThat(node.send(eli, "GET", path, "").statusCode()).isEqualTo(403);
  }

  @Test
  void aHistoryNeedsItsOwnRule() throws Exception {
    String reader = node.member("fay", "past", "read");
    String historian = node.member("historian", "past", "read");
    node.put(OPERATOR, "job/past", "'team':'past'");
    assertThat(node.send(reader, "GET", JOBS + "/past/history", "").statusCode()).isEqualTo(403);
    assertThat(node.get(historian, JOBS + "/past/history").path("total").asInt()).isEqualTo(1);
    remove("historian");
    assertThat(node.send(historian, "GET", JOBS + "/past/history", "").statusCode()).isEqualTo(404);
  }

  @Test
  void pastStatesNeedTheRuleOfTheHistory() throws Exception {
    String reader = node.member("gwen", "earlier", "read");
    String historian = node.member("historian", "earlier", "read");
    node.put(OPERATOR, "job/earlier", "'team':'earlier','title':'draft'");
    node.put(OPERATOR, "job/earlier", "'team':'earlier','title':'done'");
    JsonNode first = node.get(OPERATOR, JOBS + "/earlier/history").at("/events/0/dot");
    List<String> paths =
        List.of(
            JOBS + "/earlier/history?states=true",
            JOBS + "/earlier/past?at=2100-01-01T00:00:00Z",
            JOBS + "/earlier/past?after=" + first.path("replica").asText() + ":1");

    for (String path : paths) {
      assertThat(node.send(reader, "GET", path, "").statusCode()).as(path).isEqualTo(403);
      assertThat(node.get(historian, path).findValue("state").at("/fields/title").asText())
          .isEqualTo(path.contains("at=") ? "done" : "draft");
    }
    remove("historian");
    for (String path : paths) {
      assertThat(node.send(historian, "GET", path, "").statusCode()).as(path).isEqualTo(404);
    }
  }

  @Test
  void aMemberListsAndResolvesTheConflictsOfTheTeam() throws Exception {
    String gus = node.member("gus", "disputes", "write");
    String conflict = node.conflict("dispute", "disputes");
    assertThat(node.get(gus, "/v1/conflicts").findValuesAsText("entity"))
        .containsExactly("dispute");
    JsonNode resolved = node.post(gus, "/v1/conflicts/" + conflict, "{'choose':'as-it-is'}");
    assertThat(resolved.at("/state/fields/team").asText()).isEqualTo("disputes");
    assertThat(node.get(gus, "/v1/entities/report/dispute/conflicts").path("conflicts").size())
        .isZero();
  }

  @Test
  void streamsEndWhenTheUserLeavesTheTeamAlthoughTheEntityIsUnchanged() throws Exception {
    String hal = node.member("hal", "leaving", "read");
    node.put(OPERATOR, "job/left", "'team':'leaving','title':'visible'");
    try (StreamMessages events = node.events(hal, JOBS + "/left/changes");
        StreamMessages socket = node.socket(hal, "/v1/stream")) {
      socket.send("{'subscribe':'s','type':'job','id':'left'}");
      // Becoming final is the last change, which could otherwise end the streams.
      events.until("\"final\":true");
      socket.until("\"final\":true");
      remove("hal");
      assertThat(events.until(StreamMessages.END)).contains("event: problem", "not-found");
      assertThat(socket.until("problem")).contains("not-found");
    }
  }

  @Test
  void streamsEndWithoutTheStateThatMovesAnEntityAway() throws Exception {
    String ida = node.member("ida", "moving", "read");
    node.put(OPERATOR, "job/moved", "'team':'moving','title':'visible'");
    try (StreamMessages job = node.events(ida, JOBS + "/moved/changes");
        StreamMessages text = node.events(ida, "/v1/entities/text/moved/changes");
        StreamMessages socket = node.socket(ida, "/v1/stream")) {
      socket.send("{'subscribe':'s','type':'job','id':'moved'}").until("visible");
      job.until("visible");
      text.until("data:");
      node.put(OPERATOR, "job/moved", "'team':'others','title':'hidden'");
      assertThat(job.until(StreamMessages.END)).contains("not-found").doesNotContain("hidden");
      assertThat(socket.until("problem")).contains("not-found").doesNotContain("hidden");
      assertThat(text.until(StreamMessages.END)).contains("not-found");
    }
  }

  @Test
  void theNodeDescribesItsSchemasItsRulesAndTheGroupsOfAUser() throws Exception {
    String jon = node.member("jon", "described", "read");
    assertThat(node.get(jon, "/v1/session").path("groups").toString())
        .isEqualTo("[\"team:described\",\"user:jon\"]");
    JsonNode schema = node.get(jon, "/v1/types/job").path("schema");
    assertThat(schema.at("/properties/title/type").asText()).isEqualTo("string");
    assertThat(node.get(jon, "/v1/types/report").has("schema")).isFalse();
    JsonNode api = node.get(jon, "/v1/openapi.json");
    assertThat(api.at("/components/schemas/JobState/x-fields-schema")).isEqualTo(schema);
    assertThat(node.get(OPERATOR, "/v1/status").path("accessRules").asText())
        .matches("[0-9a-f]{16}");
  }

  @Test
  void anOperatorFindsAndRevokesTheDeviceOfAUser() throws Exception {
    String hello =
        "[{'frame':'hello','protocol':[1,1],'device':'%s','run':'r1','now':0,'can':['groups']}]";
    String kim = node.member("kim", "phones", "write");
    node.post(kim, "/v1/sync", hello.formatted("lost-phone"));
    node.post(node.member("lea", "phones", "write"), "/v1/sync", hello.formatted("other-phone"));

    JsonNode devices = node.get(OPERATOR, "/v1/devices?user=kim").path("devices");
    assertThat(devices.findValuesAsText("device")).containsExactly("lost-phone");
    assertThat(devices.at("/0/user").asText()).isEqualTo("kim");

    assertThat(node.send(OPERATOR, "DELETE", "/v1/devices/lost-phone", "").statusCode())
        .isEqualTo(204);
    await()
        .atMost(RuledNode.LIMIT)
        .untilAsserted(() ->
            assertThat(node.send(kim, "POST", "/v1/sync", hello.formatted("lost-phone")).body())
                .contains("revoked")
                .doesNotContain("welcome"));
  }
}
