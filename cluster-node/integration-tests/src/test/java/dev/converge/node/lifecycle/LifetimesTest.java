package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.builtin.Document;
import dev.converge.entity.internal.types.Keys;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeInternals;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.entity.Cart;
import dev.converge.node.json.Json;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.testing.Desk;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.SoundFastPaths;
import dev.converge.replica.journal.JournalDatabase;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.IntPredicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.io.TempDir;

/**
 * Lifetimes on real nodes and a simulated clock. {@link Tickets} adds them to the lifecycle test.
 */
@Tag("integration")
@Tag("any-partitions")
@ExtendWith(SoundFastPaths.class)
class LifetimesTest {
  private static final String MONTH = "{ expire-after = 30d, purge-after = 30d }";
  private static final JsonNode GONE = json("{'fields':{},'deleted':true}");

  @TempDir private Path folder;
  private final TestClock clock = TestClock.inThePast();
  private ClockedCluster cluster;

  @AfterEach
  void stop() {
    cluster.close();
  }

  @Test
  void aDocumentExpiresIsPurgedAndLeavesOnlyItsVersion() throws Exception {
    documentsLifeOn(Lifecycle.SQLITE);
  }

  @Test
  void theSameHoldsOnPostgresql() throws Exception {
    documentsLifeOn(LifecycleTest::newDatabase);
  }

  private void documentsLifeOn(Supplier<DatabaseConfig> databases) throws Exception {
    Deployment lifetimes = deployment("note " + MONTH);
    cluster = new ClockedCluster(folder, 3, clock, databases);
    cluster.start(lifetimes, 0, 1, 2);
    byte[] secret = new byte[150];
    new Random(1).nextBytes(secret);
    patch(0, "note/n", "secret", HexFormat.of().formatHex(secret));
    String context = patch(1, "note/n", "other", "second").context();
    patch(0, "offer/o", "a", "1");
    patch(0, "offer/o", "a", "2");
    cluster.settle();

    cluster.pass(Duration.ofDays(31));
    awaitEverywhere("the expiry", node -> state(node, "note/n").equals(GONE));
    assertThat(note(0).fields()).containsKeys("secret", "other");
    cluster.pass(Duration.ofDays(31));
    awaitForDays("the purge", node -> note(node).isPurged());
    cluster.pass(Duration.ofDays(31));
    awaitForDays("compaction", node -> rows(node, "note/n") == 0);

    for (int node : cluster.running()) {
      JournalDatabase journal = journal(node, "n");
      assertThat(journal.marks("note|n")).isEmpty();
      assertThat(journal.checkpoints("note|n"))
          .singleElement()
          .as("the snapshot of three writers, which has no room for the secret")
          .satisfies(it -> assertThat(it.bytes()).hasSizeLessThan(110));
      assertThat(rows(node, "offer/o")).as("a type without a lifetime").isEqualTo(2);
    }
    JsonNode version = cluster.read(0, "note/n").body().path("version");

    // The first node restarts, and the second gets a copy.
    cluster.stop(0);
    cluster.start(lifetimes, 0);
    cluster.stop(1);
    cluster.wipe(1);
    cluster.start(lifetimes, 1);
    for (int node : cluster.running()) {
      assertThat(cluster.read(node, "note/n").body().path("version").size())
          .isEqualTo(version.size());
      assertThat(state(node, "note/n")).isEqualTo(GONE);
      Response late = cluster.write(node, "note/n", command("other", "late"), context);
      assertThat(late.body().path("type").asText()).isEqualTo("/problems/stale-context");
      Response restore = cluster.write(node, "note/n", json("{'command':'restore'}"));
      assertThat(restore.expect(422).body().path("detail").asText()).contains("was purged");
    }
    JsonNode next = patch(0, "note/n", "title", "new").body().path("version");
    assertThat(events(next)).as("no dot is reused").isEqualTo(events(version) + 1);
    assertThat(state(1, "note/n")).isEqualTo(json("{'fields':{'title':'new'},'deleted':false}"));
  }

