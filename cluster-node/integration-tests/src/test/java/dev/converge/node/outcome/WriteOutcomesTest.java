package dev.converge.node.outcome;

import static dev.converge.node.outcome.Callers.Is.DONE;
import static dev.converge.node.outcome.Callers.Is.NOT_DONE;
import static dev.converge.node.outcome.Callers.Is.UNKNOWN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.client.ConvergeClient;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.QueuedWrite;
import dev.converge.engine.event.OriginId;
import dev.converge.node.json.Json;
import dev.converge.node.outcome.Callers.Caller;
import dev.converge.node.outcome.Callers.Is;
import dev.converge.node.outcome.Callers.Payment;
import dev.converge.node.outcome.Callers.Report;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.Key;
import dev.converge.node.store.QuorumNotReachedException;
import dev.converge.node.store.StoreType;
import dev.converge.node.testing.LockedDatabases;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.node.testkit.KitInternals;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import java.net.http.HttpRequest;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Fails each step of a write's path, before and after the commit, for each kind of caller. What is
 * reported as not done has no effect, also after healing. What is reported as unknown has exactly
 * one effect after a retry with the key that its caller was given.
 */
@Tag("integration")
class WriteOutcomesTest {
  private static final RunOptions PATIENT = RunOptions.DEFAULT.withLimit(Waits.LIMIT);

  private static ClusterTestKit cluster;
  private static LossyProxy proxy;
  private static ConvergeClient client;
  private static ConvergeClient clientOfSecond;

  @TempDir Path folder;

  @BeforeAll
  static void start() throws Exception {
    cluster =
        ClusterTestKit.builder(3)
            .settings("converge.entities.ask-timeout = 2s")
            // An isolated node would restart for its return, and its callers would lose it.
            .settings("converge.replicas.suspend-after = off")
            .configure(node ->
                node.serve(new Till.Served(Till.PLAIN, true))
                    .serve(new Till.Served(Till.LINEARIZABLE, true)))
            .start();
    proxy = new LossyProxy(cluster.uri(1));
    client =
        ConvergeClient.builder().nodes(List.of(proxy.uri())).timeout(Duration.ofSeconds(4)).build();
    clientOfSecond = ConvergeClient.builder().nodes(List.of(cluster.uri(2))).build();
    // Linearizable commands and batches need cluster formats that only all nodes can switch on.
    Waits.await("a linearizable command is done")
        .until(() ->
            Callers.local(till(1, Till.LINEARIZABLE, "first").run(new Till.Pay(2), PATIENT)).is()
                == DONE);
  }

  @AfterAll
  static void stop() throws Exception {
    client.close();
    clientOfSecond.close();
    proxy.close();
    cluster.close();
  }

  static Stream<Step> stepsOfEntities() {
    return Stream.of(
        new Step("none", Set.of(DONE), "local", ids -> () -> {}),
        new Step("loading", Set.of(NOT_DONE), "local", Step.throwsIn("factory")),
        new Step("queue", Set.of(NOT_DONE), "local", WriteOutcomesTest::queuedBehindCommit),
        new Step("command-handler", Set.of(NOT_DONE), "local", Step.throwsIn("command")),
        new Step("slow-command-handler", Set.of(NOT_DONE, UNKNOWN), "local", Step::slowHandler),
        new Step("encoding", Set.of(NOT_DONE), "local", Step.throwsIn("event")),
        new Step("event-handler", Set.of(NOT_DONE), "local", Step.throwsIn("apply")),
        new Step("failed-commit", Set.of(UNKNOWN), "local", ids -> failingJournal()),
        new Step("slow-commit", Set.of(UNKNOWN), "local", ids -> locked("journal.db")),
        new Step("replication", Set.of(DONE), "majority", WriteOutcomesTest::isolated),
        new Step("finality", Set.of(DONE), "final", WriteOutcomesTest::isolated),
        new Step("linearizable-decision", Set.of(UNKNOWN), "local", WriteOutcomesTest::isolated),
        new Step(
            "linearizable-loss", Set.of(UNKNOWN), "local", WriteOutcomesTest::isolatedBehindOthers),
        new Step("linearizable-commit", Set.of(UNKNOWN), "local", ids -> failingJournal()),
        new Step("rendering", Set.of(DONE), "local", Step.throwsIn("render")),
        new Step("response", Set.of(UNKNOWN), "local", WriteOutcomesTest::lostResponses));
  }

  static Stream<Step> stepsOfStore() {
    return Stream.of(
        new Step("none", Set.of(DONE), "local", ids -> () -> {}),
        new Step("type-check", Set.of(NOT_DONE), "local", WriteOutcomesTest::keysOfAnotherType),
        new Step(
            "saving", Set.of(NOT_DONE, UNKNOWN), "local", ids -> failing("store.db", "store_log")),
        new Step("replication", Set.of(DONE), "majority", WriteOutcomesTest::isolated),
        new Step("response", Set.of(UNKNOWN), "local", WriteOutcomesTest::lostResponses));
  }

