package dev.converge.node.http.entity;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.converge.crdt.clock.CausalContext;
import dev.converge.crdt.clock.Dot;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.conflict.Decision;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.event.ReplicatedEvent;
import dev.converge.engine.fold.Folded;
import dev.converge.engine.fold.HistoryPage;
import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.config.EntitiesConfig.Levels;
import dev.converge.node.history.HistoryFile;
import dev.converge.node.history.Replay;
import dev.converge.node.http.HostedTypes;
import dev.converge.node.http.Requests;
import dev.converge.node.http.Requests.Answer;
import dev.converge.node.http.Router;
import dev.converge.node.http.rules.RuleCheck;
import dev.converge.node.security.access.Principal;
import dev.converge.node.security.access.Role;
import dev.converge.node.security.access.Scopes;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.EntityDamagedException;
import dev.converge.pekko.EntityErasedException;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.RepairReport;
import dev.converge.pekko.RequestReusedException;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.WriteLevel;
import dev.converge.pekko.WriteLevelNotReachedException;
import dev.converge.replica.wire.EventRecordCodec;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.io.BufferedReader;
import java.io.StringReader;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.apache.pekko.stream.javadsl.SinkQueueWithCancel;
import org.apache.pekko.util.ByteString;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The routes over entities that answer what they are told to. */
class EntityRoutesTest {
  private static final String C = "/v1/entities/counter/c";
  private static final String INCREMENT = "{'command':'increment'}";
  private static final String CONTEXT = FakeEntities.TOKEN.text();

  private final FakeEntities entities = new FakeEntities();
  private final Router router = new Router();
  private final Requests requests = new Requests(router);
  private final List<LogRow> journal = new ArrayList<>();

  @BeforeEach
  void routes() {
    entities.state = BigInteger.TEN;
    HostedTypes types = new HostedTypes(List.of(new CounterType()));
    HistoryExport export = new HistoryExport(id -> this::rows, Runnable::run);
    new EntityRoutes(entities, types, RuleCheck.NONE, Optional.of(export), Runnable::run)
        .addTo(router);
    new ListRoutes(entities, new FakeLists(), types, RuleCheck.NONE, Runnable::run).addTo(router);
  }

  @AfterEach
  void close() {
    requests.close();
  }

  private Answer post(String query, String... headers) throws Exception {
    return requests.call("POST", C + query, INCREMENT, headers);
  }