  @Test
  void aCartIsKeptWholeByALateChangeAndIsEmptyForOthers() {
    start(2, deployment("cart " + MONTH));
    add(0, "cart/late", "tea");
    add(0, "cart/new", "tea");
    add(0, "cart/gone", "tea");
    cluster.settle();
    String late = cluster.read(1, "cart/late").context();
    String gone = cluster.read(1, "cart/gone").context();
    cluster.pass(Duration.ofDays(31));
    for (String cart : List.of("cart/late", "cart/new", "cart/gone")) {
      awaitEverywhere("the expiry", node -> state(node, cart).path("items").isEmpty());
    }

    cluster.write(1, "cart/late", json("{'command':'add','item':'milk'}"), late).expect(200);
    add(1, "cart/new", "milk");
    assertThat(state(0, "cart/late").path("items")).isEqualTo(json("{'milk':1,'tea':1}"));
    assertThat(state(0, "cart/new").path("items")).isEqualTo(json("{'milk':1}"));

    cluster.pass(Duration.ofDays(31));
    awaitForDays(
        "the purge",
        node -> ((Cart.State) peek(cluster.node(node), "cart", "gone")).items().isEmpty());
    Response held = cluster.write(0, "cart/gone", json("{'command':'add','item':'milk'}"), gone);
    assertThat(held.body().path("type").asText()).isEqualTo("/problems/stale-context");
  }

  @Test
  void nothingExpiresWhileOneNodeHasAShorterSetting() {
    Deployment intended = deployment("note { expire-after = 30d }, offer { expire-after = 1h }");
    Deployment mistyped =
        deployment("note { expire-after = 30minutes }, offer { expire-after = 1h }");
    start(2, intended);
    cluster.stop(1);
    cluster.start(mistyped, 1);
    patch(1, "note/n", "a", "1");
    // Later offers expire after the note would have, at whichever node.
    for (int round = 0; round < 3; round++) {
      String offer = "offer/" + round;
      patch(1, offer, "a", "1");
      cluster.pass(Duration.ofHours(2));
      awaitEverywhere("the expiry of an agreed type", node -> state(node, offer).equals(GONE));
    }
    for (int node : cluster.running()) {
      assertThat(note(node).status()).isEqualTo(Document.Status.LIVE);
      assertThat(cluster.get(node, "/v1/status").body().findValue("typeDifferences").toString())
          .contains("expires after PT30M");
    }

    cluster.stop(0);
    cluster.start(mistyped, 0);
    awaitEverywhere("the expiry", node -> state(node, "note/n").equals(GONE));
    cluster.write(0, "note/n", json("{'command':'restore'}")).expect(200);
    assertThat(state(1, "note/n")).isEqualTo(json("{'fields':{'a':'1'},'deleted':false}"));
  }

  @Test
  void aClockThatJumpsAheadAtOneNodeExpiresNothing() {
    Deployment right = deployment("note " + MONTH + ", offer { expire-after = 1minutes }");
    AtomicLong ahead = new AtomicLong();
    cluster = new ClockedCluster(folder, 3, clock, Lifecycle.SQLITE);
    cluster.start(right, 0, 1, 2);
    cluster.stop(2);
    cluster.start(
        new Deployment(
            right.offers(),
            node -> right.types().apply(node).clock(() -> clock.wallMillis() + ahead.get())),
        2);
    for (int i = 0; i < 12; i++) {
      patch(0, "note/" + i, "a", "1");
    }
    patch(0, "offer/o", "a", "1");
    cluster.settle();

    ahead.set(Duration.ofDays(400).toMillis());
    await("the alarm")
        .until(() -> cluster.metrics(2).matches("(?s).*converge_lifetime_paused [1-9].*"));
    clock.advance(Duration.ofMinutes(2));
    await("an expiry that is due")
        .until(() -> stored(cluster.node(0), "offer", "o").status() == Document.Status.DELETED);
    ahead.set(0);
    await("writes at the corrected node")
        .until(
            () -> cluster.write(2, "counter/c", json("{'command':'increment'}")).status() == 200);
    cluster.settle();
    for (int node : cluster.running()) {
      assertThat(cluster.states(node, "note")).hasSize(12);
    }
  }

  @Test
  void anOpenConflictKeepsADocumentUntilItIsDecided() {
    start(1, deployment("contract " + MONTH));
    String context = patch(0, "contract/open", "a", "1").context();
    patch(0, "contract/open", "a", "2");
    cluster.write(0, "contract/open", command("a", "3"), context).expect(200);
    patch(0, "contract/plain", "a", "1");
    cluster.pass(Duration.ofDays(31));
    awaitEverywhere("the expiry", node -> state(node, "contract/plain").equals(GONE));
    cluster.pass(Duration.ofDays(31));
    awaitForDays("the purge", node -> stored(cluster.node(0), "contract", "plain").isPurged());
    assertThat(state(0, "contract/open").path("deleted").asBoolean()).isFalse();
    assertThat(rows(0, "contract/open")).isEqualTo(3);
  }

