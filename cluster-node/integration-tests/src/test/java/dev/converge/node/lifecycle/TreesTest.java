package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.lifecycle.ClockedCluster.path;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.Written;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Requests.Response;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.DriverManager;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Deep trees, cycles, and deleting and restoring, on two nodes. A job is the workspace. */
@Tag("integration")
@Tag("any-partitions")
class TreesTest {
  private static final String RULES =
      """
      converge.access {
        job {
          readers = "['in:' + id]"
          create = "'lead:' + id in user.groups"
          update = "true"
          delete = "'lead:' + id in user.groups"
        }
        member {
          parent { type = job, id = "doc.job" }
          grants = "{doc.user: ['in:' + doc.job, doc.role + ':' + doc.job]}"
        }
        note {
          parent { type = note, id = "has(doc.up) ? doc.up : ''" }
          readers = "['in:' + doc.job]"
          create = "true", update = "true", delete = "true", history = "true"
        }
        shelf { parent { type = job, id = "doc.job" } }
        task { parent { type = shelf, id = "doc.shelf" } }
        offer { readers = "['in:' + doc.job]", update = "true", delete = "user.id == 'ann'" }
        contract { readers = "['in:' + doc.job]", update = "true", delete = "user.id == 'ann'" }
      }
      """;
  private static final EntityType<Place, Place, Place> SHELF =
      EntityType.<Place, Place, Place>of("shelf", Shelf::new).withStates();
  private static final Deployment DEPLOYMENT =
      new Deployment(
          Resolver.LAST_EDIT_WINS,
          node -> node.serve(SHELF).settings(ConfigFactory.parseString(RULES)));
  private static final JsonNode DELETE = json("{'command':'delete'}");
  private static final JsonNode RESTORE = json("{'command':'restore'}");

  @TempDir private static Path folder;
  private static Accounts accounts;
  private static ClockedCluster cluster;

  record Place(String job, int rank) {}

  /**
   * A custom parent. Its highest rank wins, so an overruled move has no effect even if it is last.
   */
  static final class Shelf extends ReplicatedEntity<Place, Place, Place> {
    @Override
    public Place emptyState() {
      return new Place("", 0);
    }

    @Override
    public Effect<Place> onCommand(Place state, Place move) {
      return Effect.persist(move);
    }

    @Override
    public Place onEvent(Place state, Place move, EventContext context) {
      return move.rank() > state.rank() ? move : state;
    }
  }

  @BeforeAll
  static void start() throws Exception {
    accounts = new Accounts(folder);
    cluster = new ClockedCluster(folder, 2, TestClock.inThePast(), Lifecycle.SQLITE, accounts);
    cluster.start(DEPLOYMENT, 0, 1);
  }

  @AfterAll
  static void stop() {
    cluster.close();
    accounts.close();
  }

  private static JsonNode patch(String fields) {
    return json("{'command':'patch','fields':{" + fields + "}}");
  }

  private static void put(String key, String fields) {
    cluster.write(0, path(key), patch(fields)).expect(200);
  }

  private static void workspace(String id) {
    put("job/" + id, "'title':'first'");
    put("member/" + id + "/ann", "'job':'" + id + "','user':'ann','role':'lead'");
    put("member/" + id + "/bob", "'job':'" + id + "','user':'bob','role':'worker'");
    put("note/" + id + "/top", "'job':'" + id + "'");
  }

  private static Response write(String user, int node, String key, JsonNode command) {
    return await("a write")
        .until(
            () -> cluster.postAs(user, node, "/v1/entities/" + path(key), command),
            it -> it.status() != 503);
  }

  private static int read(String user, int node, String key) {
    return await("a read")
        .until(
            () -> cluster.getAs(user, node, "/v1/entities/" + path(key)).statusCode(),
            it -> it != 503);
  }

  private static JsonNode fields(int node, String key) {
    return cluster.read(node, path(key)).expect(200).body().at("/state/fields");
  }

  private static EdgeClient device(String user, String name) {
    return device(user, name, 0);
  }

  private static EdgeClient device(String user, String name, int node) {
    return EdgeClient.open(
        cluster
            .deviceConfig(name)
            .documents("job")
            .documents("member")
            .documents("task")
            .credential(accounts.token(user))
            .gateway(cluster.uri(node, "").toString()));
  }

  private static void awaitShown(EdgeClient device, String type, int count) {
    await(count + " of " + type)
        .untilAsserted(() -> {
          device.sync().join();
          assertThat(device.query(Query.of(type))).hasSize(count);
        });
  }

  private static void partitioned(Runnable writes) {
    cluster.replicate();
    cluster.node(0).faults().cut(Set.of(cluster.name(1)));
    cluster.node(1).faults().cut(Set.of(cluster.name(0)));
    try {
      writes.run();
    } finally {
      cluster.running().forEach(node -> cluster.node(node).faults().heal());
    }
    cluster.replicate();
  }

