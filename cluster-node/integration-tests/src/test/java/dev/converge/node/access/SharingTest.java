package dev.converge.node.access;

import static dev.converge.node.RuledNode.LIMIT;
import static dev.converge.node.RuledNode.OPERATOR;
import static dev.converge.node.testing.Requests.HTTP;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.query.Ranks;
import dev.converge.node.RuledNode;
import dev.converge.node.security.access.Token;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/** Invitations, public links and groups on devices, with the configuration in the manual. */
@Tag("integration")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
public class SharingTest {
  /** Lets users grant themselves any group, as a careless rule might. */
  private static final String BADGES =
      """
      converge.documents.badge { resolver = field-merge, on-create-create = first-wins }
      converge.access.badge { readers = "['public']", grants = "{doc.user: doc.groups}", create = "true" }
      converge.security.jwt.groups = groups
      converge.documents { remark {}, secret {} }
      converge.access {
        remark { parent { type = card, id = "doc.card" }, readers = "doc.readers" }
        secret.parent { type = board, id = "doc.board" }
      }
      converge.security.public-links.types = [board, card, list, remark]
      """;

  @TempDir static Path folder;
  private static RuledNode node;
  private static String ann;

  public static String settings() throws IOException {
    return firstBlockAfter("# Sharing");
  }

  private static String firstBlockAfter(String heading) throws IOException {
    String page = Files.readString(Path.of("../../docs/sharing.md"));
    return page.substring(page.indexOf(heading)).split("```(hocon)?")[1];
  }

  public static Map<String, Object> claims(String address) {
    return Map.of("email", address, "email_verified", true, "plan", "team");
  }

  @BeforeAll
  static void start() throws Exception {
    node = new RuledNode(folder, settings() + firstBlockAfter("## Invitations by link") + BADGES);
    ann = node.signed("ann", claims("ann@example.com"));
  }

  @AfterAll
  static void stop() {
    node.close();
  }

  private static HttpResponse<String> anonymous(String path, String... headers) throws Exception {
    HttpRequest.Builder request =
        HttpRequest.newBuilder(URI.create(node.address() + path)).timeout(LIMIT);
    return HTTP.send(
        (headers.length == 0 ? request : request.headers(headers)).build(),
        BodyHandlers.ofString());
  }

  private static int status(String token, String entity) throws Exception {
    return node.send(token, "GET", "/v1/entities/" + entity, "").statusCode();
  }

  private static void invite(String id, String board, String address, Instant expires)
      throws Exception {
    node.put(
        ann,
        "invitation/" + id,
        "'board':'%s','email':'%s','expires':'%s'".formatted(board, address, expires));
  }

  @Test
  void anInvitationIsAcceptedInTimeAndOnlyByItsVerifiedAddress() throws Exception {
    node.put(ann, "board/plans", "'owner':'ann'");
    invite("open", "plans", "bob@example.com", Instant.now().plusSeconds(3_600));
    String unverified = node.signed("eve", Map.of("email", "bob@example.com"));
    assertThat(status(unverified, "invitation/open")).isEqualTo(404);
    assertThat(node.patch(unverified, "invitation/open", "'user':'eve'").statusCode())
        .isEqualTo(403);

    EdgeConfig config =
        EdgeConfig.in(folder.resolve("bob").toFile())
            .documents("board")
            .documents("invitation")
            .credential(node.signed("bob", claims("Bob@Example.COM")))
            .gateway(node.url());
    Set<String> invited = Set.of("user:bob", "email:bob@example.com");
    List<Set<String>> reported = new CopyOnWriteArrayList<>();
    try (EdgeClient bob = EdgeClient.open(config)) {
      bob.watchGroups(reported::add);
      bob.want("invitation", "");
      bob.want("board", "");
      RuledRegion.settle(bob);
      assertThat(bob.groups()).isEqualTo(invited);
      assertThat(bob.entities("board", "")).isEmpty();

      bob.document("invitation", "open").patch(Map.of("user", "bob"));
      await().atMost(LIMIT).until(() -> !bob.entities("board", "plans").isEmpty());
      await().atMost(LIMIT).until(() -> reported.stream().anyMatch(it -> it.size() == 3));
      String successor = node.signed("bob2", claims("bob@example.com"));
      assertThat(node.patch(successor, "invitation/open", "'user':'bob2'").statusCode())
          .isEqualTo(403);

      node.post(ann, "/v1/entities/invitation/open", "{'command':'delete'}");
      await().atMost(LIMIT).until(() -> reported.get(reported.size() - 1).equals(invited));
    }
    try (EdgeClient offline = EdgeClient.open(config.credential("expired"))) {
      assertThat(offline.groups()).isEqualTo(invited);
      offline.signOutDiscardingUnsent();
      assertThat(offline.groups()).isEmpty();
    }
  }