  @Test
  void aDeletionIsPurgedOnlyWhenEveryNodeHasHadItForTheOfflineHorizon() {
    Deployment lifetimes = deployment("note.purge-after = 30d");
    start(2, lifetimes);
    patch(0, "note/n", "a", "1");
    cluster.settle();
    cluster.stop(1);
    cluster.write(0, "note/n", json("{'command':'delete'}")).expect(200);
    cluster.pass(Duration.ofDays(29));
    cluster.start(lifetimes, 1);
    cluster.pass(Duration.ofDays(2));
    Pattern attempt = Pattern.compile("converge_lifetime_attempts_total\\{.*\\} [1-9]");
    awaitEverywhere("an attempt", node -> attempt.matcher(cluster.metrics(node)).find());
    assertThat(note(0).fields()).containsKey("a");
    cluster.pass(Duration.ofDays(28));
    awaitForDays("the purge", node -> note(node).isPurged());
  }

  @Test
  void underRulesAPurgedDocumentLeavesAnAbsentDeviceAndAdmitsNobody() throws Exception {
    try (Accounts accounts = new Accounts(folder)) {
      cluster = new ClockedCluster(folder, 1, clock, Lifecycle.SQLITE, accounts);
      cluster.settings(
          """
          converge.access.page {
            readers = "has(doc.owner) ? ['user:' + doc.owner] : ['user:ann', 'user:bob']"
            create = "true", delete = "true", history = "true"
          }
          """);
      cluster.start(deployment("page " + MONTH), 0);
      patch(0, "page/p", "owner", "ann");
      try (UserDevice device = new UserDevice(cluster, "ann", "phone", 0, false)) {
        await("the page").until(() -> synced(device).containsKey("page/p"));
        device.setOnline(false);
        cluster.pass(Duration.ofDays(31));
        awaitEverywhere("the expiry", node -> state(node, "page/p").equals(GONE));
        cluster.pass(Duration.ofDays(31));
        awaitForDays("the purge", node -> stored(cluster.node(0), "page", "p").isPurged());
        assertThat(cluster.getAs("bob", 0, "/v1/entities/page/p/history").statusCode())
            .isIn(403, 404);
        assertThat(
                cluster.postAs("bob", 0, "/v1/entities/page/p", command("owner", "bob")).status())
            .isIn(403, 404);
        cluster.pass(Duration.ofDays(31));
        awaitForDays("compaction", node -> rows(node, "page/p") == 0);
        device.moveTo(0);
        await("the removal").until(() -> synced(device).isEmpty());
      }
    }
  }

  private static Map<String, JsonNode> synced(UserDevice device) {
    device.trySync();
    return device.contents();
  }