  @Test
  void aMoveHidesNothingHoweverDeepItsTreeBecomes() {
    workspace("d");
    for (int i = 0; i < 80; i++) {
      put("note/d/" + i, "'up':'d/" + (i % 40 == 0 ? "top" : i - 1) + "'");
    }
    assertThat(read("bob", 0, "note/d/79")).isEqualTo(200);
    write("bob", 0, "note/d/40", patch("'up':'d/39'")).expect(200);
    write("bob", 0, "note/d/79", patch("'title':'deep'")).expect(200);
    try (EdgeClient phone = device("bob", "deep")) {
      phone.want("note", "d/");
      awaitShown(phone, "note", 81);
      write("bob", 0, "note/d/3", DELETE).expect(200);
      assertThat(read("bob", 0, "note/d/79")).isEqualTo(404);
      awaitShown(phone, "note", 4);
      phone.document("note", "d/3").restore();
      awaitShown(phone, "note", 81);
    }
    assertThat(read("bob", 1, "note/d/79")).isEqualTo(200);
    cluster
        .post(0, "/v1/entities/" + path("note/d/5") + "/erase", json("{'reason':'a test'}"), "")
        .expect(200);
    assertThat(read("bob", 0, "note/d/79")).isEqualTo(404);
  }

  private static void awaitNotes(String workspace, int node, int count) {
    awaitSynced("note", workspace, node, count);
  }

  private static void awaitSynced(String type, String workspace, int node, int count) {
    try (EdgeClient phone = device("bob", workspace, node)) {
      phone.want(type, workspace + "/");
      awaitShown(phone, type, count);
    }
  }

  private static void moveShelf(int node, String workspace, String job, int rank) {
    var moved =
        cluster.node(node).entities().get(SHELF, workspace + "/s").run(new Place(job, rank));
    cluster.acknowledge(moved.toCompletableFuture().join().token().text());
  }

  private static void shelfWithTask(String workspace) {
    workspace(workspace);
    moveShelf(0, workspace, workspace, 1);
    put("task/" + workspace + "/t", "'shelf':'" + workspace + "/s'");
  }

  @ParameterizedTest
  @CsvSource({"0, 0", "1, 0", "1, 120"})
  void aDeviceRecoversFromAnOverruledMoveOfACustomAncestor(int overruler, int earlierEdits) {
    String id = "k" + overruler + earlierEdits;
    shelfWithTask(id);
    partitioned(() -> {
      awaitSynced("task", id, 1, 1);
      for (int i = 0; i < earlierEdits; i++) {
        moveShelf(0, id, id, 2);
      }
      moveShelf(0, id, id + "/missing", 3);
      awaitSynced("task", id, 0, 0);
      moveShelf(overruler, id, id, 4);
    });
    awaitSynced("task", id, 1, 1);
  }