  @ParameterizedTest
  @MethodSource("stepsOfEntities")
  void aCommandHasTheEffectThatItsCallerLearns(Step step) throws Exception {
    Map<String, Caller> first = callers().ofEntities();
    Map<String, Caller> second =
        new Callers(cluster.node(2), cluster.uri(2), clientOfSecond).ofEntities();
    first.keySet().removeIf(name -> name.endsWith("batch") && step.type().isLinearizable());
    try (EdgeClient device = device(step)) {
      first.put("device", (payment, key) -> onDevice(device, payment, key));
      second.put("device", first.get("device"));
      step.assertEffects(cluster.node(1), step.play(first, second));
    }
  }

  @ParameterizedTest
  @MethodSource("stepsOfStore")
  void anUpdateOfTheStoreHasTheEffectThatItsCallerLearns(Step step) throws Exception {
    Map<String, Caller> callers = callers().ofStore();
    callers.put("embedded", embeddedStore());
    step.play(callers, callers)
        .forEach((name, is) -> {
          var value =
              cluster
                  .node(2)
                  .store()
                  .get(Key.of(step + "-" + name, StoreType.GCOUNTER), Consistency.all(Waits.LIMIT));
          assertThat(
                  value.toCompletableFuture().join().map(it -> it.value().longValue()).orElse(0L))
              .as("%s, which is %s", name, is)
              .isEqualTo(is == DONE ? 1 : 0);
        });
  }

  @Test
  void theLoserOfALinearizableCreationLearnsThatItHasLost() {
    String path = "/v1/entities/safe/contended";
    Function<Integer, Requests.Response> create =
        node ->
            Requests.send(
                HttpRequest.newBuilder(cluster.uri(node).resolve(path))
                    .headers(
                        "Content-Type",
                        "application/json",
                        "If-None-Match",
                        "*",
                        "Idempotency-Key",
                        "at-" + node)
                    .POST(HttpRequest.BodyPublishers.ofString("{\"command\":\"pay\"}")));
    cluster.partition(1);
    try {
      for (int node : List.of(2, 1)) {
        assertThat(create.apply(node).body().path("writeOutcome").asText()).isEqualTo("unknown");
      }
    } finally {
      cluster.heal();
    }
    Waits.await("the winner's retry").untilAsserted(() -> create.apply(2).expect(200));
    Waits.await("the loser's retry")
        .untilAsserted(() ->
            assertThat(create.apply(1).expect(412).body().path("final").asBoolean()).isTrue());
  }

  /** The first attempt is in the tail of a suspended node, and returns after its retry. */
  @Test
  void aRetryWithAnIssuedKeyCountsOnceAcrossASuspension() throws Exception {
    try (ClusterTestKit own =
        ClusterTestKit.builder(3)
            .settings("converge.replicas.suspend-after = 10s")
            .configure(node -> node.host(Till.PLAIN).host(Till.LINEARIZABLE))
            .start()) {
      own.node(1)
          .entities()
          .get(Till.LINEARIZABLE, "first")
          .run(new Till.Pay(2), PATIENT)
          .toCompletableFuture()
          .join();
      own.partition(1);
      record Case(EntityType<Till.Pay, Till.Paid, Long> type, long halves) {
        EntityRef<Till.Pay, Till.Paid, Long> at(ClusterTestKit kit, int node) {
          return kit.node(node).entities().get(type, "e" + halves);
        }
      }
      Map<Case, RunOptions> retries = new LinkedHashMap<>();
      try (var locked = new LockedDatabases(KitInternals.dataOf(own, 1), "journal.db")) {
        for (var type : List.of(Till.PLAIN, Till.LINEARIZABLE)) {
          for (Case each : List.of(new Case(type, 1), new Case(type, 2))) {
            Report report =
                Callers.local(
                    each.at(own, 1)
                        .run(
                            new Till.Pay(each.halves),
                            RunOptions.DEFAULT.withLimit(Duration.ofSeconds(1))));
            assertThat(report.is()).as("%s under %s", report, locked).isEqualTo(UNKNOWN);
            retries.put(
                each, PATIENT.withRequest(new OriginId(Objects.requireNonNull(report.key()))));
          }
        }
      }
      retries.forEach((each, options) -> {
        Is is = Callers.local(each.at(own, 2).run(new Till.Pay(each.halves), options)).is();
        // Only the return can tell whether several ordinary events were committed.
        assertThat(is)
            .as("%s", each)
            .isEqualTo(each.type.isLinearizable() || each.halves == 1 ? DONE : UNKNOWN);
      });
      own.heal();
      retries.forEach((each, options) -> {
        Waits.await("the retry is done")
            .until(() ->
                Callers.local(each.at(own, 2).run(new Till.Pay(each.halves), options)).is()
                    == DONE);
      });
      Waits.await("node 1 has returned")
          .ignoreExceptions()
          .until(() ->
              own.node(1).isReady()
                  && own.node(1)
                      .entities()
                      .get(Till.PLAIN, "last")
                      .run(new Till.Pay(0), PATIENT.withLevel(WriteLevel.finality()))
                      .toCompletableFuture()
                      .join()
                      .isFinal());
      own.awaitConverged();
      retries
          .keySet()
          .forEach(each ->
              assertThat(each.at(own, 3).get().toCompletableFuture().join().state())
                  .as("%s", each)
                  .isEqualTo(each.halves));
    }
  }

