package dev.converge.node.http;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.RuledNode.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.ClaimClient;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.FinalResult;
import dev.converge.node.RuledNode;
import dev.converge.node.testing.LockedDatabases;
import dev.converge.node.testing.Manual;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/** The level {@code final} on every route that takes it, and claims under the manual's rules. */
@Tag("integration")
@Tag("any-partitions")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class FinalWritesOverHttpTest {
  private static final String FINAL = "?write=final&timeout=50s";
  private static final String MEMBERS = "converge.access.member.create = \"doc.user == user.id\"\n";

  private Path folder;
  private RuledNode node;
  private String ada;
  private String bob;

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    this.folder = folder;
    node = new RuledNode(folder, Manual.blocks("linearizable", "hocon").get(0) + MEMBERS);
    ada = node.member("ada", "all", "write");
    bob = node.member("bob", "all", "write");
  }

  @AfterAll
  void stop() {
    node.close();
  }

  private HttpResponse<String> claim(
      String token, String id, String command, String owner, String... headers) throws Exception {
    String body = "{'command':'%s','owner':'%s'}".formatted(command, owner);
    return node.send(token, "POST", "/v1/entities/claim/" + id + FINAL, body, headers);
  }

  private static String owner(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    assertThat(json(response).path("final").asBoolean()).isTrue();
    assertThat(json(response).path("decision").asText()).isEqualTo("applied");
    return json(response).at("/state/owner").asText();
  }

  @Test
  void usersTakeAndReleaseClaimsOnlyForThemselves() throws Exception {
    assertThat(owner(claim(ada, "home", "take", "ada"))).isEqualTo("ada");
    assertThat(owner(claim(bob, "home", "take", "bob", "Idempotency-Key", "k"))).isEqualTo("ada");
    assertThat(owner(claim(bob, "home", "release", "bob"))).isEqualTo("ada");
    assertThat(claim(bob, "home", "release", "ada").statusCode()).isEqualTo(422);
    assertThat(claim(bob, "home", "take", "eve").body()).contains("set 'owner' to 'bob'");
    assertThat(claim(bob, "unused", "take", "eve").statusCode()).isEqualTo(422);

    assertThat(owner(claim(ada, "home", "release", "ada"))).isEmpty();
    assertThat(owner(claim(bob, "home", "take", "bob", "Idempotency-Key", "k")))
        .as("a retry has the first outcome")
        .isEqualTo("ada");
    assertThat(owner(claim(bob, "home", "take", "bob"))).isEqualTo("bob");
    assertThat(owner(claim(OPERATOR, "home", "release", "bob"))).isEmpty();
  }

  @Test
  void aClaimOfADocumentIsManagedByThePresentMembersOfItsGroup() throws Exception {
    String first = "group:team:wiki#page/1";
    String second = "group:team:wiki#page/2";
    node.put(OPERATOR, "member/wiki", "'user':'ada','team':'wiki'");
    assertThat(owner(claim(ada, "slug", "take", first))).isEqualTo(first);
    assertThat(owner(claim(ada, "slug", "take", second))).isEqualTo(first);
    assertThat(claim(bob, "slug", "release", first).statusCode()).isEqualTo(422);
    assertThat(claim(bob, "other", "take", first).statusCode()).isEqualTo(422);
    assertThat(claim(bob, "other", "take", "group:team:all").statusCode()).isEqualTo(422);

    node.put(OPERATOR, "member/wiki", "'user':'bob'");
    assertThat(claim(ada, "slug", "release", first).statusCode()).isEqualTo(422);
    assertThat(owner(claim(bob, "slug", "release", first))).isEmpty();
    String attempt = "group:user:bob#attempt-1";
    assertThat(owner(claim(bob, "slug", "take", attempt))).isEqualTo(attempt);
  }

  @Test
  void aReleaseThatLeavesTheClaimTakenSaysSo() throws Exception {
    assertThat(json(claim(ada, "kept", "take", "ada")).has("reason")).isFalse();
    assertThat(json(claim(bob, "kept", "release", "bob")).path("reason").asText())
        .startsWith("no-effect: ");
    assertThat(json(claim(ada, "kept", "release", "ada")).has("reason")).isFalse();
  }

  @Test
  void theOutcomeIsOnlyForReaders() throws Exception {
    String id = "email%2F1";
    assertThat(owner(claim(ada, id, "take", "ada"))).isEqualTo("ada");
    assertThat(claim(bob, id, "take", "bob").statusCode()).isEqualTo(403);
    assertThat(owner(claim(ada, id, "release", "ada", "Idempotency-Key", "k"))).isEmpty();
    assertThat(owner(claim(bob, id, "take", "bob"))).isEqualTo("bob");

    JsonNode hidden = json(claim(ada, id, "release", "ada", "Idempotency-Key", "k"));
    assertThat(hidden.path("stateOmitted").asBoolean()).isTrue();
    assertThat(hidden.path("final").asBoolean()).isTrue();
    assertThat(hidden.has("state") || hidden.has("decision")).isFalse();
  }

  /** Each write grants a group, which the locked index cannot record for the check after it. */
  @Test
  @SuppressWarnings("try")
  void aWinnerIsNotToldThatTheOutcomeIsHiddenBecauseTheCheckFailed() throws Exception {
    String joins = "{'command':'patch','fields':{'user':'ada','team':'all'}}";
    String batch = "{'commands':[{'type':'member','id':'part','body':" + joins + "}]}";
    for (var write : Map.of("/v1/batch", batch, "/v1/entities/member/alone", joins).entrySet()) {
      Callable<HttpResponse<String>> send =
          () ->
              node.send(
                  ada, "POST", write.getKey() + FINAL, write.getValue(), "Idempotency-Key", "k");
      node.get(ada, "/v1/entities/member"); // waits for the index
      try (LockedDatabases locked = new LockedDatabases(folder, "groups.db")) {
        HttpResponse<String> unchecked = send.call();
        assertThat(unchecked.statusCode()).as(unchecked.body()).isEqualTo(503);
        assertThat(json(unchecked).path("stands").asBoolean()).as(unchecked.body()).isTrue();
        assertThat(unchecked.body()).contains("cannot be checked");
      }

      JsonNode repeated = json(await().atMost(LIMIT).until(send, it -> it.statusCode() != 503));

      assertThat(repeated.findValuesAsText("decision")).containsOnly("applied");
      assertThat(repeated.findValue("stateOmitted")).isNull();
    }
  }

  @Test
  void bulkCommandsDecisionsAndErasuresCanBeFinal() throws Exception {
    String take = "{'id':'seat','body':{'command':'take','owner':'%s'}}";
    String both = "{'commands':[" + take.formatted("x") + "," + take.formatted("y") + "]}";
    JsonNode results = node.post(OPERATOR, "/v1/entities/claim" + FINAL, both);
    assertThat(results.findValuesAsText("owner")).containsExactly("x", "x");
    assertThat(results.findValuesAsText("decision")).containsExactly("applied", "applied");

    String conflict = "/v1/conflicts/" + node.conflict("r1", "all");
    JsonNode decided = node.post(OPERATOR, conflict + FINAL, "{'choose':'as-it-is'}");
    assertThat(decided.path("final").asBoolean()).isTrue();
    assertThat(decided.path("decision").asText()).isEqualTo("applied");

    JsonNode erased =
        node.post(OPERATOR, "/v1/entities/claim/seat/erase" + FINAL, "{'reason':'x'}");
    assertThat(erased.path("final").asBoolean()).isTrue();
  }

  @Test
  void theTagOfAFinalWriteIsThatOfTheEntity() throws Exception {
    String path = "/v1/entities/member/tagged" + FINAL;
    String patch = "{'command':'patch','fields':{'user':'x','team':'y'}}";
    HttpResponse<String> first = node.send(OPERATOR, "POST", path, patch, "If-None-Match", "*");
    String tag = first.headers().firstValue("ETag").orElseThrow();

    assertThat(json(first).path("decision").asText()).isEqualTo("applied");
    for (int status : new int[] {200, 412}) {
      assertThat(node.send(OPERATOR, "POST", path, patch, "If-Match", tag).statusCode())
          .isEqualTo(status);
    }
  }

  @Test
  void theStoreRefusesTheLevel() throws Exception {
    HttpResponse<String> refused =
        node.send(OPERATOR, "POST", "/v1/data/k" + FINAL, "{'type':'gcounter','op':'increment'}");

    assertThat(refused.statusCode()).isEqualTo(400);
    assertThat(refused.body()).contains("such as a claim");
  }

  @Test
  void theJavaClientTakesClaims() {
    try (ConvergeClient client =
        ConvergeClient.builder().nodes(List.of(URI.create(node.url()))).token(OPERATOR).build()) {
      ClaimClient claim = client.claim("address/java");
      assertThat(claim.take("ada", "b1").toCompletableFuture().join()).isTrue();
      assertThat(claim.take("bob").toCompletableFuture().join()).isFalse();
      assertThat(claim.release("bob").toCompletableFuture().join()).contains("ada");

      Command take = Command.of("take").with("owner", "eve");
      FinalResult result =
          client.entities("claim").runFinal("address/java", take).toCompletableFuture().join();
      assertThat(result.decision()).contains("applied");
      assertThat(result.entity().state().path("value").asText()).isEqualTo("b1");
    }
  }
}