  @Test
  void concurrentEditsOfACustomParentAreNoChangeOfItsChildren() throws Exception {
    shelfWithTask("q");
    awaitSynced("task", "q", 0, 1);
    List<Long> before = indexSteps("task|q/t");
    partitioned(() -> {
      for (int rank = 2; rank < 10; rank++) {
        moveShelf(rank % 2, "q", "q", rank);
      }
    });
    for (int rank = 10; rank < 150; rank++) {
      moveShelf(rank % 2, "q", "q", rank);
    }
    cluster.replicate();
    awaitSynced("task", "q", 0, 1);
    assertThat(indexSteps("task|q/t")).isNotEmpty().isEqualTo(before);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeviceRecoversFromAMoveThatNeverTookEffectAtItsNextGateway(boolean hides) {
    String id = "g" + hides;
    String moved = "note/" + id + "/x";
    String shown = "'up':'" + id + "/top'";
    String hidden = "'up':'" + id + "/missing'";
    workspace(id);
    put(moved, hides ? shown : hidden);
    put("note/" + id + "/y", "'up':'" + id + "/x'");
    partitioned(() -> {
      awaitNotes(id, 1, hides ? 3 : 1);
      put(moved, hides ? hidden : shown);
      awaitNotes(id, 0, hides ? 1 : 3);
      cluster.write(1, path(moved), patch(hides ? shown : hidden)).expect(200);
    });
    assertThat(read("bob", 1, moved)).isEqualTo(hides ? 200 : 404);
    awaitNotes(id, 1, hides ? 3 : 1);
  }

  @Test
  void aDeviceRecoversFromADeletionThatReachesItsNextGatewayAlreadyUndone() {
    workspace("u");
    put("note/u/x", "'up':'u/top'");
    partitioned(() -> {
      awaitNotes("u", 1, 2);
      write("bob", 0, "note/u/top", DELETE).expect(200);
      awaitNotes("u", 0, 0);
      write("bob", 0, "note/u/top", RESTORE).expect(200);
    });
    awaitNotes("u", 1, 2);
  }

  @Test
  void anEditThatKeepsAParentsPlaceIsNoChangeOfItsChildren() throws Exception {
    workspace("t");
    put("note/t/x", "'up':'t/top'");
    awaitNotes("t", 0, 2);
    List<Long> before = indexSteps("note|t/x");
    put("note/t/top", "'title':'one'");
    put("note/t/top", "'title':'two','job':'t'");
    assertThat(cluster.getAs("bob", 0, "/v1/entities/note").statusCode()).isEqualTo(200);
    assertThat(indexSteps("note|t/x")).isNotEmpty().isEqualTo(before);
  }

  /** Returns when the first node's index of groups last marked an entity as changed. */
  private static List<Long> indexSteps(String key) throws Exception {
    List<Long> steps = new ArrayList<>();
    try (var files = Files.walk(folder.resolve("data-1"))) {
      for (Path file : files.filter(it -> it.endsWith("groups.db")).toList()) {
        try (var index = DriverManager.getConnection("jdbc:sqlite:" + file);
            var sql = index.createStatement();
            var rows = sql.executeQuery("SELECT step FROM entry WHERE entity = '" + key + "'")) {
          while (rows.next()) {
            steps.add(rows.getLong(1));
          }
        }
      }
    }
    return steps;
  }

  @Test
  void theLaterMoveOfACycleIsUndoneAndListedAsAConflict() {
    workspace("c");
    put("note/c/x", "'up':'c/top'");
    put("note/c/y", "'job':'c'");
    partitioned(() -> {
      write("ann", 0, "note/c/x", patch("'up':'c/y'")).expect(200);
      write("bob", 1, "note/c/y", patch("'up':'c/x','job':null,'title':'kept'")).expect(200);
    });
    for (int node : cluster.running()) {
      await("the conflict").untilAsserted(() -> assertThat(conflicts(node)).hasSize(1));
      assertThat(fields(node, "note/c/y")).isEqualTo(json("{'job':'c','title':'kept'}"));
      assertThat(fields(node, "note/c/x")).isEqualTo(json("{'up':'c/y'}"));
      assertThat(read("ann", node, "note/c/x")).isEqualTo(200);
    }
    cluster.settle();
    cluster.stop(1);
    cluster.start(DEPLOYMENT, 1);
    JsonNode conflict =
        await("the conflict after a restart")
            .until(() -> conflicts(1), it -> it.size() == 1)
            .get(0);
    String route = "/v1/conflicts/" + conflict.path("id").asText();
    List<JsonNode> undone =
        conflict
            .path("sides")
            .valueStream()
            .filter(side -> side.at("/event/fields/up").asText().equals("c/x"))
            .toList();
    assertThat(undone).as(conflict.toString()).hasSize(1);
    JsonNode again = json("{'choose':'%s'}", undone.getFirst().path("side").asText());
    cluster.postAs("bob", 1, route, again).expect(403);
    write("bob", 1, "note/c/x", patch("'up':'c/top'")).expect(200);
    cluster.postAs("bob", 1, route, again).expect(200);
    assertThat(fields(0, "note/c/y")).isEqualTo(json("{'up':'c/x','title':'kept'}"));
    await("the decision").untilAsserted(() -> assertThat(conflicts(0)).isEmpty());
  }

  private static List<JsonNode> conflicts(int node) {
    return cluster
        .getWithoutContextAs("bob", node, "/v1/conflicts")
        .body()
        .path("conflicts")
        .valueStream()
        .filter(it -> it.path("entity").asText().startsWith("c/"))
        .toList();
  }

  @Test
  void aCycleDoesNotEndBelowADeletedParentIfAnotherMoveCanBeUndone() {
    workspace("e");
    put("note/e/old", "'up':'e/top'");
    put("note/e/x", "'up':'e/top'");
    put("note/e/y", "'up':'e/old'");
    partitioned(() -> {
      write("ann", 0, "note/e/x", patch("'up':'e/y'")).expect(200);
      write("bob", 1, "note/e/y", patch("'up':'e/x'")).expect(200);
      write("bob", 1, "note/e/old", DELETE).expect(200);
    });
    await("the repair")
        .until(() -> read("ann", 0, "note/e/y") == 200 && read("ann", 1, "note/e/y") == 200);
  }

  @Test
  void hiddenMembershipsGrantNothingButTheRightToUndoTheDeletion() {
    workspace("w");
    try (EdgeClient phone = device("ann", "owner")) {
      phone.want("job", "w");
      awaitShown(phone, "job", 1);
      phone.document("job", "w").delete().verdict().join();
      awaitShown(phone, "job", 0);
      cluster.settle();
      assertThat(read("bob", 0, "note/w/top")).isEqualTo(404);
      assertThat(read("bob", 1, "note/w/top")).isEqualTo(404);
      write("bob", 0, "note/w/top", patch("'title':'x'")).expect(403);
      write("bob", 0, "job/w", patch("'title':'mine'")).expect(403);
      // Neither restore nor history gives her the last fields.
      write("ann", 0, "job/w", RESTORE).expect(403);

      phone.pause();
      phone.document("job", "w").replace(Map.of("title", "second"));
      Written last = phone.document("job", "w").patch(Map.of("n", 1));
      phone.resume();
      assertThat(last.verdict().join().rule()).isNull();
    }
    assertThat(fields(0, "job/w")).isEqualTo(json("{'title':'second','n':1}"));
    assertThat(read("bob", 0, "note/w/top")).isEqualTo(200);
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void aDeviceUndoesADeletionThatTookTheDocumentOutOfItsFilter(boolean restores) {
    String id = "f" + restores;
    put("member/" + id, "'job':'" + id + "','user':'cay','role':'old'");
    try (EdgeClient phone =
        EdgeClient.open(
            cluster.deviceConfig(id).documents("member").gateway(cluster.uri(0, "").toString()))) {
      phone.want("member", id, Map.of("fields.user", "cay"));
      awaitShown(phone, "member", 1);
      cluster.write(0, "member/" + id, DELETE).expect(200);
      awaitShown(phone, "member", 0);
      phone.pause();
      if (restores) {
        phone.document("member", id).restore();
        phone.document("member", id).update(fields -> fields.put("role", "any"));
        assertThatThrownBy(() ->
                phone
                    .document("member", id)
                    .update(fields -> fields.put("n", fields.path("n").asInt() + 1)))
            .hasMessageContaining("is not loaded");
      } else {
        phone.document("member", id).replace(Map.of("job", id, "user", "cay"));
      }
      Written last = phone.document("member", id).patch(Map.of("role", "new"));
      phone.resume();
      assertThat(last.verdict().join().rule()).isNull();
      assertThat(fields(0, "member/" + id))
          .isEqualTo(json("{'job':'%s','user':'cay','role':'new'}", id));
    }
  }

  @Test
  void anOfflineEditDoesNotReviveADocumentAndStaysWithItsAuthor() {
    workspace("o");
    put("offer/o", "'job':'o','price':1");
    try (EdgeClient phone = device("bob", "offline")) {
      phone.want("offer", "o");
      awaitShown(phone, "offer", 1);
      phone.pause();
      write("ann", 0, "offer/o", DELETE).expect(200);
      cluster.passBatchDeadline();
      Written edit = phone.document("offer", "o").patch(Map.of("remark", "my own words"));
      phone.resume();
      assertThat(edit.verdict().join().rule()).isEqualTo("not-allowed");
      awaitShown(phone, "offer", 0);
    }
    try (EdgeClient phone = device("bob", "offline")) {
      assertThat(phone.queue().export().toString()).contains("my own words");
    }
    assertThat(fields(0, "offer/o")).isEmpty();
  }

  @Test
  void aDeviceDoesNotReceiveTheFieldsOfADeletedDocument() {
    workspace("s");
    put("offer/s", "'job':'s','price':'secret'");
    write("ann", 0, "offer/s", DELETE).expect(200);
    try (EdgeClient phone = device("bob", "late")) {
      phone.want("offer", "s");
      await("the deletion")
          .until(() -> phone.document("offer", "s").view().value().path("deleted").asBoolean());
      phone.pause();
      assertThat(phone.document("offer", "s").restore().view().value())
          .isEqualTo(json("{'fields':{},'deleted':true}"));
    }
  }

  @Test
  void aDecisionDoesNotReviveADocumentEither() {
    workspace("m");
    put("contract/m", "'job':'m','price':1");
    partitioned(() -> {
      write("ann", 0, "contract/m", DELETE).expect(200);
      write("bob", 1, "contract/m", patch("'price':2")).expect(200);
    });
    cluster.read(0, "contract/m").expect(200);
    JsonNode conflict =
        cluster.get(0, "/v1/entities/contract/m/conflicts").body().at("/conflicts/0");
    String route = "/v1/conflicts/" + conflict.path("id").asText();
    JsonNode edit = json("{'choose':'%s'}", conflict.at("/sides/1/side").asText());
    cluster.postAs("bob", 0, route, edit).expect(403);
    cluster.postAs("ann", 0, route, edit).expect(200);
  }
}
