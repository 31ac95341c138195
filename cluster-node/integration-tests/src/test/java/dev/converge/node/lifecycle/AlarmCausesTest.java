package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.Deployment.BUILT_IN;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.NodeBuilder;
import dev.converge.node.cli.Tmpfs;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.metrics.Promtool;
import dev.converge.node.region.TestPostgres;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.Upcaster;
import dev.converge.projection.ConvergeSource;
import dev.converge.projection.JdbcProjections;
import dev.converge.replica.clock.MachineClock;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongBinaryOperator;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.apache.pekko.actor.typed.Props;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Real faults, each of which must make the shipped rules fire on a node's scrape. */
@Tag("integration")
class AlarmCausesTest {
  private static final long WRONG = Duration.ofDays(40).toMillis();

  @TempDir private Path folder;
  private final TestClock clock = TestClock.inThePast();
  private ClockedCluster cluster;
  private Operator operator;

  record Add(long by) {}

  /** Adds with a function, and refuses to add nothing. */
  static class Sum extends ReplicatedEntity<Add, Add, Long> {
    private final LongBinaryOperator plus;

    Sum(LongBinaryOperator plus) {
      this.plus = plus;
    }

    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Effect<Add> onCommand(Long sum, Add add) {
      return add.by() == 0 ? Effect.refuse("nothing to add") : Effect.persist(add);
    }

    @Override
    public Long onEvent(Long sum, Add add, EventContext context) {
      return plus.applyAsLong(sum, add.by());
    }
  }

  private static EntityType<Add, Add, Long> sum(String name, LongBinaryOperator plus) {
    return EntityType.of(name, Add.class, id -> new Sum(plus));
  }

  private static Deployment with(UnaryOperator<NodeBuilder> how) {
    return new Deployment(BUILT_IN.offers(), how);
  }

