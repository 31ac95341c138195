package dev.converge.node.linearizable;

import static dev.converge.node.testing.Requests.HTTP;
import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static dev.converge.node.testing.Waits.inParallel;
import static dev.converge.pekko.javadsl.ReplicatedEventSourcing.noReply;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Read;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.OfflineException;
import dev.converge.edge.client.Written;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.testkit.Linearizability;
import dev.converge.engine.testkit.Linearizability.Operation;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.node.entity.CartType;
import dev.converge.node.json.Json;
import dev.converge.node.linearizable.Account.Add;
import dev.converge.node.linearizable.Account.Event;
import dev.converge.node.linearizable.Account.State;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.EntityRef;
import dev.converge.pekko.EntityTestKit;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.pekko.javadsl.PersistenceId;
import dev.converge.pekko.javadsl.ReplicatedEventSourcing;
import java.io.File;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Queue;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Linearizable types on three nodes, one of which has a slow clock. */
@Tag("integration")
class LinearizableTypesTest {
  private static final Queue<Event> STORED = new ConcurrentLinkedQueue<>();
  private static final RunOptions PATIENT = RunOptions.DEFAULT.withLimit(Waits.LIMIT);
  private static final Duration BRIEFLY = Duration.ofMillis(500);

  private static final EntityType<Add, Event, State> UNDECLARED =
      ReplicatedEventSourcing.entityType("plain", id -> new Account(id, false));
  private static final EntityType<Add, Event, State> ORDINARY = UNDECLARED.concurrentWriters();

  private static final Map<String, EntityType<Add, Event, State>> TYPES =
      Map.of(
          "plain",
          linearizable(UNDECLARED),
          "actor",
          linearizable(
              ReplicatedEventSourcing.<Add, Event, State>actorType(
                  "actor", replication -> new Account(replication.persistenceId(), true))));

  private static ClusterTestKit cluster;