  /** The reads fold the journal, so some of them run between a snapshot and the removal of rows. */
  @Test
  void readsDuringCompactionMissNoEvent() {
    start(1, deployment("counter {}"));
    List<String> ids = IntStream.range(0, 500).mapToObj(id -> "c" + id).toList();
    ObjectNode bulk = Json.object();
    ids.forEach(id ->
        bulk.withArray("commands")
            .addObject()
            .put("id", id)
            .set("body", json("{'command':'increment'}")));
    for (int round = 0; round < 4; round++) {
      cluster.post(0, "/v1/entities/counter", bulk, "").expect(200);
    }
    cluster.settle();
    cluster.stop(0);
    cluster.start(deployment("counter {}"), 0);
    Object four = peek(cluster.node(0), "counter", "c0");
    await("compaction")
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          cluster.pass(Duration.ofDays(2));
          assertThat(ids).allMatch(id -> peek(cluster.node(0), "counter", id).equals(four));
          return ids.stream().allMatch(id -> rows(0, "counter/" + id) == 0);
        });
  }

  @Test
  void longHistoriesAreCompactedWhetherTheirEntitiesAreBusyOrIdle() {
    start(1, deployment("counter {}"));
    JsonNode increment = json("{'command':'increment'}");
    for (String counter : List.of("counter/busy", "counter/idle")) {
      cluster.writeAll(0, counter, Collections.nCopies(600, increment));
      cluster.settle();
      cluster.read(0, counter);
    }
    cluster.awaitRelease(0);
    cluster.stop(0); // which writes their snapshots
    cluster.start(deployment("counter {}"), 0);
    cluster.write(0, "counter/idle", increment).expect(200);
    cluster.pass(Duration.ofDays(29));
    cluster.write(0, "counter/busy", increment).expect(200);
    awaitForDays(
        "compaction", node -> rows(0, "counter/idle") == 0 && rows(0, "counter/busy") == 1);
    assertThat(state(0, "counter/idle")).isEqualTo(state(0, "counter/busy"));
    assertThat(state(0, "counter/idle").toString()).contains("601");
  }

  @Test
  void aCustomTypeAndAnActorRunTheirOwnCommands() {
    var desks =
        Desk.TYPE.expireAfter(
            Duration.ofDays(10), sum -> sum.orElse(0L) < 1_000, Desk.Remind.INSTANCE);
    start(2, new Deployment(Resolver.FIELD_MERGE, node -> node.serve(Draft.TYPE).host(desks)));
    cluster.run(0, "desk", "d", Desk.Remind.INSTANCE);
    await("the actor's event").until(() -> rows(0, "desk/d") == 1);
    cluster.run(0, "desk", "d", new Desk.Add(-999, cluster.node(0).system().ignoreRef()));
    for (String id : List.of("late", "gone")) {
      cluster.run(0, "draft", id, new Draft.Write("a"));
    }
    cluster.settle();
    String late = cluster.read(0, "draft/late").context();

    cluster.pass(Duration.ofDays(15));
    awaitEverywhere("the expiry", node -> draft(node, "late").text().live().isEmpty());
    awaitEverywhere("the actor's command", node -> rows(node, "desk/d") >= 3);
    cluster.write(1, "draft/late", json("{'command':'write','line':'b'}"), late).expect(200);
    cluster.replicate();
    assertThat(draft(0, "late").text().live()).contains("ab");

    cluster.pass(Duration.ofDays(31));
    awaitForDays("the purge", node -> draft(node, "gone").text().value() == null);
    cluster.pass(Duration.ofDays(31));
    awaitForDays("compaction", node -> rows(node, "draft/gone") + rows(node, "desk/d") == 0);
  }

  private void start(int nodes, Deployment deployment) {
    cluster = new ClockedCluster(folder, nodes, clock, Lifecycle.SQLITE);
    cluster.start(deployment, IntStream.range(0, nodes).toArray());
  }

  private static Deployment deployment(String lifetimes) {
    String settings = "converge { lifetimes { %s }, timers.takeover-delay = 100ms }";
    return new Deployment(
        Resolver.FIELD_MERGE,
        node -> node.settings(ConfigFactory.parseString(settings.formatted(lifetimes))));
  }

  /** Lets minutes pass until a condition holds at every node. */
  private void awaitEverywhere(String what, IntPredicate holds) {
    awaitEverywhere(what, Duration.ofMinutes(1), holds);
  }

  /** After a jump of the clock, a node may date the start of the offline horizon days too late. */
  private void awaitForDays(String what, IntPredicate holds) {
    awaitEverywhere(what, Duration.ofHours(12), holds);
  }

  private void awaitEverywhere(String what, Duration step, IntPredicate holds) {
    for (int node : cluster.running()) {
      await(what + " at " + cluster.name(node))
          .pollInterval(Duration.ofMillis(200))
          .until(() -> {
            boolean isMet = holds.test(node);
            if (!isMet) {
              cluster.pass(step);
            }
            return isMet;
          });
    }
  }

  private static JsonNode command(String field, String value) {
    return json("{'command':'patch','fields':{'%s':'%s'}}", field, value);
  }

  private Response patch(int node, String entity, String field, String value) {
    cluster.replicate();
    return cluster.write(node, entity, command(field, value)).expect(200);
  }

  private void add(int node, String cart, String item) {
    cluster.write(node, cart, json("{'command':'add','item':'%s'}", item)).expect(200);
  }

  private JsonNode state(int node, String entity) {
    return cluster.read(node, entity).expect(200).body().path("state");
  }

  private static long events(JsonNode version) {
    return version.valueStream().mapToLong(JsonNode::asLong).sum();
  }

  private Document.State note(int node) {
    return stored(cluster.node(node), "note", "n");
  }

  private Draft.State draft(int node, String id) {
    return (Draft.State) peek(cluster.node(node), "draft", id);
  }

  /** Returns a document with the fields that a deletion hides. */
  static Document.State stored(ConvergeNode node, String type, String id) {
    return (Document.State) peek(node, type, id);
  }

  private static Object peek(ConvergeNode node, String type, String id) {
    return node.entities().peek(node.entities().hostedTypes().get(type), id).orElseThrow();
  }

  private JournalDatabase journal(int node, String id) {
    return NodeInternals.partitions(cluster.node(node)).of(id).database();
  }

  private int rows(int node, String entity) {
    String[] name = entity.split("/", 2);
    return journal(node, name[1]).entityRows(Keys.key(name[0], name[1]), 0, 100).size();
  }
}