  @Test
  void aLinkAdmitsOneUserOnce() throws Exception {
    node.put(ann, "board/trip", "'owner':'ann'");
    node.put(ann, "invite/secret", "'board':'trip','expires':'2999-01-01T00:00:00Z'");
    String gil = node.signed("gil", Map.of());
    String hal = node.signed("hal", Map.of());
    assertThat(node.patch(gil, "invite/secret", "'user':'gil'").statusCode()).isEqualTo(403);

    node.put(gil, "ticket/gil", "'user':'gil','invite':'secret'");
    node.put(hal, "ticket/hal", "'user':'hal','invite':'secret'");
    assertThat(status(gil, "board/trip")).isEqualTo(404);
    node.put(gil, "invite/secret", "'user':'gil'");
    assertThat(status(gil, "board/trip")).isEqualTo(200);
    assertThat(node.patch(hal, "invite/secret", "'user':'hal'").statusCode()).isEqualTo(403);

    node.post(ann, "/v1/entities/invite/secret", "{'command':'delete'}");
    assertThat(node.patch(gil, "invite/secret", "'board':'trip','user':'gil'").statusCode())
        .isEqualTo(403);
    assertThat(status(gil, "board/trip")).isEqualTo(404);
  }

  @Test
  void anAddressThatNoUserCanHaveIsRefused() throws Exception {
    node.put(ann, "board/case", "'owner':'ann'");
    HttpResponse<String> refused =
        node.patch(ann, "invitation/upper", "'board':'case','email':'Fay@Example.com'");
    assertThat(refused.statusCode()).isEqualTo(422);
    assertThat(refused.body()).contains("email:Fay@Example.com", "lower case");
    assertThat(status(ann, "invitation/upper")).isEqualTo(404);
  }

  @Test
  void anExpiredInvitationIsRefusedByName() throws Exception {
    node.put(ann, "board/late", "'owner':'ann'");
    Instant expires = Instant.now().plusMillis(200);
    invite("expired", "late", "cy@example.com", expires);
    await().atMost(LIMIT).until(() -> Instant.now().isAfter(expires.plusMillis(1)));

    String cy = node.signed("cy", claims("cy@example.com"));
    assertThat(status(cy, "invitation/expired")).isEqualTo(200);
    assertThat(node.patch(cy, "invitation/expired", "'user':'cy'").body())
        .contains("invitation.update");
    assertThat(status(cy, "board/late")).isEqualTo(404);
  }

  @Test
  void rulesSeeTheClaimsOfATokenAndOfABrowserSession() throws Exception {
    String free = node.signed("dan", Map.of("plan", "free"));
    assertThat(node.patch(free, "board/free", "'owner':'dan'").statusCode()).isEqualTo(403);

    String cookie =
        node.send(ann, "POST", "/v1/session", "{'token':'" + ann + "'}")
            .headers()
            .firstValue("Set-Cookie")
            .orElseThrow()
            .split(";")[0];
    assertThat(anonymous("/v1/session", "Cookie", cookie).body()).contains("email:ann@example.com");
    HttpRequest create =
        HttpRequest.newBuilder(URI.create(node.address() + "/v1/entities/board/by-cookie"))
            .headers("Cookie", cookie, "Content-Type", "application/json")
            .POST(
                HttpRequest.BodyPublishers.ofString(
                    "{\"command\":\"patch\",\"fields\":{\"owner\":\"ann\"}}"))
            .build();
    assertThat(HTTP.send(create, BodyHandlers.ofString()).statusCode()).isEqualTo(200);
  }