  private static EntityType<Add, Event, State> linearizable(EntityType<Add, Event, State> type) {
    return type.linearizable()
        .onStored(
            "stored",
            Event.class,
            (event, at) -> CompletableFuture.completedFuture(STORED.add(event)));
  }

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(3)
            // A node that one test has isolated would restart for its return during the next.
            .settings("converge.replicas.suspend-after = off")
            .settings("converge.documents.stock.resolver = linearizable")
            .settings("converge.entities.ask-timeout = 60s")
            .configure(node -> TYPES.values().forEach(node::host))
            .configure(3, node -> node.clock(() -> System.currentTimeMillis() - 1_500))
            .start();
  }

  @AfterEach
  void heal() {
    cluster.heal();
    cluster.delay(Duration.ZERO);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  private static EntityRef<Add, Event, State> account(int node, String type, String id) {
    return cluster.node(node).entities().get(TYPES.get(type), id);
  }

  private static State read(EntityRef<Add, Event, State> account) {
    EntityAnswer<State> answer = done(account.get(ReadLevel.linearizable(), Waits.LIMIT));
    assertThat(answer.isFinal()).isTrue();
    return answer.state();
  }

  private static Add add(String name, int amount) {
    return new Add(name, amount, noReply());
  }

  /** In the second layout, node 5 is three links away from nodes 1 and 2. */
  @ParameterizedTest
  @CsvSource({"3, 1-3, 3", "5, 1-4 1-5 2-4 2-5 3-5, 4"})
  void readsWorkWhereverFinalWritesDoWhileLinksAreBroken(int size, String broken, int served) {
    EntityType<Add, Event, State> type = TYPES.get("plain");
    try (ClusterTestKit own = ClusterTestKit.start(size, type)) {
      IntFunction<EntityRef<Add, Event, State>> at =
          node -> own.node(node).entities().get(type, "a");
      done(at.apply(1).run(add("first", 1), PATIENT));
      for (String link : broken.split(" ", -1)) {
        own.node(link.charAt(0) - '0').faults().cut(Set.of("node-" + link.charAt(2)));
      }
      for (int writer = 1; writer <= served; writer++) {
        State written = done(at.apply(writer).run(add("at " + writer, 1), PATIENT)).state();
        IntStream.rangeClosed(1, served)
            .forEach(reader -> assertThat(read(at.apply(reader))).isEqualTo(written));
      }
      own.partition(size);
      assertThatThrownBy(() -> done(at.apply(1).get(ReadLevel.linearizable(), BRIEFLY)))
          .hasMessageContaining("every replica");
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "actor"})
  void contendedCommandsRunAsInOneActorAndOnlyWinnersAreShown(String type) {
    // Otherwise one node can finish before the others have their first command accepted.
    inParallel(3, it -> done(account(1 + it, type, "warm").run(add("warm", 1), PATIENT)));
    cluster.delay(Duration.ofMillis(10));
    Queue<Operation<Integer, State>> history = new ConcurrentLinkedQueue<>();
    inParallel(
        6,
        client -> {
          Random random = new Random(client);
          var ref = cluster.node(1 + client % 3).entityRefFor(TYPES.get(type), "hot");
          for (int i = 0; i < 25; i++) {
            String name = type + "-hot-" + client + "-" + i;
            int amount = random.nextInt(4) == 0 ? 0 : random.nextInt(19) - 10;
            long called = System.nanoTime();
            State result =
                amount == 0 && i % 2 == 0
                    ? read(account(1 + client % 3, type, "hot"))
                    : done(ref.<State>ask(replyTo -> new Add(name, amount, replyTo), Waits.LIMIT));
            history.add(new Operation<>(amount, result, called, System.nanoTime()));
          }
        });
    Linearizability.check(State.EMPTY, State::add, history);

    State last = read(account(1, type, "hot"));
    List<Folded<Event>> all = done(account(1, type, "hot").history(0, 10_000)).events();
    List<Event> applied = all.stream().flatMap(it -> it.effect().stream()).toList();
    assertThat(applied).hasSize(last.events()).hasSizeLessThan(all.size());
    assertThat(Account.EFFECTS.stream().filter(it -> it.startsWith(type + "-hot")))
        .containsExactlyInAnyOrderElementsOf(applied.stream().map(Event::name).distinct().toList());
    await("the reactions").until(() -> STORED.containsAll(applied));
    assertThat(STORED.stream().filter(it -> it.name().startsWith(type + "-hot")))
        .isSubsetOf(applied);
    assertThat(fed(type)).isEqualTo(applied);
    assertThat(done(account(2, type, "hot").conflicts())).isEmpty();
    if (type.equals("actor")) {
      await("a signal")
          .until(() -> Account.SIGNALS.contains(applied.get(applied.size() - 1).toString()));
      assertThat(Account.SIGNALS.stream().filter(it -> it.contains("-hot-")))
          .isSubsetOf(applied.stream().map(Event::toString).toList());
    }
  }

  private static List<Object> fed(String type) {
    List<Object> events = new ArrayList<>();
    var page = done(cluster.node(1).entities().feed().page(FeedCursor.START, 10_000));
    for (var one : page.events()) {
      if (one.event().type().equals(type) && one.event().id().equals("hot")) {
        one.event().outcome().effect().ifPresent(events::add);
      }
    }
    return events;
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "actor"})
  void theCommandsOfOneSenderKeepTheirOrderAlthoughSomeRunAgain(String type) {
    for (int i = 0; i < 20; i++) {
      for (int node = 1; node <= 3; node++) {
        String name = String.format(Locale.ROOT, "%s-order-%d-%02d", type, node, i);
        cluster.node(node).entityRefFor(TYPES.get(type), "order").tell(add(name, 1));
      }
    }
    await("all commands").until(() -> read(account(1, type, "order")).balance() == 60);

    List<String> names =
        done(account(1, type, "order").history(0, 10_000)).events().stream()
            .flatMap(it -> it.effect().stream().map(Event::name))
            .toList();
    for (int node = 1; node <= 3; node++) {
      String sender = "-order-" + node;
      assertThat(names.stream().filter(it -> it.contains(sender)).toList()).hasSize(40).isSorted();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "actor"})
  void aPartitionTimesOutAndRetriesGetTheOutcomesThatCount(String type) {
    done(account(1, type, "split").run(add("opening", 10), PATIENT));
    read(account(3, type, "split")); // an actor starts only once its node knows the state as final
    cluster.awaitConverged();
    cluster.partition(3);

    for (int node : new int[] {1, 3}) {
      RunOptions named = PATIENT.withRequest(new OriginId("from-" + node));
      var account = account(node, type, "split");
      assertThatThrownBy(
              () -> done(account.run(add(type + "-split-" + node, -7), named.withLimit(BRIEFLY))))
          .cause()
          .isInstanceOf(EntityUnavailableException.class)
          .hasMessageContaining("the outcome is unknown: the linearizable command was not decided");
      await("the tentative events")
          .until(() -> done(account.get(ReadLevel.local(), null)).state().balance() == 3);
      assertThat(done(account.get(ReadLevel.local(), null)).isFinal()).isFalse();
    }
    // Neither a refusal nor a read of an untouched entity may come from one side alone.
    assertThatThrownBy(
            () -> done(account(2, type, "idle").run(add("none", -1), PATIENT.withLimit(BRIEFLY))))
        .hasCauseInstanceOf(EntityUnavailableException.class);
    assertThatThrownBy(() -> done(account(3, type, "idle").get(ReadLevel.linearizable(), BRIEFLY)))
        .hasMessageContaining("it needs every replica that is not suspended");
    assertThat(Account.EFFECTS).noneMatch(it -> it.startsWith(type + "-split"));
    cluster.heal();

    assertThat(read(account(2, type, "split"))).isEqualTo(new State(3, 4));
    Supplier<List<String>> effects =
        () -> Account.EFFECTS.stream().filter(it -> it.startsWith(type + "-split")).toList();
    await("the winner's side effect").until(() -> !effects.get().isEmpty());
    int winner = effects.get().get(0).endsWith("1") ? 1 : 3;
    int loser = 4 - winner;
    done(account(2, type, "split").run(add("top-up", 4), PATIENT));
    for (int node : new int[] {winner, loser, loser}) {
      RunOptions named = PATIENT.withRequest(new OriginId("from-" + node));
      var retried = done(account(2, type, "split").run(add(type + "-split-" + node, -7), named));
      assertThat(retried.written()).isNotEmpty();
      assertThat(retried.isFinal()).isTrue();
      assertThat(retried.state().balance()).isEqualTo(node == winner ? 7 : 0);
    }
    assertThat(effects.get()).containsExactly(type + "-split-" + winner, type + "-split-" + loser);
  }

  private static HttpResponse<String> http(int node, String path, String body, String... headers) {
    HttpRequest.Builder request = HttpRequest.newBuilder(cluster.uri(node).resolve(path));
    if (!body.isEmpty()) {
      request
          .header("Content-Type", "application/json")
          .POST(HttpRequest.BodyPublishers.ofString(body));
    }
    if (headers.length > 0) {
      request.headers(headers);
    }
    return done(HTTP.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
  }

  private static JsonNode json(HttpResponse<String> response) {
    assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
    return Json.read(response.body().getBytes(StandardCharsets.UTF_8));
  }

  private static HttpResponse<String> setIfMatch(
      int node, String path, int count, HttpResponse<?> seen) {
    String patch = "{\"command\": \"patch\", \"fields\": {\"count\": %s}}".formatted(count);
    return http(node, path, patch, "If-Match", seen.headers().firstValue("ETag").orElseThrow());
  }

  @Test
  void ifMatchOnADocumentIsACompareAndSet() {
    String path = "/v1/entities/stock/tea";
    for (int round = 1; round <= 15; round++) {
      HttpResponse<String> seen = http(1 + round % 3, path + "?read=linearizable", "");
      assertThat(json(seen).at("/state/fields/count").asInt() / 10).isEqualTo(round - 1);
      Queue<HttpResponse<String>> responses = new ConcurrentLinkedQueue<>();
      int next = 10 * round;
      inParallel(3, client -> responses.add(setIfMatch(1 + client, path, next + client, seen)));

      assertThat(responses)
          .extracting(HttpResponse::statusCode)
          .containsExactlyInAnyOrder(200, 412, 412);
      // The events of the losers do not outdate the winner's tag.
      var winner =
          responses.stream().filter(it -> it.statusCode() == 200).findFirst().orElseThrow();
      assertThat(json(setIfMatch(2, path, next + 5, winner)).path("final").asBoolean()).isTrue();
    }
  }

  @Test
  void aReadOfAnOrdinaryTypeHasTheLocalWritesOfOtherNodesAndTheStoreRefusesTheLevel() {
    try (var writer = ConvergeClient.of(cluster.uri(1));
        var reader = ConvergeClient.of(cluster.uri(3))) {
      for (int i = 1; i <= 20; i++) {
        done(writer.entities("counter").run("visits", Command.of("increment")));
        var read = done(reader.entities("counter").get("visits", Read.LINEARIZABLE));
        assertThat(read.state().path("value").asInt()).isEqualTo(i);
        assertThat(read.isFinal()).isTrue();
      }
      assertThatThrownBy(() -> done(reader.store().get("visits", Read.LINEARIZABLE)))
          .hasMessageContaining("the store has no level 'linearizable'");
    }
  }

  @Test
  void aBatchHasOneSuchCommandAndABulkRequestRunsEach() {
    Batch batch = new Batch();
    batch.add(TYPES.get("plain"), "batched", add("batched", 1));
    assertThat(done(cluster.node(1).entities().run(batch, PATIENT)).answers().getFirst().isFinal())
        .isTrue();
    batch.add(TYPES.get("plain"), "batched-too", add("batched-too", 1));
    assertThatThrownBy(() -> done(cluster.node(1).entities().run(batch, PATIENT)))
        .hasMessageContaining("a batch can have one linearizable part");

    List<String> commands =
        IntStream.range(0, 40)
            .mapToObj(
                "{\"id\": \"b%s\", \"body\": {\"command\": \"patch\", \"fields\": {\"a\": 1}}}"
                    ::formatted)
            .toList();
    JsonNode results = json(http(1, "/v1/entities/stock", "{\"commands\": " + commands + "}"));
    assertThat(results.path("results")).hasSize(40).allMatch(it -> it.path("final").asBoolean());
  }

  @Test
  void aDevicesQueuedWriteRunsOnThePresentStateAndWaitsForFinality(@TempDir File folder) {
    String path = "/v1/entities/stock/coffee";
    String increment =
        "{\"command\": \"edit\", \"edits\": [{\"op\": \"increment\", \"path\": \"count\", \"value\": 1}]}";
    json(http(1, path, increment));
    EdgeConfig config = EdgeConfig.in(folder).documents("stock").gateway(cluster.uri(3).toString());
    try (EdgeClient phone = EdgeClient.open(config)) {
      var document = phone.document("stock", "coffee");
      await("the first sync").until(() -> document.view().isKnown());
      phone.pause();
      Written written = document.increment("count", 10);
      json(http(1, path, increment));
      cluster.partition(3);
      phone.resume();

      await("the tentative event")
          .until(
              () -> json(http(3, path + "?read=local", "")).at("/state/fields/count").asInt() > 10);
      assertThat(written.verdict()).isNotDone();
      cluster.heal();
      done(written.verdict());
      assertThat(json(http(2, path + "?read=linearizable", "")).at("/state/fields/count").asInt())
          .isEqualTo(12);
    }
  }

  @Test
  void aDevicesLinearizableReadNeverShowsAnUndecidedAttempt(@TempDir File folder) {
    String path = "/v1/entities/stock/cocoa";
    String patch = "{\"command\": \"patch\", \"fields\": {\"count\": %s}}";
    var level = dev.converge.edge.client.ReadLevel.linearizable();
    EdgeConfig config = EdgeConfig.in(folder).documents("stock").gateway(cluster.uri(3).toString());
    try (EdgeClient phone = EdgeClient.open(config)) {
      var document = phone.document("stock", "cocoa");
      assertThat(done(document.read(level)).value().path("fields")).isEmpty();
      for (int count = 1; count <= 5; count++) {
        json(http(1, path, patch.formatted(count)));
        assertThat(done(document.read(level)).value().at("/fields/count").asInt()).isEqualTo(count);
      }

      cluster.partition(3);
      assertThat(http(1, path + "?timeout=500ms", patch.formatted(6)).statusCode()).isEqualTo(503);
      // The clock of node 3 is slow, so its attempt could win without this pause in event time.
      long later = System.currentTimeMillis() + 1_600;
      await("a later time").until(() -> System.currentTimeMillis() > later);
      assertThat(http(3, path + "?timeout=500ms", patch.formatted(7)).statusCode()).isEqualTo(503);
      await("the attempt").until(() -> document.view().value().at("/fields/count").asInt() == 7);
      var during = document.read(level);
      assertThatThrownBy(() -> done(during)).hasCauseInstanceOf(OfflineException.class);

      cluster.heal();
      var after =
          await("a read").ignoreExceptions().until(() -> done(document.read(level)), it -> true);
      assertThat(after.value().at("/fields/count").asInt()).isEqualTo(6);
      assertThat(after.isFinal()).isTrue();
    }
  }

  @Test
  void commandsContinueWithoutAStoppedNodeByDefault() {
    EntityType<Add, Event, State> type = TYPES.get("plain");
    try (var own = ClusterTestKit.start(3, type)) {
      var account = own.node(1).entities().get(type, "a");
      done(account.run(add("before the stop", 1), PATIENT));
      own.stop(3);
      assertThat(done(account.run(add("after the stop", 1), PATIENT)).state().balance())
          .isEqualTo(2);
      assertThat(own.node(1).entities().warnings()).isEmpty();
    }
  }

  @Test
  void settingAndRemovingTheOptionChangesNoDecision() {
    AtomicReference<EntityType<Add, Event, State>> type = new AtomicReference<>(ORDINARY);
    try (var nodes = ClusterTestKit.builder(2).configure(node -> node.host(type.get())).start()) {
      IntFunction<EntityRef<Add, Event, State>> at =
          node -> nodes.node(node).entities().get(type.get(), "a");
      RunOptions before = PATIENT.withRequest(new OriginId("before"));
      done(at.apply(1).run(add("before", 10), before));
      type.set(UNDECLARED.linearizable());
      nodes.restart(1);
      nodes.restart(2);
      assertThat(done(at.apply(2).run(add("before", 10), before)).state().balance()).isEqualTo(10);
      done(at.apply(2).run(add("first", 1), PATIENT));
      // Node 1 refuses commands until it has learned that node 2 has the option too.
      await("the end of the change")
          .ignoreExceptions()
          .until(() -> done(at.apply(1).run(add("before", 10), before)).state().balance() == 11);
      nodes.partition(2);
      for (int node = 1; node <= 2; node++) {
        var account = at.apply(node);
        account.run(add("during", -7), PATIENT);
        await("the tentative events")
            .until(() -> done(account.get(ReadLevel.local(), null)).state().balance() == 4);
      }

      type.set(ORDINARY);
      nodes.restart(1);
      nodes.restart(2);
      nodes.heal();
      assertThat(read(at.apply(1))).isEqualTo(read(at.apply(2))).isEqualTo(new State(4, 6));
      assertThat(done(at.apply(1).history(0, 100)).events()).hasSize(8);
    }
  }

  @Test
  void aSingleWriterClassIsRefusedUntilItChooses() {
    AtomicInteger created = new AtomicInteger();
    Function<String, EntityType<Add, Event, State>> named =
        name ->
            ReplicatedEventSourcing.entityType(
                name,
                id -> {
                  created.incrementAndGet();
                  return new Account(id, false);
                });
    List<EntityType<Add, Event, ?>> undeclared =
        List.of(
            named.apply("plain").withStates(),
            EntityType.of("supplied", () -> new Account(PersistenceId.of("supplied", "a"), false)),
            ReplicatedEventSourcing.<Add, Event, State>nullableActorType(
                "nullable", (context, timers, it) -> new Account(it.persistenceId(), true)));
    for (var type : undeclared) {
      assertThatThrownBy(() -> ClusterTestKit.start(1, type).close())
          .hasMessageContainingAll(type.name(), "linearizable()", "concurrentWriters()");
      assertThatThrownBy(() -> EntityTestKit.of(type, "a")).hasMessageContaining("linearizable()");
    }
    List<EntityType<Add, Event, ?>> types =
        List.of(
            named.apply("concurrent").concurrentWriters(),
            named.apply("linearizable").linearizable().withStates());
    created.set(0);
    try (var one = ClusterTestKit.builder(1).configure(node -> types.forEach(node::host)).start()) {
      assertThat(created).as("calls of a factory during the start").hasValue(0);
      var entities = one.node(1).entities();
      types.forEach(type -> done(entities.get(type, "a").run(add("first", 1), PATIENT)));
      assertThat(entities.warnings()).isEmpty();
    }
  }

  @ParameterizedTest
  @ValueSource(strings = {"plain", "actor"})
  void anAskThatTimesOutSaysThatItsOutcomeIsUnknown(String type) {
    cluster.partition(1);
    var account = cluster.node(1).entityRefFor(TYPES.get(type), "asked");
    assertThatThrownBy(() -> done(account.ask(replyTo -> add("asked", 1), BRIEFLY)))
        .hasMessageContainingAll("outcome is unknown", "every member", "RunOptions.withRequest");
    cluster.heal();
    cluster.awaitConverged();
  }

  @Test
  void aTypeForConcurrentEventsCannotBeLinearizable() {
    assertThatThrownBy(() -> new CartType().type().linearizable())
        .hasMessageContaining("conflicts()");
    assertThatThrownBy(() -> new CounterType().type().linearizable())
        .hasMessageContaining("commutes()");
  }
}