  private static Callers callers() {
    return new Callers(cluster.node(1), proxy.uri(), client);
  }

  private static EntityRef<Till.Pay, Till.Paid, Long> till(
      int node, EntityType<Till.Pay, Till.Paid, Long> type, String id) {
    return cluster.node(node).entities().get(type, id);
  }

  private EdgeClient device(Step step) {
    return EdgeClient.open(
        EdgeConfig.in(folder.toFile())
            .gateway(proxy.uri().toString())
            .httpOnly()
            .type(new Till.Served(Till.type(step.type().name(), false), false)));
  }

  private @Nullable CompletableFuture<QueuedWrite> verdict;

  /** A device repeats its write by itself, under its sequence number. */
  private Report onDevice(EdgeClient device, Payment payment, @Nullable String key) {
    if (key == null) {
      verdict =
          device
              .entity(payment.type().name(), payment.id())
              .write(Json.object().put("command", "pay"))
              .verdict();
    }
    QueuedWrite write =
        Objects.requireNonNull(verdict).copy().completeOnTimeout(null, 3, TimeUnit.SECONDS).join();
    Is is = write == null ? UNKNOWN : write.status().isLeft() ? NOT_DONE : DONE;
    return new Report(is, "its number", "" + write);
  }

  /** The exception of a pending update is the handle for its retry. */
  private static Caller embeddedStore() {
    List<QuorumNotReachedException> pending = new ArrayList<>();
    return (payment, key) -> {
      Duration timeout = Duration.ofSeconds(2);
      var write =
          key != null
              ? pending.get(0).again(timeout)
              : cluster
                  .node(1)
                  .store()
                  .update(
                      Key.of(payment.id(), StoreType.GCOUNTER),
                      (counter, writer) -> counter.increment(writer.replica(), 1),
                      payment.level().equals("local")
                          ? Consistency.LOCAL
                          : Consistency.majority(timeout));
      return write
          .handle((value, error) -> {
            if (error != null && error.getCause() instanceof QuorumNotReachedException late) {
              pending.add(late);
              return new Report(late.isPending() ? UNKNOWN : DONE, "again", "" + late);
            }
            return new Report(error == null ? DONE : NOT_DONE, null, "" + error);
          })
          .toCompletableFuture()
          .join();
    };
  }

  private static AutoCloseable locked(String file) throws Exception {
    return new LockedDatabases(KitInternals.dataOf(cluster, 1), file);
  }

  private static AutoCloseable queuedBehindCommit(List<String> ids) throws Exception {
    AutoCloseable lock = locked("journal.db");
    RunOptions briefly = RunOptions.DEFAULT.withLimit(Duration.ofMillis(500));
    ids.stream()
        .map(id -> till(1, Till.PLAIN, id).run(new Till.Pay(0), briefly))
        .toList()
        .forEach(Callers::local);
    return lock;
  }

  private static AutoCloseable failingJournal() throws SQLException {
    return failing("journal.db", "event_log");
  }

  private static AutoCloseable failing(String file, String table) throws SQLException {
    Path database = KitInternals.dataOf(cluster, 1).resolve(file);
    execute(
        database,
        "CREATE TRIGGER fault BEFORE INSERT ON "
            + table
            + " BEGIN SELECT RAISE(ABORT, 'injected'); END");
    return () -> execute(database, "DROP TRIGGER fault");
  }

  private static void execute(Path database, String statement) throws SQLException {
    try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + database);
        Statement sql = connection.createStatement()) {
      sql.execute("PRAGMA busy_timeout = 60000");
      sql.execute(statement);
    }
  }

  private static AutoCloseable isolated(List<String> ids) {
    cluster.partition(1);
    return cluster::heal;
  }

  /** Earlier commands at the second node make the attempts of the first node lose. */
  private static AutoCloseable isolatedBehindOthers(List<String> ids) {
    AutoCloseable heal = isolated(ids);
    RunOptions briefly = RunOptions.DEFAULT.withLimit(Duration.ofMillis(500));
    ids.stream()
        .map(id -> till(2, Till.LINEARIZABLE, id).run(new Till.Pay(0), briefly))
        .toList()
        .forEach(Callers::local);
    return heal;
  }

  private static AutoCloseable lostResponses(List<String> ids) {
    proxy.losesResponses = true;
    return () -> proxy.losesResponses = false;
  }

  private static AutoCloseable keysOfAnotherType(List<String> ids) {
    var store = cluster.node(1).store();
    for (String id : ids) {
      store
          .update(
              Key.of(id, StoreType.EWFLAG),
              (flag, writer) -> flag.enable(writer.replica()),
              Consistency.LOCAL)
          .toCompletableFuture()
          .join();
    }
    return () ->
        ids.forEach(
            id -> store.delete(id, Consistency.all(Waits.LIMIT)).toCompletableFuture().join());
  }
}