  @Test
  void neitherATokenNorADocumentGivesAReservedGroup() throws Exception {
    node.put(ann, "board/listed", "'owner':'ann','public':true");
    String mal = node.signed("mal", Map.of("groups", List.of("public", "email:a@b.c", "claimed")));
    node.put(mal, "badge/mal", "'user':'mal','groups':['public','email:d@e.f','granted']");

    assertThat(node.get(mal, "/v1/session").get("groups").valueStream().map(JsonNode::asText))
        .containsExactly("claimed", "granted", "user:mal");
    assertThat(node.get(mal, "/v1/entities/board").get("ids")).isEmpty();
    assertThat(node.send(mal, "GET", "/v1/public/board/listed", "").statusCode()).isEqualTo(200);
    assertThat(anonymous("/v1/public/badge/mal").body()).contains("has no public links");
    assertThat(node.get(OPERATOR, "/v1/entities/board/listed/readers").findValuesAsText("user"))
        .containsExactly("ann");
  }

  @Test
  void aPublicLinkShowsOneEntityWithItsFilesUntilItIsRevoked() throws Exception {
    String hash = HexFormat.of().formatHex(Token.hash("logo"));
    String link = "/v1/public/board/shown";
    List<String> parts = List.of(link, link + "/files/" + hash, "/v1/public/list/shown");
    String missing = anonymous(link).body();
    node.put(ann, "board/shown", "'owner':'ann','logo':{'$file':'%s','size':4}".formatted(hash));
    node.send(ann, "PUT", "/v1/entities/board/shown/files/" + hash, "logo", "Upload-Offset", "0");
    assertThat(anonymous(link).body()).isEqualTo(missing);

    node.put(ann, "board/shown", "'public':true");
    HttpResponse<String> shown = anonymous(link, "Converge-Context", "ignored");
    assertThat(RuledNode.json(shown).fieldNames()).toIterable().containsOnly("id", "type", "state");
    assertThat(shown.headers().allValues("Cache-Control")).containsExactly("private, no-cache");
    assertThat(shown.headers().allValues("Converge-Context")).isEmpty();
    String tag = shown.headers().firstValue("ETag").orElseThrow();
    assertThat(anonymous(link, "If-None-Match", tag).statusCode()).isEqualTo(304);
    assertThat(anonymous(parts.get(1)).body()).isEqualTo("logo");
    assertThat(anonymous(parts.get(2)).statusCode()).isEqualTo(200);
    assertThat(anonymous(link + "?read=all").statusCode()).isEqualTo(400);
    assertThat(anonymous("/v1/public/board").statusCode()).isEqualTo(404);
    assertThat(anonymous(link + "/past?at=2100-01-01T00:00:00Z").statusCode()).isEqualTo(404);
    assertThat(anonymous("/v1/entities/board/shown").statusCode()).isEqualTo(401);
    assertThat(node.send(ann, "POST", link, "{}").statusCode()).isEqualTo(405);
    assertThat(node.send(ann, "OPTIONS", link, "").statusCode()).isEqualTo(204);

    node.put(ann, "board/shown", "'public':false");
    for (String part : parts) {
      assertThat(anonymous(part, "If-None-Match", tag).statusCode()).as(part).isEqualTo(404);
    }
    node.put(ann, "board/shown", "'public':true");
    node.post(ann, "/v1/entities/board/shown", "{'command':'delete'}");
    for (String part : parts) {
      assertThat(anonymous(part).statusCode()).as(part).isEqualTo(404);
    }
    assertThat(anonymous(link).body()).isEqualTo(missing);
    node.post(OPERATOR, "/v1/entities/board/shown/erase", "{'reason':'secret'}");
    assertThat(anonymous(link).body()).isEqualTo(missing);
  }

  private static List<String> children(String parent, String query) throws Exception {
    HttpResponse<String> page = anonymous("/v1/public/" + parent + "/children?child=" + query);
    assertThat(page.statusCode()).as(page.body()).isEqualTo(200);
    List<String> ids = new ArrayList<>(RuledNode.json(page).get("entities").findValuesAsText("id"));
    ids.add("next " + RuledNode.json(page).get("next").asText());
    return ids;
  }