  private void create(int size) {
    cluster = new ClockedCluster(folder, size, clock, () -> Lifecycle.UNFLUSHED);
    operator = new Operator(cluster);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void assertAlerts(int node, String... kinds) throws Exception {
    Promtool.awaitAlerts(folder, cluster.uri(node, ""), kinds);
  }

  private void increment(int node, String query) {
    operator.eventually(() -> operator.increment(node, "c", query).expect(200));
  }

  private void updateJournal(int node, String sql) throws SQLException {
    String url = "jdbc:sqlite:" + cluster.dataFolder(node).resolve("journal.db");
    try (Connection connection = DriverManager.getConnection(url);
        Statement statement = connection.createStatement()) {
      statement.execute(sql);
    }
  }

  private static void copy(Path from, Path to) throws Exception {
    try (Stream<Path> files = Files.walk(from)) {
      for (Path file : files.toList()) {
        Files.copy(file, to.resolve(from.relativize(file)));
      }
    }
  }

  private void putBack(int node, Path copy) throws Exception {
    NodeGroup.delete(cluster.dataFolder(node));
    copy(copy, cluster.dataFolder(node));
    cluster.forgetAcknowledgements();
  }

  @Test
  void aDiskFillsUp() throws Exception {
    try (Tmpfs disk = Tmpfs.mount(folder.resolve("disk"), 64)) {
      cluster = new ClockedCluster(disk.root(), 1, clock, () -> DatabaseConfig.DEFAULT);
      cluster.start(BUILT_IN, 0);
      disk.leave(5 << 20);
      assertAlerts(0, "disk-low");
      disk.leave(0);
      assertAlerts(0, "disk-full");
      disk.free();
      cluster.close();
    }
  }

  @Test
  void anApplicationHasBugs() throws Exception {
    AtomicLong calls = new AtomicLong();
    var failing =
        sum("failing", Long::sum)
            .withStates()
            .withFinalHook(
                event -> CompletableFuture.failedFuture(new IllegalStateException("a bug")))
            .timer(
                "refused", state -> Optional.of(Instant.EPOCH).filter(at -> state > 0), new Add(0));
    var random = sum("random", (sum, by) -> calls.incrementAndGet()).withStates();
    create(1);
    cluster.start(
        with(node ->
            node.serve(failing).serve(random).settings(JdbcProjections.settings("h2-dialect"))),
        0);
    cluster.run(0, "failing", "a", new Add(1));
    cluster.run(0, "random", "a", new Add(1));
    var system = cluster.node(0).system();
    var projection =
        JdbcProjections.behavior(
            system,
            "failing",
            ConvergeSource.of(cluster.node(0).entities(), failing),
            () -> DriverManager.getConnection("jdbc:h2:" + folder.resolve("read-model")),
            (connection, change) -> {
              throw new SQLException("a bug");
            });
    system.systemActorOf(projection, "projection", Props.empty());

    assertAlerts(0, "hook", "timer", "differing", "projection");
  }

  @Test
  void concurrentEventsBreakAnInvariant() throws Exception {
    var once = sum("once", (sum, by) -> Math.addExact(sum, by));
    create(2);
    cluster.start(with(node -> node.serve(once)), 0, 1);
    cluster.node(0).faults().cut(Set.of("node-2"));
    cluster.run(0, "once", "a", new Add(Long.MAX_VALUE));
    cluster.run(1, "once", "a", new Add(Long.MAX_VALUE));
    cluster.node(0).faults().heal();
    cluster.settle();
    cluster.read(0, "once/a").expect(200);

    assertAlerts(0, "set-aside");
  }

  @Test
  void nodesRunDifferentCode() throws Exception {
    var plain = sum("sum", Long::sum).withStates();
    EntityType<Add, Add, Long> newer =
        EntityType.<Add, Add, Long>of(
                "sum",
                Add.class,
                id ->
                    new Sum(Long::sum) {
                      @Override
                      public int schemaVersion() {
                        return 2;
                      }
                    })
            .withStates()
            .withUpcaster(
                1,
                Upcaster.json(event -> {
                  throw new IllegalArgumentException("a bug");
                }));
    create(2);
    cluster.launch(1, with(node -> node.serve(plain)));
    cluster.start(with(node -> node.serve(newer)), 0);
    cluster.run(0, "sum", "a", new Add(1));
    operator.eventually(() -> cluster.read(1, "sum/a").expect(200));
    assertAlerts(1, "parked");

    cluster.run(1, "sum", "old", new Add(1));
    operator.eventually(() -> cluster.get(0, "/v1/entities/sum/old").expect(503));
    assertAlerts(0, "incompatible");

    cluster.stop(1);
    cluster.start(with(node -> node.serve(newer.linearizable())), 1);
    assertAlerts(0, "linearizable-mismatch");
  }

  @Test
  void theJournalHasADamagedRow() throws Exception {
    create(2);
    cluster.start(BUILT_IN, 0, 1);
    cluster.stop(1);
    increment(0, "");
    cluster.stop(0);
    updateJournal(0, "UPDATE event_log SET crc = crc + 1 WHERE persistence_id = 'counter|c'");
    cluster.launch(0);
    cluster.get(0, "/v1/entities/counter/c").expect(503);

    assertAlerts(0, "damaged");

    // Without a checksum, as early releases wrote rows, only the receiver notices.
    cluster.stop(0);
    updateJournal(
        0,
        "UPDATE event_log SET crc = NULL, event_payload = substr(event_payload, 1, length(event_payload) - 1) WHERE persistence_id = 'counter|c'");
    cluster.launch(0);
    cluster.launch(1);
    assertAlerts(1, "link-damaged");
  }

  @Test
  void aClockIsAhead() throws Exception {
    AtomicLong error = new AtomicLong();
    var timed =
        sum("timed", Long::sum).withStates().timer("never", state -> Optional.empty(), new Add(0));
    Deployment right = with(node -> node.serve(timed));
    Deployment wrong =
        with(
            node -> node.serve(timed).clock((MachineClock) () -> clock.wallMillis() + error.get()));
    create(3);
    cluster.launch(2, wrong);
    cluster.start(right, 0, 1);
    cluster.settle();
    error.set(WRONG);
    assertAlerts(2, "clock-ahead", "timers-paused");

    cluster.close();
    cluster.launch(2, wrong);
    increment(2, "");
    cluster.stop(2);
    cluster.start(right, 0, 1, 2);
    assertAlerts(0, "events-ahead");
  }

  @Test
  void theClockOfAReplacementIsBehind() throws Exception {
    create(3);
    cluster.start(BUILT_IN, 0, 1, 2);
    var increment = json("{'type':'gcounter','op':'increment','by':1}");
    operator.eventually(
        () -> cluster.post(2, "/v1/data/k?write=all&timeout=2s", increment, "").expect(200));
    cluster.stop(2);
    cluster.wipe(2);
    cluster.launch(2, with(node -> node.clock((MachineClock) () -> clock.wallMillis() - WRONG)));

    assertAlerts(0, "store-peer-ignored");
  }

  @Test
  void nodesAreDown() throws Exception {
    create(3);
    cluster.settings("converge.replicas.suspend-after = 10s");
    cluster.start(BUILT_IN, 0, 1, 2);
    cluster.stop(2);
    assertAlerts(0, "member-suspended");

    cluster.stop(1);
    increment(0, "");
    clock.advance(Duration.ofMinutes(30));
    increment(0, "");
    assertAlerts(0, "journal-growing");

    cluster.stop(0);
    Reboot.imitate(cluster.dataFolder(0));
    cluster.launch(0);
    assertAlerts(0, "checking");
  }

  @Test
  void aNewNodeFindsNoPeer() throws Exception {
    create(2);
    cluster.launch(0);

    assertAlerts(0, "joining");
  }

  @Test
  void aRetiredNodeHasWritesThatItsCodeCannotRecover() throws Exception {
    Deployment working = with(node -> node.serve(sum("sum", Long::sum)));
    create(3);
    cluster.start(working, 0, 1, 2);
    cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
    cluster.run(2, "sum", "a", new Add(1));
    cluster.stop(2);
    cluster.forgetAcknowledgements();
    operator.eventually(() ->
        cluster.post(0, "/v1/replicas/retire", json("{'replicas':['node-3']}"), "").expect(200));
    cluster.launch(2, working);
    assertAlerts(2, "fenced");

    cluster.stop(2);
    EntityType<Add, Add, Long> broken =
        EntityType.of(
            "sum",
            Add.class,
            id -> {
              if (id.equals("a")) {
                throw new IllegalStateException("a bug");
              }
              return new Sum(Long::sum);
            });
    cluster.launch(2, with(node -> node.serve(broken)));
    assertAlerts(2, "unrecovered");
  }

  @Test
  void nodesThatRanAloneMeet() throws Exception {
    create(2);
    for (int node : List.of(0, 1)) {
      cluster.configureWithoutPeers(node);
      cluster.launch(node);
      increment(node, "");
      cluster.stop(node);
    }
    cluster.configureWithoutPeers();
    cluster.launch(0);
    cluster.launch(1);

    assertAlerts(0, "foreign-peer");
  }

  /** Gives each of two nodes another version of the third's log, and stops all three. */
  private void writeOnAnOlderCopy() throws Exception {
    create(3);
    cluster.start(BUILT_IN, 0, 1, 2);
    cluster.settle();
    cluster.close();
    Path copy = folder.resolve("copy");
    copy(cluster.dataFolder(2), copy);
    for (int witness : List.of(0, 1)) {
      putBack(2, copy);
      cluster.launch(witness);
      cluster.launch(2);
      for (int write = 0; write <= witness; write++) {
        increment(2, "?write=majority");
      }
      cluster.close();
    }
  }

  @Test
  void twoMembersHaveDifferentVersionsOfALog() throws Exception {
    writeOnAnOlderCopy();
    cluster.launch(0);
    cluster.launch(1);

    assertAlerts(0, "forked-log");
    assertEndsWithJournalOf(1, 0, "forked-log");
  }

  @Test
  void aPeerHasAnotherVersionOfANodesOwnLog() throws Exception {
    writeOnAnOlderCopy();
    cluster.launch(0);
    cluster.launch(2);

    assertAlerts(2, "link-contradiction");
    assertEndsWithJournalOf(0, 2, "link-contradiction");
  }

  /** The alarm's remedy would give up the only journal that is left. */
  private void assertEndsWithJournalOf(int peer, int node, String kind) {
    cluster.stop(peer);
    cluster.wipe(peer);
    cluster.launch(peer);
    Waits.await("the end of the alarm " + kind)
        .untilAsserted(() ->
            assertThat(
                    cluster.get(node, "/v1/status").body().path("alarms").findValuesAsText("kind"))
                .doesNotContain(kind));
  }

  @Test
  void aRetirementIsForcedOnBothSidesOfANetworkPartition() throws Exception {
    create(2);
    cluster.start(BUILT_IN, 0, 1);
    cluster.settle();
    cluster.node(0).faults().cut(Set.of("node-2"));
    for (int node : new int[] {0, 1}) {
      JsonNode other = json("{'replicas':['%s'],'force':true}", cluster.name(1 - node));
      cluster.post(node, "/v1/replicas/retire", other, "").expect(200);
    }
    cluster.node(0).faults().heal();

    assertAlerts(0, "forked-membership");
    assertAlerts(1, "forked-membership");
  }

  @Test
  void twoOfThreeMembersLoseTheirDisks() throws Exception {
    create(3);
    cluster.start(BUILT_IN, 0, 1, 2);
    increment(0, "?write=final");
    for (int node : new int[] {1, 2}) {
      cluster.stop(node);
      cluster.wipe(node);
    }
    cluster.launch(1);
    cluster.launch(2);

    assertAlerts(0, "majority-lost");
    assertThat(operator.awaitAlarm(0, "majority-lost")).contains("retire --force node-2 node-3");
  }

  @Test
  void aMemberReturnsToACopyFromBeforeACompaction() throws Exception {
    create(2);
    cluster.start(BUILT_IN, 0, 1);
    cluster.settle();
    cluster.stop(1);
    Path copy = folder.resolve("copy");
    copy(cluster.dataFolder(1), copy);
    cluster.start(BUILT_IN, 1);
    cluster.writeAll(0, "counter/c", Collections.nCopies(110, json("{'command':'increment'}")));
    cluster.settle();
    cluster.read(0, "counter/c");
    cluster.awaitRelease(0);
    cluster.stop(0);
    cluster.start(BUILT_IN, 0);
    cluster.pass(Duration.ofHours(4));
    cluster.pass(Duration.ofDays(7));
    cluster.awaitCompaction(0, "counter/c");
    cluster.stop(1);
    putBack(1, copy);
    cluster.launch(1);

    assertAlerts(0, "link-compacted");
  }

  @Test
  void thePartitionsOfANodeAreMissingOrDiffer() throws Exception {
    create(2);
    cluster.settings("converge.partitions.count = 2");
    cluster.start(BUILT_IN, 0, 1);
    cluster.close();
    Files.move(cluster.dataFolder(0).resolve("partitions/0"), folder.resolve("aside"));
    cluster.launch(0);
    assertAlerts(0, "partition-unavailable");

    cluster.wipe(1);
    cluster.settings("converge.partitions.count = 4");
    assertThatThrownBy(() -> cluster.launch(1)).hasMessageContaining("count = 4");
    assertAlerts(0, "layout-mismatch");
  }

  @Test
  void postgresqlLosesCommitsAndThenRefusesConnections() throws Exception {
    List<String> urls = new CopyOnWriteArrayList<>();
    cluster =
        new ClockedCluster(
            folder,
            1,
            clock,
            () -> {
              DatabaseConfig database = LifecycleTest.newDatabase();
              urls.add(database.url());
              return database;
            });
    operator = new Operator(cluster);
    cluster.restartEndedNodes();
    cluster.start(BUILT_IN, 0);
    increment(0, "");
    TestPostgres.execute(
        urls.get(0),
        "UPDATE log_head SET commits = commits - 1, next_position = next_position - 1, next_lsn = next_lsn - 1;"
            + " DELETE FROM event_log WHERE position >= (SELECT next_position FROM log_head)");
    increment(0, "");
    assertAlerts(0, "lost-commits");

    String name = urls.get(0).substring(urls.get(0).lastIndexOf('/') + 1);
    TestPostgres.execute(
        TestPostgres.newDatabase(), "ALTER DATABASE " + name + " ALLOW_CONNECTIONS false");
    TestPostgres.execute(
        TestPostgres.newDatabase(),
        "SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = '" + name + "'");
    assertAlerts(0, "database-unavailable");
  }
}