  @Test
  void aCommandAnswersStateVersionFinalityAndWhatTheClientHasSeenNow() throws Exception {
    Answer answer = post("");
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.text())
        .isEqualTo(
            "{\"id\":\"c\",\"type\":\"counter\",\"state\":{\"value\":10},"
                + "\"version\":{\"node-1\":2,\"node-2~2\":1},\"final\":false}");
    assertThat(answer.headers()).containsEntry("Converge-Context", CONTEXT);
    assertThat(entities.lastOptions()).isEqualTo(RunOptions.DEFAULT);
    entities.isFinal = true;
    entities.parked = 3;
    assertThat(requests.call("GET", C, "").text()).endsWith("\"final\":true,\"parked\":3}");
    assertThat(entities.asked).containsExactly("run counter/c Add[by=1]", "get counter/c Local[]");
    Answer minimal = post("", "Prefer", "return=minimal");
    assertThat(minimal.status()).isEqualTo(204);
    assertThat(minimal.headers()).containsEntry("Converge-Context", CONTEXT);
  }

  @Test
  void aWriteTakesALevelAndALimit() throws Exception {
    post("?write=majority&timeout=2s");
    assertThat(entities.lastOptions())
        .isEqualTo(
            RunOptions.DEFAULT.withLevel(WriteLevel.majority()).withLimit(Duration.ofSeconds(2)));
    post("?write=2");
    assertThat(entities.lastOptions())
        .isEqualTo(RunOptions.DEFAULT.withLevel(WriteLevel.replicas(2)));
    for (String bad : List.of("0", "-1", "all", "2.5", "")) {
      Answer answer = post("?write=" + bad);
      assertThat(answer.status()).as(bad).isEqualTo(400);
      assertThat(answer.detail())
          .contains("local, majority, final, or a positive number of replicas");
    }
    assertThat(post("?timeout=2h").status()).isEqualTo(400);
  }

  @Test
  void aLevelThatIsNotReachedSaysThatTheWriteStandsAndWhatIsSeen() throws Exception {
    String message = "the write is committed locally and will be replicated; 1 of 2 replicas";
    entities.failure = new WriteLevelNotReachedException(message, entities.<BigInteger>entity("c"));
    Answer answer = post("?write=2");
    assertThat(answer.status()).isEqualTo(503);
    assertThat(answer.detail()).isEqualTo(message);
    assertThat(answer.body().get("stands").booleanValue()).isTrue();
    assertThat(answer.headers())
        .doesNotContainKey("Retry-After")
        .containsEntry("Converge-Context", CONTEXT);
  }

  @Test
  void eventsBearTheNameOfWhoShowsAToken() throws Exception {
    requests.call("POST", C, "{'command':'increment'}");
    assertThat(entities.lastOptions().author()).isNull();
    List<String> authors = new ArrayList<>();
    for (String name : List.of("shop", "é".repeat(32), "é".repeat(33), "é".repeat(34))) {
      requests.who = new Principal(name, Role.WRITE, Scopes.ALL, Optional.empty());
      requests.call("POST", C, "{'command':'increment'}");
      authors.add(String.valueOf(entities.lastOptions().author()));
    }
    assertThat(authors).startsWith("shop", "é".repeat(32)).doesNotHaveDuplicates();
    assertThat(authors.get(3)).startsWith("é".repeat(20) + "#");
  }

  @Test
  void anIdempotencyKeyNamesTheRequestWithQuotesOrWithout() throws Exception {
    for (String key : List.of("pay 17", "\"pay 17\"")) {
      post("", "Idempotency-Key", key);
      assertThat(entities.lastOptions().request()).isEqualTo(new OriginId("pay 17"));
    }
    for (String key : List.of("\"\"", "x".repeat(257))) {
      Answer answer = post("", "Idempotency-Key", key);
      assertThat(answer.status()).isEqualTo(400);
      assertThat(answer.detail()).contains("Idempotency-Key", "1 to 256");
    }
  }

  @Test
  void aSessionIsWaitedForBeforeTheCommandWhichThenSeesAll() throws Exception {
    post("?timeout=1s", "Converge-Context", CONTEXT);
    assertThat(entities.asked).hasSize(2);
    assertThat(entities.asked.get(0)).startsWith("get counter/c Session[");
    assertThat(entities.lastLimit).isEqualTo(Duration.ofSeconds(1));
    assertThat(entities.lastOptions().seen()).isNull();
  }

  @Test
  void aCommandCanCountAsMadeFromTheContextAlone() throws Exception {
    post("?seen=context", "Converge-Context", CONTEXT);
    assertThat(entities.asked).hasSize(1);
    assertThat(entities.lastOptions().seen()).isEqualTo(FakeEntities.TOKEN);
    assertThat(post("?seen=context").status()).isEqualTo(400);
    assertThat(post("?seen=some").status()).isEqualTo(400);
  }

  @Test
  void aReadTakesALevel() throws Exception {
    for (String level : List.of("local", "majority", "session")) {
      assertThat(
              requests
                  .call("GET", C + "?consistency=" + level, "", "Converge-Context", CONTEXT)
                  .status())
          .isEqualTo(200);
    }
    assertThat(entities.asked)
        .containsExactly(
            "get counter/c Local[]",
            "get counter/c Majority[]",
            "get counter/c Session[token=" + FakeEntities.TOKEN + "]");
    Answer without = requests.call("GET", C + "?consistency=session", "");
    assertThat(without.status()).isEqualTo(400);
    assertThat(without.detail()).contains("Converge-Context");
    Answer broken = requests.call("GET", C + "?consistency=session", "", "Converge-Context", "AA!");
    assertThat(broken.status()).isEqualTo(400);
    assertThat(broken.detail()).contains("invalid session token");
    assertThat(requests.call("GET", C + "?consistency=all", "").status()).isEqualTo(400);
  }

  @Test
  void failuresSayWhatTheyAre() throws Exception {
    entities.failure = new CommandRefusedException("it is checked out");
    assertThat(post("").status()).isEqualTo(422);
    entities.failure = new EntityUnavailableException("500 commands wait already", null);
    Answer overloaded = post("");
    assertThat(overloaded.status()).isEqualTo(503);
    assertThat(overloaded.headers()).containsEntry("Retry-After", "1");
    entities.failure = new EntityDamagedException("counter/c: row 17 of node-1 is damaged");
    Answer damaged = post("");
    assertThat(damaged.status()).isEqualTo(503);
    assertThat(damaged.detail()).contains("row 17 of node-1").contains("repair");
    assertThat(damaged.headers()).doesNotContainKey("Retry-After");
    assertThat(requests.call("GET", "/v1/entities/none/c", "").status()).isEqualTo(404);
    assertThat(requests.call("POST", C, "{'command':'jump'}").status()).isEqualTo(400);
    assertThat(requests.call("POST", C, "{'command':'increment','x':1}").status()).isEqualTo(400);
    assertThat(requests.call("GET", "/v1/entities/counter/" + "c".repeat(513), "").status())
        .isEqualTo(400);
  }

  @Test
  void aHistorySaysWhereItBegins() throws Exception {
    ReplicatedEvent<CounterType.Added> event =
        ReplicatedEvent.of(
            new Dot(FakeEntities.R2_AGAIN, 1),
            new HybridTimestamp(1_000, 2),
            CausalContext.empty().with(new Dot(FakeEntities.R1, 1)),
            1,
            new OriginId("~till-7.a1b2.3"),
            new CounterType.Added(BigInteger.TWO),
            new byte[0]);
    Folded<CounterType.Added> folded =
        new Folded<>(
            event, Decision.discard("too late"), List.of(new Dot(FakeEntities.R1, 2)), null, true);
    entities.history = new HistoryPage<>(List.of(folded), 40, 41);
    String expected =
        "{\"events\":[{\"dot\":{\"replica\":\"node-2~2\",\"seq\":1},\"time\":\"1000.2\","
            + "\"by\":\"till-7\",\"dependencies\":{\"node-1\":1},\"event\":{\"event\":\"incremented\",\"by\":2},"
            + "\"decision\":\"discarded\",\"reason\":\"too late\","
            + "\"concurrentWith\":[{\"replica\":\"node-1\",\"seq\":2}],\"final\":true}],"
            + "\"from\":40,\"next\":41,\"total\":41,\"truncatedBefore\":40}";
    assertThat(requests.call("GET", C + "/history", "").text()).isEqualTo(expected);
    assertThat(requests.call("GET", C + "/history?from=40&limit=7", "").text()).isEqualTo(expected);
    assertThat(entities.asked)
        .containsExactly(
            "history counter/c 0 1000", "history counter/c 40 7", "history counter/c 0 1");
    entities.asked.clear();
    assertThat(requests.call("GET", C + "/history?from=-5", "").text())
        .endsWith("\"from\":40,\"next\":41,\"total\":41}");
    assertThat(entities.asked)
        .as("neither look goes back to the beginning")
        .containsExactly("history counter/c 2147483647 1", "history counter/c 36 1000");
  }

  @Test
  void changesBeginWithTheEntityAsItIsAndEndWithAProblemIfItStops() throws Exception {
    SinkQueueWithCancel<ByteString> events = requests.events(C + "/changes");
    String first = "\"state\":{\"value\":10}";
    while (entities.changes.getNumberOfSubscribers() == 0) {
      Thread.onSpinWait();
    }
    entities.changes.submit(entities.entity("c"));
    assertThat(Requests.next(events))
        .matches("(?s)id: [A-Za-z0-9_-]{16}\ndata: \\{\"id\":\"c\".*")
        .contains(first, "\"context\":\"" + CONTEXT + "\"")
        .endsWith("}\n\n");
    entities.changes.submit(entities.entity("c"));
    entities.isFinal = true;
    entities.changes.submit(entities.entity("c"));
    String last = Requests.next(events);
    assertThat(last).contains("\"final\":true");
    SinkQueueWithCancel<ByteString> again =
        requests.events(C + "/changes", "Last-Event-ID", last.substring(4, last.indexOf('\n')));
    while (entities.changes.getNumberOfSubscribers() < 2) {
      Thread.onSpinWait();
    }
    entities.changes.submit(entities.entity("c"));
    entities.isFinal = false;
    entities.changes.submit(entities.entity("c"));
    assertThat(Requests.next(again)).as("what is new to it").contains("\"final\":false");
    again.cancel();
    assertThat(Requests.next(events)).contains("\"final\":false");
    entities.changes.closeExceptionally(new EntityDamagedException("row 3 is damaged"));
    assertThat(Requests.next(events))
        .startsWith("event: problem\ndata: {")
        .contains("row 3 is damaged", "\"status\":503");
    assertThat(events.pull().toCompletableFuture().join()).isEmpty();
  }

  @Test
  void changesBeginOnceAllIsHereThatTheSessionHasSeen() throws Exception {
    requests.events(C + "/changes?timeout=5s", "Converge-Context", CONTEXT).cancel();
    assertThat(entities.asked)
        .containsExactly("get counter/c " + ReadLevel.session(FakeEntities.TOKEN));
    assertThat(entities.lastLimit).isEqualTo(Duration.ofSeconds(5));
    entities.failure = new EntityUnavailableException("it has not come", null);
    Answer late = requests.call("GET", C + "/changes", "", "Converge-Context", CONTEXT);
    assertThat(late.status()).isEqualTo(503);
  }

  @Test
  void aRepairSaysWhatItDidOrWhatWouldBeLost() throws Exception {
    entities.repair =
        new RepairReport("counter", "c", 4, List.of("row 17, from node-2"), List.of());
    Answer whole = requests.call("POST", C + "/repair", "");
    assertThat(whole.status()).isEqualTo(200);
    assertThat(whole.text())
        .isEqualTo(
            "{\"id\":\"c\",\"type\":\"counter\",\"checked\":4,"
                + "\"repaired\":[\"row 17, from node-2\"]}");
    entities.repair =
        new RepairReport("counter", "c", 4, List.of(), List.of("row 18, an event of node-1"));
    Answer lost = requests.call("POST", C + "/repair", "{}");
    assertThat(lost.status()).isEqualTo(409);
    assertThat(lost.detail()).contains("nothing was changed");
    assertThat(lost.body().get("lost").get(0).textValue()).contains("row 18");
    assertThat(requests.call("POST", C + "/repair", "{'force':true}").status()).isEqualTo(400);
  }

  private List<LogRow> rows(String key, long after, int max) {
    entities.asked.add("rows " + key + " " + after);
    return journal.stream().filter(row -> row.position() > after).limit(1).toList();
  }

  private void write(Dot dot, long position) {
    byte[] payload =
        new CounterType().type().events().encode(new CounterType.Added(BigInteger.ONE));
    HybridTimestamp time = new HybridTimestamp(position, 0);
    ReplicatedEvent<?> event =
        ReplicatedEvent.of(dot, time, CausalContext.empty(), 1, null, "", payload);
    byte[] encoded =
        EventRecordCodec.encode(
            new EventRecord(
                dot, time, CausalContext.empty(), 1, null, event.hash().bytes(), payload));
    journal.add(
        new LogRow(
            dot.replica(),
            dot.sequence(),
            VersionVector.empty(),
            new LogEntry.Event("counter|c", encoded),
            position));
  }

  @Test
  void anExportIsAllRowsOfTheJournalPageByPageAndCanBeReplayed() throws Exception {
    write(new Dot(FakeEntities.R1, 1), 7);
    write(new Dot(FakeEntities.R2, 1), 9);
    String text = requests.text(C + "/export");
    assertThat(text.lines()).hasSize(4);
    assertThat(text).endsWith("{\"events\":2}\n");
    HistoryFile file = HistoryFile.read(new BufferedReader(new StringReader(text)));
    Replay replay = Replay.of(file, new CounterType());
    assertThat(replay.events()).isEqualTo(2);
    assertThat(replay.state().toString()).isEqualTo("{\"value\":2}");
    assertThat(entities.asked).hasSize(3).last().asString().endsWith(" 9");
    journal.clear();
    assertThat(requests.text(C + "/export").lines()).hasSize(2);
  }

  @Test
  void idsAreListed() throws Exception {
    assertThat(requests.call("GET", "/v1/entities/counter?prefix=p&after=q&limit=2", "").text())
        .isEqualTo("{\"ids\":[\"a\",\"b\"],\"next\":\"b\"}");
    assertThat(requests.call("GET", "/v1/entities/counter", "").text()).endsWith("\"next\":null}");
    assertThat(entities.asked).containsExactly("ids counter p q 2", "ids counter   1000");
  }

  @Test
  void aListWaitsForTheSessionOnlyAtTheSessionLevel() throws Exception {
    String list = "/v1/entities/counter?prefix=p&limit=2";
    assertThat(requests.call("GET", list, "", "Converge-Context", CONTEXT).status()).isEqualTo(200);
    assertThat(entities.asked).containsExactly("ids counter p  2");

    entities.asked.clear();
    String session = list + "&read=session&timeout=2s";
    assertThat(requests.call("GET", session, "", "Converge-Context", CONTEXT).status())
        .isEqualTo(200);
    assertThat(entities.asked)
        .containsExactly("await " + FakeEntities.TOKEN + " p", "ids counter p  2");
    assertThat(entities.lastLimit).isEqualTo(Duration.ofSeconds(2));

    assertThat(requests.call("GET", session, "").status()).as("without a token").isEqualTo(400);
    assertThat(requests.call("GET", list + "&read=majority", "").status()).isEqualTo(400);
  }

  @Test
  void anErasureNeedsAReasonAndAnswersWhenByWhomAndWhy() throws Exception {
    Answer answer = requests.call("POST", C + "/erase?write=majority", "{'reason':'asked for'}");
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.text())
        .isEqualTo(
            "{\"id\":\"c\",\"type\":\"counter\",\"erased\":{\"time\":\"1500.2\","
                + "\"at\":\"1970-01-01T00:00:01.500Z\",\"by\":\"node-2\","
                + "\"reason\":\"asked for\"},\"unused\":true}");
    assertThat(entities.lastOptions().level()).isEqualTo(WriteLevel.majority());
    for (String bad : List.of("{}", "{'reason':''}", "{'reason':'  '}", "{'reason':1}")) {
      assertThat(requests.call("POST", C + "/erase", bad).status()).as(bad).isEqualTo(400);
    }
    String tooLong = "{'reason':'" + "x".repeat(501) + "'}";
    assertThat(requests.call("POST", C + "/erase", tooLong).detail()).contains("1 to 500");
  }

  @Test
  void anErasedEntityIsGoneForEveryRequest() throws Exception {
    entities.failure = new EntityErasedException("counter/c", FakeEntities.ERASURE);
    for (String path : List.of("", "/history", "/export", "/changes")) {
      Answer answer = requests.call("GET", C + path, "");
      assertThat(answer.status()).as(path).isEqualTo(410);
      assertThat(answer.text())
          .contains("\"erased\":{\"time\":\"1500.2\"", "\"by\":\"node-2\"")
          .contains("asked for");
    }
    assertThat(post("").status()).isEqualTo(410);
  }

  @Test
  void aTypesLevelsCountWhereTheRequestSaysNothing() throws Exception {
    Router other = new Router();
    Levels levels = new Levels("2", "session");
    new EntityRoutes(
            entities,
            new HostedTypes(List.of(new CounterType()), Map.of("counter", levels)),
            RuleCheck.NONE,
            Optional.empty(),
            Runnable::run)
        .addTo(other);
    try (Requests asked = new Requests(other)) {
      asked.call("POST", C, INCREMENT);
      assertThat(entities.lastOptions().level()).isEqualTo(WriteLevel.replicas(2));
      asked.call("POST", C + "?write=local", INCREMENT);
      assertThat(entities.lastOptions().level()).isEqualTo(WriteLevel.local());
      entities.asked.clear();
      asked.call("GET", C, "");
      asked.call("GET", C, "", "Converge-Context", CONTEXT);
      asked.call("GET", C + "?consistency=majority", "", "Converge-Context", CONTEXT);
      assertThat(asked.call("GET", C + "?consistency=session", "").status()).isEqualTo(400);
      assertThat(entities.asked).hasSize(3);
      assertThat(entities.asked.get(0)).contains("Local[");
      assertThat(entities.asked.get(1)).contains("Session[");
      assertThat(entities.asked.get(2)).contains("Majority[");
    }
    assertThatThrownBy(() -> new HostedTypes(List.of(new CounterType()), Map.of("crat", levels)))
        .hasMessageContaining("converge.entities.levels.crat")
        .hasMessageContaining("[counter]");
  }

  @Test
  void aRequestIsTheSameHoweverItsCommandIsSpelled() throws Exception {
    List<Long> hashes = new ArrayList<>();
    for (String body :
        List.of(
            "{'command':'increment','by':10}",
            "{ 'by' : 1e1, 'comm\\u0061nd' : 'increment' }",
            "{'command':'increment','by':11}")) {
      assertThat(requests.call("POST", C, body, "Idempotency-Key", "k").status()).isEqualTo(200);
      hashes.add(entities.lastOptions().commandHash());
    }
    assertThat(hashes.get(0)).isNotNull().isEqualTo(hashes.get(1)).isNotEqualTo(hashes.get(2));
    entities.failure = new RequestReusedException(new OriginId("k"));
    Answer other = post("", "Idempotency-Key", "k");
    assertThat(other.status()).isEqualTo(422);
    assertThat(other.text()).contains("/problems/key-reused");
  }

  @Test
  void aCommandThatStandsAtTooFewReplicasIsNoProblemForWhoAcceptsThat() throws Exception {
    entities.failure =
        new WriteLevelNotReachedException("1 of 2 replicas", entities.<BigInteger>entity("c"));
    Answer answer = post("?write=2&late=accept");
    assertThat(answer.status()).isEqualTo(202);
    assertThat(answer.text()).contains("{\"value\":10}").endsWith("\"late\":true}");
    assertThat(answer.headers()).containsEntry("Converge-Context", CONTEXT);
    entities.failure = new EntityErasedException("counter/c", FakeEntities.ERASURE);
    assertThat(post("?late=accept").status()).isEqualTo(410);
  }

  @Test
  void anErasureThatIsNotAtEnoughReplicasStands() throws Exception {
    entities.failure = new EntityUnavailableException("erased here, and will be everywhere", null);
    entities.erased = true;
    Answer late = requests.call("POST", C + "/erase?write=2", "{'reason':'asked for'}");
    assertThat(late.status()).isEqualTo(503);
    assertThat(late.text()).contains("\"stands\":true");
  }

  @Test
  void commandsOfABatchHaveTheirOwnKeysResultsAndProblems() throws Exception {
    String commands =
        "{'commands':[{'id':'a','key':'k1','body':{'command':'increment'}},"
            + "{'id':'b','body':{'command':'jump'}},"
            + "{'id':'..','body':{'command':'increment'}},"
            + "7,"
            + "{'id':'a','key':'k2','body':{'command':'decrement'}}]}";
    Answer answer = requests.call("POST", "/v1/entities/counter?write=majority", commands);
    assertThat(answer.status()).isEqualTo(200);
    assertThat(answer.body().get("results").findValuesAsText("status"))
        .containsExactly("400", "400", "400");
    assertThat(answer.body().at("/results/0/state/value").intValue()).isEqualTo(10);
    assertThat(answer.headers()).containsEntry("Converge-Context", CONTEXT);
    assertThat(entities.asked)
        .containsExactly("run counter/a Add[by=1]", "run counter/a Add[by=-1]");
    assertThat(entities.lastOptions().request()).isEqualTo(new OriginId("k2"));
    assertThat(entities.lastOptions().level()).isEqualTo(WriteLevel.majority());
    assertThat(
            requests
                .call("POST", "/v1/entities/counter", commands, "Idempotency-Key", "all")
                .detail())
        .contains("'key'");
  }
}