  @Test
  void aPublicLinkLeadsToThePublicChildrenOfItsEntityAndToNoOthers() throws Exception {
    node.put(ann, "board/one", "'owner':'ann','public':true");
    node.put(ann, "board/other", "'owner':'ann','public':true");
    node.put(ann, "board/closed", "'owner':'ann'");
    for (String card : List.of("c1", "c2", "c3", "c4")) {
      node.put(ann, "card/" + card, "'board':'one'");
    }
    node.put(ann, "card/c0", "'board':'other'");
    node.post(OPERATOR, "/v1/entities/card/c2", "{'command':'delete'}");
    node.put(OPERATOR, "remark/r1", "'card':'c1','readers':['not-public']");
    node.put(OPERATOR, "remark/r2", "'card':'c1','readers':['a','public']");
    node.put(OPERATOR, "secret/s1", "'board':'one'");

    assertThat(children("board/one", "card&limit=2")).containsExactly("c1", "c3", "next c3");
    assertThat(children("board/one", "card&after=c3")).containsExactly("c4", "next null");
    assertThat(children("card/c1", "remark&limit=1")).containsExactly("r2", "next r2");
    for (String type : List.of("secret", "remark", "board", "none", "")) {
      assertThat(anonymous("/v1/public/board/one/children?child=" + type).statusCode())
          .isEqualTo(400);
    }
    assertThat(anonymous("/v1/public/secret/s1").statusCode()).isEqualTo(404);
    assertThat(node.get(OPERATOR, "/v1/entities/secret/s1/readers").findValuesAsText("kind"))
        .containsOnly("group");

    node.put(ann, "card/c1", "'board':'closed'");
    assertThat(children("board/one", "card")).containsExactly("c3", "c4", "next null");
    node.post(ann, "/v1/entities/board/one", "{'command':'delete'}");
    for (String path :
        List.of(
            "card/c1",
            "card/c3",
            "card/c1/children?child=remark",
            "board/closed/children?child=card",
            "board/one/children?child=card")) {
      assertThat(anonymous("/v1/public/" + path).statusCode()).as(path).isEqualTo(404);
    }
    assertThat(node.get(OPERATOR, "/v1/entities/card/c3/readers").get("from"))
        .hasToString("[{\"type\":\"board\",\"id\":\"one\",\"status\":\"deleted\"}]");
  }

  @Test
  void anIndexSortsRanksAsDevicesDoAndEqualOnesById() throws Exception {
    Random random = new Random(1);
    List<String> ranks = new ArrayList<>();
    List<String> ids = new ArrayList<>();
    for (int size = 0; size < 30; size++) {
      int at = random.nextInt(size + 1);
      String low = at == 0 ? null : ranks.get(at - 1);
      ranks.add(at, Ranks.rankBetween(low, at == size ? null : ranks.get(at)));
      ids.add(at, "j" + size);
    }
    ranks.add(1, ranks.get(0));
    ids.add(1, "tied");
    for (int at = ids.size() - 1; at >= 0; at--) {
      node.put(OPERATOR, "job/" + ids.get(at), "'team':'a','rank':'" + ranks.get(at) + "'");
    }
    String query = "/v1/entities/job?index=by-rank";
    await().atMost(LIMIT).until(() -> node.get(OPERATOR, query).get("ids").size() == ids.size());
    assertThat(node.get(OPERATOR, query).get("ids").valueStream().map(JsonNode::asText))
        .containsExactlyElementsOf(ids);
  }

  /** Runs last, because it uses up the misses of this address. */
  @Test
  @Order(Integer.MAX_VALUE)
  void guessingIdsStopsLinksButNotUsers() throws Exception {
    node.put(ann, "board/busy", "'owner':'ann','public':true");
    String refusal = "";
    for (int i = 0; i < 1_000 && !refusal.contains("misses-per-address"); i++) {
      refusal = anonymous("/v1/public/board/guess-" + i).body();
    }
    assertThat(refusal).contains("misses-per-address");
    assertThat(status(ann, "board/busy")).isEqualTo(200);
  }
}
