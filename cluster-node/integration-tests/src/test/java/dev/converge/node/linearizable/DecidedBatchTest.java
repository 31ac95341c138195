package dev.converge.node.linearizable;

import static dev.converge.node.linearizable.Pharmacy.ORDER;
import static dev.converge.node.linearizable.Pharmacy.SCRIPT;
import static dev.converge.node.linearizable.Pharmacy.read;
import static dev.converge.node.linearizable.Pharmacy.sale;
import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.ReadLevel;
import dev.converge.edge.client.Written;
import dev.converge.engine.event.OriginId;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowCommand;
import dev.converge.escrow.EscrowState;
import dev.converge.node.ConvergeNode;
import dev.converge.node.linearizable.Pharmacy.Check;
import dev.converge.node.linearizable.Pharmacy.Fill;
import dev.converge.node.linearizable.Pharmacy.Issue;
import dev.converge.node.linearizable.Pharmacy.Place;
import dev.converge.node.linearizable.Pharmacy.Placed;
import dev.converge.node.linearizable.Pharmacy.Script;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Requests.Response;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import dev.converge.pekko.WriteOutcomeUnknownException;
import dev.converge.pekko.batch.Batch;
import dev.converge.pekko.batch.BatchRefusedException;
import dev.converge.replica.entity.command.PendingBatch;
import dev.converge.replica.threads.Failures;
import java.io.File;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Batches whose linearizable part decides for all. */
@Tag("integration")
@Tag("any-partitions")
class DecidedBatchTest {
  private static final RunOptions PATIENT = RunOptions.DEFAULT.withLimit(Waits.LIMIT);
  private static final RunOptions BRIEF = RunOptions.DEFAULT.withLimit(Duration.ofSeconds(1));

  private static ClusterTestKit cluster;

