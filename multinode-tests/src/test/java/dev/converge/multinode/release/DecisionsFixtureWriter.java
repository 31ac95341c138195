package dev.converge.multinode.release;

import static dev.converge.multinode.release.Features.patch;
import static dev.converge.multinode.release.Features.path;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.pekko.SessionToken;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.List;
import java.util.Map;

/**
 * Has three nodes write commands that were set aside, rulings on them, and discarded attempts of
 * linearizable commands. Node 3 is released, returns with its tail, and later has its log reopened.
 * Node 2 stays released, with a tail that no other node has. It uses the types {@code wallet} and
 * {@code stock} of the release's program.
 */
final class DecisionsFixtureWriter extends ClusterFixtureWriter {
  /**
   * Each wallet had 100, and both sides of a network partition moved 70 of it to the savings. One
   * command was set aside. The name says what a person did about it; in {@code open-last}, the
   * debit is its last event.
   */
  static final List<String> WALLETS = List.of("open", "open-last", "dismissed", "applied");

  /** The prefixes of the ids: the entities under {@code old-} have only a snapshot. */
  static final List<String> AGES = List.of("new-", "old-");

  /** The file with a session token that omits a retired log. */
  static final String SHORT_CONTEXT = "short-context";

  private static final String RELEASES =
      "converge.replicas { suspend-after = 10s, release-after = 30s }";

  DecisionsFixtureWriter(Release release, Path folder) {
    super(release, folder);
    declareTypes(members);
  }

  /** Replaces the built-in cart. */
  static void declareTypes(Members members) {
    members.declare("cart", Resolver.FIELD_MERGE);
  }

  @Override
  void writeData() throws Exception {
    ResetDevices devices = new ResetDevices(release, folder);
    devices.syncWithALostCluster();
    start("", 1, 2, 3);
    patch(members.http(1), path("cart", "custom"), Map.of("owner", "ada"));
    writeConflicts();
    for (String age : AGES) {
      decide(age + "dismissed", "as-it-is");
      post(1, "wallet", age + "applied", Map.of("command", "deposit", "amount", 100));
      decide(age + "applied", conflict(1, age + "applied").at("/sides/0/side").asText());
    }
    growOldEntities();
    stop(1, 2, 3);
    compact(1, 2, 3);

    start(RELEASES, 1, 2, 3);
    releaseWithTail(3, "returned");
    heal(3);
    Members.await("the tail of node 3", () -> discarded(1, "returned") == 2);
    Members.await("node 3 is a member", () -> members.suspended(1).isEmpty());
    reopenTheLogOfNodeThree();
    devices.reset(members);
    releaseWithTail(2, "released");
    stop(2);
    recordAnswers();
    stop(1, 3);

    assertThat(namedValues(3))
        .contains("reopening", "inherited-logs", "unconfirmed", "conflicts", "replaced-type/cart");
    assertThat(folder.resolve("node-1/store-run.txt")).exists();
    String provisional = "SELECT id FROM entity WHERE time = 1 AND behind = 1";
    assertThat(query("devices/scanner/edge.db", provisional)).hasSize(3);
    Zip.pack(folder.resolve("devices"), release.file("devices.zip"));
  }

  private void writeConflicts() throws Exception {
    for (String age : AGES) {
      for (String wallet : WALLETS) {
        post(1, "wallet", age + wallet, Map.of("command", "deposit", "amount", 100));
      }
      post(1, "stock", age + "tea", Map.of("command", "change", "units", 100));
    }
    get(3, path("stock", "old-tea") + "?read=linearizable");
    isolate(3);
    for (int node : new int[] {1, 3}) {
      for (String age : AGES) {
        for (String wallet : WALLETS) {
          String command = wallet.endsWith("last") ? "sweep" : "save";
          post(node, "wallet", age + wallet, Map.of("command", command, "amount", 70));
        }
        attempt(node, age + "tea", -70);
      }
    }
    heal(3);
    for (String age : AGES) {
      for (String wallet : WALLETS) {
        Members.await("the conflict", () -> !conflict(1, age + wallet).isMissingNode());
        awaitFinal(1, path("wallet", age + wallet));
        assertThat(get(1, path("wallet", age + wallet)).path("state"))
            .hasToString("{\"current\":30,\"savings\":70}");
      }
      Members.await("the discarded attempt", () -> discarded(1, age + "tea") == 2);
    }
  }

