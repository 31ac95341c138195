package dev.converge.node.http;

import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.RuledNode.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.Batch;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Entity;
import dev.converge.client.ProblemException;
import dev.converge.client.Write;
import dev.converge.node.RuledNode;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@Tag("integration")
@Tag("any-partitions")
class BatchOverHttpTest {
  private static final String BATCH = "/v1/batch";

  @TempDir static Path folder;
  private static RuledNode node;

  @BeforeAll
  static void start() throws Exception {
    node =
        new RuledNode(
            folder,
            """
            converge.documents.invite { resolver = field-merge, on-create-create = first-wins }
            converge.access.invite {
              readers = "['user:' + doc.user]"
              grants = "has(doc.accepted) ? {doc.user: ['team:' + doc.team]} : {}"
              update = "changed == ['accepted']"
            }
            """);
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static String patch(String type, String id, String fields) {
    return "{'type':'%s','id':'%s','body':{'command':'patch','fields':{%s}}}"
        .formatted(type, id, fields);
  }

  private static String increment(String id) {
    return "{'type':'counter','id':'%s','body':{'command':'increment'}}".formatted(id);
  }

  private static String batch(String... parts) {
    return "{'commands':[" + String.join(",", parts) + "]}";
  }

  private static JsonNode problem(int status, String token, String body, String... headers)
      throws Exception {
    HttpResponse<String> response = node.send(token, "POST", BATCH, body, headers);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(status);
    return json(response);
  }

  private static long count(String id) throws Exception {
    return node.get(OPERATOR, "/v1/entities/counter/" + id).at("/state/value").asLong(-1);
  }

  @Test
  void aBatchIsAppliedOnceAndNamedInHistoriesAndTheFeed() throws Exception {
    String body = batch(patch("job", "once/j", "'team':'a'"), increment("once/c"));
    String from = node.get(OPERATOR, "/v1/feed?from=end").path("next").asText();

    JsonNode first = node.post(OPERATOR, BATCH + "?write=final", body, "Idempotency-Key", "k");
    JsonNode again = node.post(OPERATOR, BATCH + "?write=final", body, "Idempotency-Key", "k");

    assertThat(first.at("/results/0/state/fields/team").asText()).isEqualTo("a");
    assertThat(first.findValuesAsText("decision")).containsExactly("applied", "applied");
    assertThat(again).isEqualTo(first);
    assertThat(count("once%2Fc")).isEqualTo(1);
    String other = body.replace("'a'", "'b'");
    assertThat(problem(422, OPERATOR, other, "Idempotency-Key", "k").path("type").asText())
        .contains("reused");
    String name =
        node.get(OPERATOR, "/v1/entities/counter/once%2Fc/history").at("/events/0/batch").asText();
    await()
        .atMost(RuledNode.LIMIT)
        .untilAsserted(() ->
            assertThat(node.get(OPERATOR, "/v1/feed?from=" + from).findValuesAsText("batch"))
                .filteredOn(name::equals)
                .hasSize(2));
  }

  @Test
  void aBulkLoadIsCheckedLikeSingleCommandsAndCanBeRepeated() throws Exception {
    String cleo = node.member("cleo", "c", "write");
    String[] commands = new String[60];
    for (int i = 0; i < commands.length; i++) {
      String fields = i == 0 ? "'team':'other'" : "'team':'c','title':" + (i == 1 ? "7" : "'t'");
      commands[i] =
          "{'id':'bulk/%s','key':'k%s','body':{'command':'patch','fields':{%s}}}"
              .formatted(Math.min(i, 58), i, fields);
    }

    JsonNode first = node.post(cleo, "/v1/entities/job", batch(commands)).path("results");
    JsonNode again = node.post(cleo, "/v1/entities/job", batch(commands), "Prefer", "outcomes");

    assertThat(first.at("/0/status").asInt()).isEqualTo(403);
    assertThat(first.at("/1/status").asInt()).isEqualTo(422);
    assertThat(first.findValuesAsText("team")).hasSize(58).containsOnly("c");
    assertThat(again.findValuesAsText("outcome")).hasSize(58).containsOnly("duplicate");
    await()
        .atMost(RuledNode.LIMIT)
        .untilAsserted(() ->
            assertThat(node.get(cleo, "/v1/entities/job?prefix=bulk/").path("ids")).hasSize(57));
  }

  @Test
  void aPartThatFailsIsNamedAndNothingIsStored() throws Exception {
    String ann = node.member("ann", "a", "write");
    String own = patch("job", "fail/own", "'team':'a'");
    node.put(OPERATOR, "job/fail%2Fthere", "'team':'a'");

    JsonNode denied = problem(403, ann, batch(own, patch("job", "fail/other", "'team':'b'")));
    JsonNode invalid =
        problem(422, ann, batch(own, patch("job", "fail/x", "'team':'a','title':7")));
    String create =
        patch("job", "fail/there", "'team':'a'").replace("'body'", "'ifNoneMatch':'*','body'");
    JsonNode exists = json(node.send(ann, "POST", BATCH + "?write=local", batch(own, create)));
    assertThat(exists.path("status").asInt()).isEqualTo(412);
    assertThat(problem(400, ann, batch(own, create)).path("detail").asText())
        .contains("cannot be checked across nodes", "write=local");

    for (JsonNode problem : List.of(denied, invalid, exists)) {
      assertThat(problem.path("part").asInt()).isEqualTo(1);
      assertThat(problem.path("detail").asText()).startsWith("part 1 of the batch (job/fail/");
    }
    assertThat(invalid.at("/errors/0/path").asText()).contains("title");
    assertThat(node.get(OPERATOR, "/v1/entities/job?prefix=fail/").path("ids")).hasSize(1);
  }

  @Test
  void aUserCreatesADocumentWithItsTextAndGivesAnotherAway() throws Exception {
    String bea = node.member("bea", "b", "write");
    node.put(bea, "job/user%2Fgift", "'team':'b'");
    String text = "{'type':'text','id':'user/j','body':{'command':'splice','index':0,'text':'hi'}}";

    JsonNode results =
        node.post(
                bea,
                BATCH,
                batch(
                    patch("job", "user/j", "'team':'b'"),
                    text,
                    patch("job", "user/gift", "'team':'c'")))
            .path("results");

    assertThat(results.at("/1/state/text").asText()).isEqualTo("hi");
    assertThat(results.at("/2/stateOmitted").asBoolean()).isTrue();
    assertThat(results.get(2).has("state")).isFalse();
  }

  @Test
  void aPartThatLosesToARevocationGrantsNothingToTheOthers() throws Exception {
    String invite = "invite/revoked%2Fi";
    String context =
        node.put(OPERATOR, invite, "'user':'eve','team':'secret'")
            .headers()
            .firstValue("Converge-Context")
            .orElseThrow();
    node.post(OPERATOR, "/v1/entities/" + invite, "{'command':'delete'}");
    String body =
        batch(
            patch("invite", "revoked/i", "'accepted':true"),
            patch("job", "revoked/j", "'team':'secret'"));

    HttpResponse<String> response =
        node.send(
            node.writer("eve"), "POST", BATCH + "?seen=context", body, "Converge-Context", context);

    assertThat(response.statusCode()).as(response.body()).isEqualTo(403);
    assertThat(node.get(OPERATOR, "/v1/entities/job?prefix=revoked/").path("ids")).isEmpty();
  }

  @Test
  void aClaimCanBeReleasedInABatchButNotTaken() throws Exception {
    String claim = "{'type':'claim','id':'room/9','body':{'command':'%s','owner':'bob'}}";
    JsonNode refused =
        problem(422, OPERATOR, batch(increment("room/paid"), claim.formatted("take")));
    assertThat(refused.path("part").asInt()).isEqualTo(1);
    assertThat(refused.path("detail").asText()).contains("take it first, and then run the batch");
    assertThat(count("room%2Fpaid")).isZero();

    String release = batch(increment("room/paid"), claim.formatted("release"));
    assertThat(node.send(OPERATOR, "POST", BATCH, release).statusCode()).isEqualTo(200);
    assertThat(count("room%2Fpaid")).isOne();
  }

  @Test
  void anErasureSaysThatItsIdWasNeverUsed() throws Exception {
    node.send(OPERATOR, "POST", BATCH, batch(increment("gone/12")));
    for (String id : List.of("1", "12")) {
      String path = "/v1/entities/counter/gone%2F" + id + "/erase";
      JsonNode erased = json(node.send(OPERATOR, "POST", path, "{'reason':'asked for'}"));
      assertThat(erased.has("erased")).isTrue();
      assertThat(erased.path("unused").asBoolean()).as(id).isEqualTo(id.equals("1"));
    }
  }

  @Test
  void badBatchesAreRejectedWithTheRemedy() throws Exception {
    String many =
        IntStream.range(0, 101)
            .mapToObj(i -> increment("bad/" + i))
            .collect(Collectors.joining(","));
    assertThat(problem(400, OPERATOR, batch()).toString()).contains("1 to 100");
    assertThat(problem(400, OPERATOR, batch(many)).toString()).contains("at most 100");
    assertThat(problem(400, OPERATOR, batch(increment("bad/0"), increment("bad/0"))).toString())
        .contains("combine them");
    for (String part :
        List.of("7", "{}", "{'type':'counter','id':'bad/1','body':{'command':'x'}}")) {
      assertThat(problem(400, OPERATOR, batch(increment("bad/0"), part)).path("part").asInt())
          .isEqualTo(1);
    }
    assertThat(
            problem(400, OPERATOR, batch("{'key':1," + increment("bad/0").substring(1))).toString())
        .contains("known fields: [body, id, ifMatch, ifNoneMatch, type]");
    problem(404, OPERATOR, batch(increment("bad/0"), patch("nothing", "bad/1", "")));
    if (Integer.getInteger("converge.partitions.count", 1) > 1) {
      assertThat(problem(400, OPERATOR, batch(increment("bad/0"), increment("worse/0"))).toString())
          .contains("partition keys 'bad' and 'worse'", "key-segments");
    }
    assertThat(count("bad%2F0")).isZero();
  }

  @Test
  void aBatchThatMissesItsLevelIsCommitted() throws Exception {
    String body = batch(increment("late/a"), increment("late/b"));
    String path = BATCH + "?write=2&timeout=2s";
    HttpResponse<String> late = node.send(OPERATOR, "POST", path + "&late=accept", body);
    assertThat(late.statusCode()).as(late.body()).isEqualTo(202);
    assertThat(json(late).path("results")).hasSize(2);
    assertThat(json(node.send(OPERATOR, "POST", path, body)).path("stands").asBoolean()).isTrue();
    assertThat(List.of(count("late%2Fa"), count("late%2Fb"))).containsOnly(2L);
  }

  @Test
  void theJavaClientRunsABatch() {
    try (ConvergeClient client =
        ConvergeClient.builder().nodes(List.of(URI.create(node.url()))).token(OPERATOR).build()) {
      Batch transfer =
          new Batch()
              .add("counter", "java/a", Command.of("decrement").with("by", 10))
              .add("counter", "java/b", Command.of("increment").with("by", 10));
      List<Entity> results = client.run(transfer, Write.MAJORITY).toCompletableFuture().join();
      assertThat(results)
          .extracting(it -> it.state().path("value").asInt())
          .containsExactly(-10, 10);

      transfer.add("job", "java/j", Command.of("patch").with("fields", Map.of("title", 7)));
      Throwable error = catchThrowable(client.run(transfer).toCompletableFuture()::join);
      assertThat(((ProblemException) error.getCause()).part()).hasValue(2);
    }
  }
}