  @BeforeAll
  static void start() {
    cluster =
        ClusterTestKit.builder(3)
            // DecidedBatchHistoriesTest has the suspensions.
            .settings("converge.replicas.suspend-after = off")
            .settings("converge.documents { quota.resolver = linearizable, receipt {} }")
            .configure(node -> node.serve(SCRIPT).serve(ORDER))
            .start();
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  @AfterEach
  void heal() {
    cluster.delay(Duration.ZERO);
    cluster.heal();
  }

  private static void open(String shop, int fills, int packs) {
    done(Pharmacy.open(cluster.node(1), shop, fills, packs));
    for (ConvergeNode node : cluster.nodes()) {
      await("the shares").until(() -> stock(node, shop).shares().size() == 3);
    }
  }

  private static EscrowState stock(ConvergeNode node, String shop) {
    return read(node, Escrow.TYPE, shop + "/pills");
  }

  private static CompletableFuture<Batch.Result> run(int node, Batch batch, RunOptions options) {
    return cluster.node(node).entities().run(batch, options).toCompletableFuture();
  }

  private static Throwable failureOf(CompletableFuture<?> call) {
    return Failures.cause(done(call.handle((_, error) -> error)));
  }

  private static void assertRefused(CompletableFuture<?> call, int part, String why) {
    assertThat(failureOf(call))
        .isInstanceOfSatisfying(
            BatchRefusedException.class, it -> assertThat(it.part()).isEqualTo(part))
        .hasMessageContaining(why);
  }

  private static void assertSold(String shop, List<String> orders, long packs) {
    for (ConvergeNode node : cluster.nodes()) {
      await("the sales")
          .untilAsserted(() -> {
            assertThat(read(node, SCRIPT, shop + "/rx").orders())
                .containsExactlyInAnyOrderElementsOf(orders);
            assertThat(node.entities().ids(ORDER, shop + "/", "", 100))
                .containsExactlyInAnyOrderElementsOf(
                    orders.stream().map(it -> shop + "/" + it).toList());
            assertThat(stock(node, shop).sold()).isEqualTo(packs);
            assertThat(stock(node, shop).bookkeeping().holds()).isEmpty();
          });
    }
  }

  private static Response http(int node, String path, String body) {
    HttpRequest.Builder request = HttpRequest.newBuilder(cluster.uri(node).resolve(path));
    return Requests.send(
        body.isEmpty()
            ? request
            : request
                .header("Content-Type", "application/json")
                .POST(
                    HttpRequest.BodyPublishers.ofString(
                        body.replace('\'', '"'), StandardCharsets.UTF_8)));
  }

  @Test
  void allPartsTakeEffectOnceAndARetryAtAnotherNodeReturnsThem() {
    open("once", 2, 30);
    RunOptions keyed = PATIENT.withRequest(new OriginId("o1"));
    List<EntityAnswer<?>> first = done(run(2, sale("once", "o1", 4), keyed)).answers();
    List<EntityAnswer<?>> retry = done(run(3, sale("once", "o1", 4), keyed)).answers();

    for (List<EntityAnswer<?>> answers : List.of(first, retry)) {
      assertThat(answers.get(0).state()).isEqualTo(new Placed(List.of(4)));
      assertThat(answers.get(1).state()).isEqualTo(new Script(1, List.of("o1")));
      assertThat(((EscrowState) answers.get(2).state()).sold()).isEqualTo(4);
      assertThat(answers).allMatch(it -> it.written().size() == 1);
    }
    assertSold("once", List.of("o1"), 4);
  }

  @Test
  void theRefusalOfAnyPartLeavesNothing() {
    open("refused", 1, 30);
    assertRefused(run(1, sale("refused", "o1", 100), PATIENT), 0, "at most 99");
    assertRefused(run(1, sale("refused", "o2", 13), PATIENT), 0, "unlucky");
    assertRefused(run(2, sale("refused", "o3", 31), PATIENT), 2, "sold-out");
    done(run(3, sale("refused", "o4", 25), PATIENT));
    assertRefused(run(1, sale("refused", "o5", 1), PATIENT), 1, "no fill is left");
    assertSold("refused", List.of("o4"), 25);
  }

  @Test
  void ofConcurrentBatchesOnlyTheQuotaIsSoldAndTheOtherUnitsAreFree() {
    open("race", 4, 60);
    cluster.delay(Duration.ofMillis(40));
    Map<String, CompletableFuture<Boolean>> calls = new TreeMap<>();
    for (int i = 0; i < 12; i++) {
      calls.put(
          "o" + i,
          run(1 + i % 3, sale("race", "o" + i, 2), PATIENT).handle((_, error) -> error == null));
    }
    List<String> sold = calls.keySet().stream().filter(it -> done(calls.get(it))).toList();

    assertThat(sold).hasSize(4);
    assertSold("race", sold, 8);
    done(
        cluster
            .node(2)
            .entities()
            .get(Escrow.TYPE, "race/pills")
            .run(new EscrowCommand.Take(52), PATIENT));
  }

  @Test
  void anUndecidedBatchShowsNowhereAndOneThatLosesFreesItsUnits() {
    open("cut", 1, 30);
    cluster.partition(3);
    assertThat(failureOf(run(1, sale("cut", "early", 10), BRIEF)))
        .isInstanceOf(WriteOutcomeUnknownException.class);
    assertThat(failureOf(run(3, sale("cut", "late", 10), BRIEF)))
        .isInstanceOf(WriteOutcomeUnknownException.class);
    for (ConvergeNode node : cluster.nodes()) {
      assertThat(node.entities().ids(ORDER, "cut/", "", 10)).isEmpty();
      assertThat(stock(node, "cut").available()).isEqualTo(30);
    }
    assertThatThrownBy(() ->
            done(
                cluster
                    .node(3)
                    .entities()
                    .get(Escrow.TYPE, "cut/pills")
                    .run(new EscrowCommand.Take(1))))
        .hasMessageContaining(Escrow.HELD_ELSEWHERE);

    cluster.heal();
    assertSold("cut", List.of("early"), 10);
    await("the feed")
        .until(() -> http(2, "/v1/feed?limit=1000", "").body().toString().contains("cut/early"));
    for (String from : List.of("start", "states")) {
      String feed = http(2, "/v1/feed?limit=1000&from=" + from, "").expect(200).body().toString();
      assertThat(feed).doesNotContain("cut/late", "converge.batch");
    }
  }

  @Test
  void aDecidingPartWithoutEventsIsALinearizableCheck() {
    open("check", 1, 30);
    Function<String, Batch> checked =
        order -> {
          Batch batch = new Batch();
          batch.add(SCRIPT, "check/rx", new Check());
          batch.add(ORDER, "check/" + order, new Place(order.length()));
          return batch;
        };
    RunOptions keyed = PATIENT.withRequest(new OriginId("a"));
    done(run(1, checked.apply("a"), keyed));
    assertThat(done(run(2, checked.apply("a"), keyed)).answers().get(1).state())
        .isEqualTo(new Placed(List.of(1)));
    assertRefused(run(2, checked.apply("x".repeat(100)), PATIENT), 1, "at most 99");
    done(cluster.node(1).entities().get(SCRIPT, "check/rx").run(new Fill("other"), PATIENT));
    assertRefused(run(3, checked.apply("b"), PATIENT), 0, "no fill is left");
    assertThat(cluster.node(3).entities().ids(ORDER, "check/", "", 10)).containsExactly("check/a");
  }

  @Test
  void batchesAndSingleCommandsOfOneSenderKeepTheirOrder() {
    open("row", 30, 300);
    cluster.delay(Duration.ofMillis(40));
    List<String> orders = IntStream.range(0, 30).mapToObj(it -> "o" + it).toList();
    List<CompletableFuture<?>> calls = new ArrayList<>();
    for (String order : orders) {
      calls.add(
          calls.size() % 3 == 0
              ? run(1, sale("row", order, 1), PATIENT)
              : cluster
                  .node(1)
                  .entities()
                  .get(SCRIPT, "row/rx")
                  .run(new Fill(order), PATIENT)
                  .toCompletableFuture());
    }
    calls.forEach(Waits::done);
    assertThat(read(cluster.node(1), SCRIPT, "row/rx").orders()).isEqualTo(orders);
  }

  @Test
  void documentsAndCountersWorkOverHttpWithAConditionOnTheDecidingPart() throws Exception {
    String batch =
        """
        {'commands':[{'type':'counter','id':'http/uses','body':{'command':'increment'}},
          {'type':'quota','id':'http/voucher','ifNoneMatch':'*','body':{'command':'patch','fields':{'by':'%1$s'}}},
          {'type':'receipt','id':'http/%1$s','body':{'command':'patch','fields':{'free':true}}}]}\
        """;
    JsonNode results =
        http(1, "/v1/batch", batch.formatted("ada")).expect(200).body().path("results");
    assertThat(results.at("/0/state/value").asInt()).isEqualTo(1);
    assertThat(results.at("/2/state/fields/free").asBoolean()).isTrue();

    assertThat(http(2, "/v1/batch", batch.formatted("bob")).expect(412).body().path("part").asInt())
        .isEqualTo(1);
    cluster.awaitConverged();
    assertThat(http(3, "/v1/entities/receipt?prefix=http/", "").body().toString())
        .contains("ada")
        .doesNotContain("bob");
    assertThat(http(3, "/v1/entities/counter/http%2Fuses", "").body().at("/state/value").asInt())
        .isEqualTo(1);

    HttpRequest read =
        HttpRequest.newBuilder(cluster.uri(3).resolve("/v1/entities/quota/http%2Fvoucher")).build();
    String tag =
        Requests.HTTP
            .send(read, HttpResponse.BodyHandlers.discarding())
            .headers()
            .firstValue("ETag")
            .orElseThrow()
            .replace("\"", "\\\"");
    String update = batch.formatted("eve").replace("'ifNoneMatch':'*'", "'ifMatch':'" + tag + "'");
    http(3, "/v1/batch", update).expect(200);
    http(1, "/v1/batch", update).expect(412);
  }

  @Test
  void twoLinearizablePartsAndLeasesAreRefused() {
    Batch batch = sale("two", "o1", 1);
    batch.add(SCRIPT, "two/other", new Issue(1));
    assertRefused(run(1, batch, PATIENT), 3, "a batch can have one linearizable part");

    String lease =
        "{'type':'lease','id':'l','body':{'command':'acquire','owner':'a','durationMillis':9000}}";
    assertThat(http(1, "/v1/batch", "{'commands':[" + lease + "]}").expect(422).body().toString())
        .contains("cannot be part of a batch");
  }

  @Test
  void aDeviceSendsSuchABatchAndItsStalePartMergesAsAnyOther(@TempDir File directory) {
    http(1, "/v1/entities/receipt/till%2Fr", "{'command':'patch','fields':{'node':1}}").expect(200);
    EdgeConfig config =
        EdgeConfig.in(directory)
            .documents("quota")
            .documents("receipt")
            .gateway(cluster.uri(1).toString());
    try (EdgeClient till = EdgeClient.open(config)) {
      done(till.document("receipt", "till/r").read(ReadLevel.strong()));
      Written sale =
          till.batch(it -> {
            it.document("receipt", "till/r").patch(Map.of("device", 2));
            it.document("quota", "till/q").patch(Map.of("used", true));
          });
      assertThat(done(sale.verdict()).why()).isNull();
    }
    assertThat(http(1, "/v1/entities/receipt/till%2Fr", "").body().at("/state/fields").fieldNames())
        .toIterable()
        .containsExactlyInAnyOrder("node", "device");
  }

  @Test
  void aPartThatHasMissedAWriteIsTriedWithoutLeavingATrace() {
    open("stale", 1, 30);
    done(cluster.node(1).entities().get(ORDER, "stale/o1").run(new Place(1)));
    RunOptions blind = PATIENT.withSeen(SessionToken.EMPTY, List.of());
    done(run(1, sale("stale", "o1", 2), blind));
    assertRefused(run(1, sale("stale", "o1", 3), blind), 1, "no fill is left");
    assertSold("stale", List.of("o1"), 2);
    assertThat(read(cluster.node(1), ORDER, "stale/o1").packs()).containsExactly(1, 2);
  }

  @Test
  void erasingAPartErasesTheCopyThatHasWaited() {
    open("erased", 1, 30);
    done(run(1, sale("erased", "o1", 1), PATIENT));
    cluster.awaitConverged();
    String pending =
        cluster.node(2).entities().ids(PendingBatch.TYPE, "erased/", "", 10).getFirst();

    done(cluster.node(2).entities().erase(ORDER, "erased/o1", "requested", PATIENT));

    for (ConvergeNode node : cluster.nodes()) {
      await("the erasure")
          .untilAsserted(() ->
              assertThatThrownBy(() -> read(node, PendingBatch.TYPE, pending))
                  .hasMessageContaining("erased"));
    }
  }

  @Test
  void aSaleIsReturnedAtAnotherShopOrWrittenOffInABatchThatGivesItsQuotaBack() {
    open("lent", 2, 30);
    done(run(1, sale("lent", "o1", 2), PATIENT));
    String back =
        """
        {'commands':[{'type':'script','id':'lent/rx','body':{'command':'issue','fills':1}},
          {'type':'escrow','id':'lent/pills','body':{'command':%s,'amount':1,'sale':'%s'}}%s]}\
        """;
    String add =
        ",{'type':'escrow','id':'lent/other','body':{'command':'add','amount':1,'home':'node:node-2'}}";
    http(1, "/v1/batch", back.formatted("'transfer','to':'lent/pills'", "a", "")).expect(422);
    http(1, "/v1/batch", back.formatted("'transfer','to':'lent/other'", "a", add)).expect(200);
    http(1, "/v1/batch", back.formatted("'writeOff'", "b", "")).expect(200);

    assertThat(stock(cluster.node(1), "lent"))
        .extracting(
            EscrowState::sold,
            EscrowState::writtenOff,
            EscrowState::transferred,
            EscrowState::available)
        .containsExactly(0L, 1L, 1L, 28L);
    assertThat(read(cluster.node(1), Escrow.TYPE, "lent/other").share("node:node-2")).isEqualTo(1);
    assertThat(read(cluster.node(1), SCRIPT, "lent/rx").left()).isEqualTo(3);
  }

  @Test
  void eachPartNamesTheUserForWhomItWasWritten() {
    open("named", 1, 30);
    String batch =
        """
        {'commands':[{'type':'script','id':'named/rx','body':{'command':'fill','order':'o1'}},
          {'type':'sale','id':'named/o1','body':{'command':'place','packs':1}},
          {'type':'escrow','id':'named/pills','body':{'command':'take','amount':1}}]}\
        """;
    http(1, "/v1/batch?onBehalfOf=ada", batch).expect(200);
    for (String entity : List.of("script/named%2Frx", "sale/named%2Fo1", "escrow/named%2Fpills")) {
      JsonNode history = http(1, "/v1/entities/" + entity + "/history", "").expect(200).body();
      assertThat(history.findValuesAsText("onBehalfOf")).as(entity).containsExactly("ada");
    }
  }
}