  /** Commits a linearizable command that a network partition keeps from being decided. */
  private void attempt(int node, String id, int units) {
    Map<String, ?> change = Map.of("command", "change", "units", units);
    assertThat(members.http(node).post(path("stock", id) + "?timeout=1s", change).status())
        .isEqualTo(503);
  }

  private long discarded(int node, String id) {
    return Collections.frequency(
        get(node, path("stock", id) + "/history").findValuesAsText("decision"), "discarded");
  }

  private JsonNode conflict(int node, String wallet) {
    return get(node, path("wallet", wallet) + "/conflicts").at("/conflicts/0");
  }

  private void decide(String wallet, String choice) {
    String conflict = "/v1/conflicts/" + conflict(1, wallet).path("id").asText();
    members.http(1).post(conflict, Map.of("choose", choice)).expectSuccess();
  }

  /** Writes enough events for snapshots, without changing the amounts. */
  private void growOldEntities() throws Exception {
    for (int i = 0; i < OutageFixtureWriter.OLD_EVENTS; i++) {
      for (String wallet : WALLETS) {
        post(1, "wallet", "old-" + wallet, Map.of("command", "deposit", "amount", 0));
      }
      if (i % 2 == 0) {
        post(1, "stock", "old-tea", Map.of("command", "change", "units", 0));
      }
    }
    for (int node = 1; node <= 3; node++) {
      for (String entity : entities("old-")) {
        get(node, entity + "?read=linearizable");
      }
      awaitIdle(node);
    }
  }

  private static List<String> entities(String age) {
    List<String> paths = new ArrayList<>(List.of(path("stock", age + "tea")));
    WALLETS.forEach(wallet -> paths.add(path("wallet", age + wallet)));
    return paths;
  }

  private void releaseWithTail(int node, String id) throws Exception {
    isolate(node);
    post(node, "counter", id, Map.of("command", "increment", "by", 10));
    attempt(node, id, 10);
    Members.await("the release", () -> members.released(1).equals(List.of("node-" + node)));
    post(1, "counter", id, Map.of("command", "increment", "by", 1));
    post(1, "stock", id, Map.of("command", "change", "units", 1));
  }

  private void reopenTheLogOfNodeThree() throws Exception {
    post(3, "stock", "reopened", Map.of("command", "change", "units", 1));
    List<String> incarnations = get(1, "/v1/replicas").path("members").findValuesAsText("id");
    stop(3);
    Members.await("the suspension", () -> members.suspended(1).size() == 1);
    start(RELEASES, 3);
    Members.await("the return", () -> members.suspended(1).isEmpty());
    Members.await("node 3 is ready", () -> members.http(3).get("/health/ready").status() == 200);
    post(3, "stock", "reopened", Map.of("command", "change", "units", 1));
    assertThat(get(1, "/v1/replicas").path("members").findValuesAsText("id"))
        .isEqualTo(incarnations);
  }

  private void recordAnswers() throws Exception {
    String cursor = Features.next(members.http(1), "/v1/feed?limit=1000");
    assertThat(Base64.getUrlDecoder().decode(cursor))
        .asString(UTF_8)
        .as("a cursor with short positions")
        .contains("...s");
    // Twice, so that the recorded page stops short of the end, to which node 2 adds its tail.
    for (int units : new int[] {1, 0}) {
      post(3, "stock", "reopened", Map.of("command", "change", "units", units));
    }
    String context =
        members
            .http(1)
            .exchange("GET", path("stock", "reopened") + "?read=linearizable", "")
            .headers()
            .firstValue("Converge-Context")
            .orElseThrow();
    assertThat(SessionToken.parse(context).positions().entries().keySet())
        .extracting(ReplicaId::name)
        .doesNotHaveDuplicates();
    Files.writeString(release.file(SHORT_CONTEXT), context);

    List<String> entities =
        new ArrayList<>(
            List.of(
                path("cart", "custom"),
                path("counter", "returned"),
                path("stock", "returned"),
                path("stock", "reopened")));
    AGES.forEach(age -> entities.addAll(entities(age)));
    List<String> paths = new ArrayList<>(List.of("/v1/feed?limit=2&from=" + cursor));
    for (String entity : entities) {
      awaitFinal(1, entity);
      paths.addAll(List.of(entity, entity + "/history", entity + "/conflicts"));
    }
    for (String entity : entities("old-")) {
      assertThat(get(1, entity + "/history").path("truncatedBefore").asInt()).isGreaterThan(100);
    }
    paths.add("/v1/conflicts");
    record(paths, 1, 3);
  }
}
