package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.lifecycle.ClockedCluster.path;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.edge.protocol.Frame;
import dev.converge.edge.protocol.Verdict;
import dev.converge.edge.protocol.WriteName;
import dev.converge.edge.protocol.internal.Capabilities;
import dev.converge.edge.protocol.internal.Filter;
import dev.converge.edge.protocol.internal.FrameCodec;
import dev.converge.edge.protocol.internal.Limits;
import dev.converge.edge.protocol.internal.WriteItem;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Requests.Response;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiConsumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A user loses access while the node reads a response, which must show nothing that was written
 * afterwards. {@link Memos} holds the read until both writes are acknowledged.
 */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class LostAccessUnderRulesTest {
  private static final String SETTINGS =
      """
      converge {
        indexes.memo { by-size = [team, size], words = [text(team), text(text)] }
        security.public-links {
          types = [memo], rate = 0, rate-per-address = 0, misses-per-address = 0
        }
        access {
          member { readers = "['team:' + doc.team]", grants = "{doc.user: ['team:' + doc.team]}" }
          memo {
            parent { type = memo, id = "doc.up", inherit = "true" }
            readers = "doc.team == 'all' ? ['public'] : ['team:' + doc.team]"
            update = "true"
            history = "'team:auditors' in user.groups"
          }
          contract { parent { type = memo, id = "doc.up" } }
        }
      }
      """;

  /** More than any route reads at once. */
  private static final int MEMOS = 70;

  private static final String LAST = "z";
  private static final String SECRET = "secret";

  private final Memos memos = new Memos();
  private Accounts accounts;
  private ClockedCluster cluster;
  private int tests;

  /** The name of this test's user and team, and the partition key of its ids. */
  private String me;

  private CompletableFuture<Void> interruption;

  ClockedCluster newCluster(Path folder, Accounts callers) {
    return new ClockedCluster(folder, 1, TestClock.inThePast(), Lifecycle.SQLITE, callers);
  }

  @BeforeAll
  void start(@TempDir Path folder) throws Exception {
    accounts = new Accounts(folder);
    cluster = newCluster(folder, accounts);
    cluster.start(
        new Deployment(
            Deployment.BUILT_IN.offers(),
            node -> node.serve(memos).settings(ConfigFactory.parseString(SETTINGS))),
        0);
  }

  @AfterAll
  void stop() {
    cluster.close();
    accounts.close();
  }

  @BeforeEach
  void join() {
    me = "u" + ++tests;
    interruption = new CompletableFuture<>();
    join(me);
  }

  @AfterEach
  void theReadWasInterrupted() {
    assertThat(interruption).isCompleted();
  }

  private void join(String team) {
    JsonNode fields = json("{'command':'patch','fields':{'user':'%s','team':'%s'}}", me, team);
    cluster.write(0, "member/" + me + team, fields).expect(200);
  }

  private void leave(String team) {
    cluster.run(0, "member", me + team, new Document.Command.Delete());
  }

  private String id(String name) {
    return name.isEmpty() ? "" : me + "/" + name;
  }

  private ObjectNode command(String team, String up, String text) {
    return json("{'command':'set','team':'%s','up':'%s','text':'%s'}", team, id(up), text);
  }

  private void put(String name, String team, String up, String text) {
    cluster.run(0, "memo", id(name), new Memos.Memo(team, id(up), text, text.length()));
  }

  /** Creates memos that are in the same order by id and by size. The first has the user's name. */
  private void fill(String team, String up) {
    ObjectNode bulk = Json.object();
    for (int i = 0; i < MEMOS; i++) {
      bulk.withArray("commands")
          .addObject()
          .put("id", id(i == MEMOS - 1 ? LAST : "m" + (100 + i)))
          .set("body", command(team, up, i == 0 ? me : "plain"));
    }
    cluster.post(0, "/v1/entities/memo", bulk, "").expect(200);
  }

  private void interruptWith(Runnable writes) {
    interruptWith(memos::onState, writes);
  }

  /**
   * Makes the next read of the memo with the user's name wait for some writes. They must not use
   * HTTP, because the read may hold the node's only I/O thread.
   */
  private void interruptWith(BiConsumer<String, Runnable> trigger, Runnable writes) {
    // The indexes render states too, so they must have caught up.
    for (String query : List.of("", "&index=by-size", "&index=words&search=plain")) {
      await("the indexes")
          .untilAsserted(() -> get("/v1/entities/memo?read=session" + query).expect(200));
    }
    trigger.accept(
        me,
        () -> {
          writes.run();
          interruption.complete(null);
        });
  }

  private Response get(String path) {
    var response = cluster.getAs(me, 0, path);
    return Response.of(response.statusCode(), response.body(), "");
  }

  /** Returns the response to a frame in a new session. */
  private Frame sync(Frame frame) {
    Set<String> can = Capabilities.DEVICE;
    List<Filter> want = List.of(Filter.all("memo", ""));
    Frame hello =
        new Frame.Hello(1, 1, me, "r", "", Map.of(), want, new TreeSet<>(), 0, 0, 0, 0, can);
    JsonNode message = Json.read(FrameCodec.write(List.of(hello, frame)));
    JsonNode response = cluster.postAs(me, 0, "/v1/sync", message).expect(200).body();
    List<Frame> frames = FrameCodec.read(Json.write(response), Limits.DEFAULT);
    return frames.get(frames.size() - 1);
  }

  private void removeAndWrite() {
    leave(me);
    put(LAST, me, "", SECRET);
  }

  @Test
  void aSyncPageHasNoStateAndReportsTheRemainingGroups() {
    fill(me, "");
    interruptWith(this::removeAndWrite);

    Frame.Changes page =
        (Frame.Changes) sync(new Frame.Got(1, null, List.of(), 0, 0, null, List.of()));

    assertThat(page.items().toString()).doesNotContain(SECRET);
    assertThat(page.items()).isEmpty();
    assertThat(page.access().groups()).containsExactly("user:" + me);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "entities/memo?",
        "entities/memo?states=true",
        "entities/memo?count=true",
        "entities/memo?states=true&limit=100&index=by-size",
        "entities/memo?count=true&index=by-size",
        "entities/memo?states=true&limit=100&index=words&search=%s",
        "aggregates/memo?index=by-size&group=1"
      })
  void aListOrQueryIsThatOfAStranger(String query) {
    String path = "/v1/" + query.formatted(me);
    fill(me, "");
    JsonNode asMember =
        await("the indexes").until(() -> get(path), it -> it.status() == 200).body();
    interruptWith(this::removeAndWrite);

    JsonNode interrupted = get(path).expect(200).body();

    assertThat(interrupted).isEqualTo(get(path).expect(200).body()).isNotEqualTo(asMember);
  }

  @Test
  void aListKeepsWhatTheRemainingGroupsMayRead() {
    join("other" + me);
    put("other", "other" + me, "", "kept");
    fill(me, "");
    interruptWith(this::removeAndWrite);

    JsonNode list = get("/v1/entities/memo?states=true").expect(200).body();

    assertThat(list.findValuesAsText("text")).containsExactly("kept");
  }

  @Test
  void aListOmitsTheChildrenOfAnAncestorThatHasLeftTheTeam() {
    put("folder", me, "", "folder");
    put("early", "", "folder", "plain");
    fill("", "folder");
    interruptWith(() -> {
      put("folder", "strangers", "", "folder");
      put(LAST, "", "folder", SECRET);
    });

    JsonNode list = get("/v1/entities/memo?states=true").expect(200).body();

    assertThat(list.findValuesAsText("text")).isEmpty();
  }

  @Test
  void aPublicListOmitsTheChildrenOfAParentThatHasBecomePrivate() {
    put("folder", "all", "", "folder");
    put("early", "", "folder", "plain");
    fill("", "folder");
    interruptWith(() -> {
      put("folder", "strangers", "", "folder");
      put(LAST, "", "folder", SECRET);
    });

    String children = "/v1/public/" + path("memo/" + id("folder")) + "/children?child=memo";
    JsonNode list = cluster.getAnonymously(0, children).expect(200).body();

    assertThat(list.findValuesAsText("text")).isEmpty();
  }

  /** The team gets a tree only after the user has left, while the node walks up from its leaf. */
  private void shareTreeAfterRemoval() {
    put("root", "strangers", "", "root");
    put("folder", "", "root", me);
    put("leaf", "", "folder", SECRET);
    interruptWith(() -> {
      leave(me);
      put("root", me, "", "root");
    });
  }

  @Test
  void aReadOverHttpFindsNothing() {
    shareTreeAfterRemoval();

    get("/v1/entities/" + path("memo/" + id("leaf"))).expect(404);
  }

  @Test
  void aReadOfADeviceFindsNothing() {
    shareTreeAfterRemoval();

    Frame.Answer read = (Frame.Answer) sync(new Frame.Read(1, "memo", id("leaf"), false, null));

    assertThat(read.item().gone()).as("%s", read).isTrue();
  }

  @Test
  void aRoomIsDenied() {
    shareTreeAfterRemoval();

    Frame peers = sync(new Frame.Presence("memo", id("leaf"), Json.object()));

    assertThat(peers).isEqualTo(new Frame.Peers("memo", id("leaf"), List.of(), true));
  }

  @Test
  void aHistoryNeedsTheGroupsOfItsRuleUntilTheEnd() {
    join("auditors");
    put(LAST, me, "", me);
    String history = "/v1/entities/" + path("memo/" + id(LAST)) + "/history";
    get(history).expect(200);
    interruptWith(memos::onEvent, () -> leave("auditors"));

    get(history).expect(403);
  }

  @Test
  void aPastStateNeedsTheGroupsOfTheHistoryRuleUntilTheEnd() {
    join("auditors");
    put(LAST, me, "", me);
    String past = "/v1/entities/" + path("memo/" + id(LAST)) + "/past?at=2100-01-01T00:00:00Z";
    get(past).expect(200);
    interruptWith(() -> leave("auditors"));

    get(past).expect(403);
  }

  @Test
  void theCursorOfConflictsNamesNoEntityThatJoinedTheTeamLater() {
    put("ours", me, "", me);
    put("theirs", "strangers", "", "folder");
    conflict("a", "ours");
    conflict(SECRET, "theirs");
    interruptWith(() -> {
      leave(me);
      put("theirs", me, "", "folder");
    });

    JsonNode page = get("/v1/conflicts?limit=2").expect(200).body();

    assertThat(page).isEqualTo(json("{'conflicts':[],'next':null}"));
  }

  private void conflict(String name, String up) {
    String entity = path("contract/" + id(name));
    String patch = "{'command':'patch','fields':{'%s':'%s'}}";
    String created = cluster.write(0, entity, json(patch, "up", id(up))).expect(200).context();
    cluster.write(0, entity, json(patch, "title", "first")).expect(200);
    cluster.write(0, entity, json(patch, "title", "second"), created).expect(200);
    await("the conflict is listed")
        .until(
            () -> cluster.get(0, "/v1/conflicts").body().findValuesAsText("entity"),
            ids -> ids.contains(id(name)));
  }

  @Test
  void aVerdictDoesNotQuoteTheState() {
    put("folder", me, "", me);
    put(LAST, "", "folder", "plain");
    cluster.settle();
    assertThat(refusal(1).why()).isEqualTo("the memo says: plain");
    interruptWith(() -> {
      leave(me);
      put(LAST, "", "folder", SECRET);
    });

    Verdict verdict = refusal(2);

    assertThat(verdict.is()).isEqualTo(Verdict.Is.REFUSED);
    assertThat(verdict.why()).doesNotContain(SECRET);
  }

  private Verdict refusal(long number) {
    WriteItem write =
        new WriteItem(
            new WriteName("r", number),
            "memo",
            id(LAST),
            command("", "folder", Memos.REFUSED),
            "",
            List.of(),
            0,
            WriteItem.Corrected.STEADY,
            0,
            0,
            "");
    Frame verdicts = sync(new Frame.Write(number, Long.MAX_VALUE, List.of(write), null));
    return ((Frame.Verdicts) verdicts).items().get(0);
  }
}
