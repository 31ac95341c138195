package dev.converge.node.store.internal.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.crdt.sequence.Text;
import dev.converge.node.json.Json;
import dev.converge.node.region.TestRegion;
import dev.converge.node.store.BoundedCounterValue;
import dev.converge.node.store.Consistency;
import dev.converge.node.store.DistributedData;
import dev.converge.node.store.Entry;
import dev.converge.node.store.Key;
import dev.converge.node.store.KeyTypeMismatchException;
import dev.converge.node.store.Mutation;
import dev.converge.node.store.SequenceValue;
import dev.converge.node.store.StoreHttp;
import dev.converge.node.store.StoreSession;
import dev.converge.node.store.StoreType;
import dev.converge.node.store.internal.bucket.Buckets;
import dev.converge.node.store.internal.share.StoreRunTest;
import java.math.BigInteger;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.sql.Statement;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The store through any worker of the region eu, which replicates with the region us. */
@Tag("integration")
class RegionStoreTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final Consistency LOCAL = Consistency.LOCAL;
  private static final Consistency ALL = Consistency.all(LIMIT);
  private static final int PARTITIONS = 4;
  private static final String INCREMENT = "{'type':'pncounter','op':'increment'}";
  private static final Mutation<CausalPNCounter> ADD_ONE =
      (counter, writer) -> counter.increment(writer.replica(), 1);

  @TempDir static Path directory;
  private static TestRegion eu;
  private static TestRegion us;

  @BeforeAll
  static void start() throws Exception {
    String expiry = "converge.store.expiry = [{ prefix = \"brief/\", after = 1s }]";
    eu = new TestRegion(directory, "eu", PARTITIONS).settings(expiry);
    us = new TestRegion(directory, "us", PARTITIONS).settings(expiry);
    StoreRunTest.commitSynchronously(eu.databases().get(0));
    TestRegion.connect(eu, us);
    TestRegion.found(eu, us);
    eu.start(2);
  }

  @AfterAll
  static void stop() {
    Stream.of(eu, us).filter(Objects::nonNull).parallel().forEach(TestRegion::close);
  }

  private static DistributedData at(int worker) {
    return eu.node(worker).store();
  }

  private static StoreHttp http(int worker) {
    return new StoreHttp(eu.http(worker));
  }

  /** Returns a key, beginning with {@code prefix}, that a worker of eu hosts now. */
  private static String keyAt(int worker, String prefix) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i)
        .filter(key -> eu.hostOf(Buckets.partitionOf(Buckets.of(key), PARTITIONS)) == worker)
        .findFirst()
        .orElseThrow();
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(2 * LIMIT.toSeconds(), TimeUnit.SECONDS).join();
  }

  private static Key<CausalPNCounter> counter(String key) {
    return Key.of(key, StoreType.PNCOUNTER);
  }

  private static int count(DistributedData store, String key) {
    return join(store.get(counter(key), LOCAL)).map(it -> it.value().intValue()).orElse(0);
  }

  private static String batch(Stream<String> operations) {
    return operations.collect(Collectors.joining(",", "{'operations':[", "]}"));
  }

  private static String increment(String key) {
    return "{'key':'" + key + "','type':'pncounter','op':'increment'}";
  }

  @Test
  void onlyTheHostOfATextLeavesTheConnectionThreadToReadIt() throws Exception {
    String text = keyAt(1, "quick-text-");
    String insert = "{'type':'text','op':'insert','index':0,'text':'a'}";
    assertThat(http(1).send("POST", "/v1/data/" + text, insert).statusCode()).isEqualTo(200);

    assertThat(((RegionStore) at(1)).isQuickToRead(text)).isFalse();
    assertThat(((RegionStore) at(2)).isQuickToRead(text)).isTrue();
    assertThat(((RegionStore) at(1)).isQuickToRead(keyAt(1, "quick-other-"))).isTrue();
    assertThat(http(2).get("/v1/data/" + text).path("value").asText()).isEqualTo("a");
  }

  @Test
  void eachWorkerHoldsOnlyItsKeysAndListsAllInOrder() throws Exception {
    List<String> keys =
        IntStream.range(0, 900).mapToObj(i -> String.format(Locale.ROOT, "list/%03d", i)).toList();
    HttpResponse<String> written =
        http(1).send("POST", "/v1/data", batch(keys.stream().map(RegionStoreTest::increment)));

    assertThat(StoreHttp.json(written).findValuesAsText("key")).isEqualTo(keys);
    for (int worker = 1; worker <= 2; worker++) {
      assertThat(((RegionStore) at(worker)).size()).isBetween(350, 600);
      assertThat(at(worker).keys("list/", "", Integer.MAX_VALUE))
          .extracting(Entry::key)
          .isEqualTo(keys);
    }
    List<String> paged = new ArrayList<>();
    for (String after = ""; after != null; ) {
      JsonNode page = http(2).get("/v1/data?prefix=list/&limit=70&values=true&after=" + after);
      assertThat(page.findValuesAsText("value")).containsOnly("1");
      paged.addAll(page.findValuesAsText("key"));
      after = page.path("next").textValue();
    }
    assertThat(paged).isEqualTo(keys);
    assertThat(http(1).get("/v1/data?prefix=list/&limit=1").toString())
        .isEqualTo(
            "{'keys':[{'key':'list/000','type':'pncounter'}],'next':'list/000'}"
                .replace('\'', '"'));
    Set<String> exported = new TreeSet<>();
    ((RegionStore) at(2)).export().each(row -> row.keys().forEach(exported::add));
    assertThat(exported).containsAll(keys);
    await().atMost(LIMIT).until(() -> us.node(1).store().keys("list/", "", 1_000).size() == 900);
  }

  @Test
  void httpResponsesAreTheSameAtTheHostAndThroughAHop() {
    List<String> requests =
        List.of(
            "POST {'type':'text','op':'insert','index':0,'text':'héllo'}",
            "POST {'type':'text','op':'delete','index':9,'count':1}",
            "POST " + INCREMENT,
            "POST {'type':'text','op':'nothing'}",
            "GET ",
            "DELETE ",
            "DELETE ",
            "GET ",
            "POST {'type':'boundedcounter','op':'decrement'}",
            "POST {'type':'boundedcounter','op':'take-over','from':'us'}",
            "POST {'type':'lwwregister','op':'set','value':{'z':[1.50,1e30,null]}}",
            "DELETE ");
    String key = keyAt(1, "same-");
    Map<Integer, List<String>> responses = new TreeMap<>();
    for (int worker = 1; worker <= 2; worker++) {
      for (String request : requests) {
        String[] parts = request.split(" ", 2);
        HttpResponse<String> response = http(worker).send(parts[0], "/v1/data/" + key, parts[1]);
        responses
            .computeIfAbsent(worker, it -> new ArrayList<>())
            .add(
                response.statusCode()
                    + " "
                    + response.body().replaceAll("; rights from[^\"]*", ""));
      }
    }

    assertThat(responses.get(2)).isEqualTo(responses.get(1));
    assertThat(responses.get(2))
        .extracting(it -> it.substring(0, 3))
        .containsExactly(
            "200", "400", "409", "400", "200", "204", "404", "404", "422", "422", "200", "204");
    assertThat(responses.get(2)).element(4).asString().contains("\"value\":\"héllo\"");
  }

  @Test
  void aBadOperationDoesNotStopABatchAndLargeValuesAreLeftOut() {
    String near = keyAt(1, "batch-");
    String far = keyAt(2, "batch-");
    String delete = "{'key':'" + far + "','delete':true}";
    Stream<String> operations =
        Stream.of(increment(far), increment(near), "{'key':''}", increment(far), delete, delete);

    JsonNode results = StoreHttp.json(http(1).send("POST", "/v1/data", batch(operations)));

    assertThat(results.get("results"))
        .extracting(it ->
            it.path("value").asText() + it.path("status").asText() + it.path("deleted").asText())
        .containsExactly("1", "1", "400", "2", "true", "404");
    JsonNode last = results;
    for (int i = 0; i < 3; i++) {
      String add = "{'type':'gset','op':'add','element':'" + i + "x".repeat(400_000) + "'}";
      last = StoreHttp.json(http(1).send("POST", "/v1/data/" + far, add));
    }
    assertThat(last.path("valueOmitted").asBoolean()).as(last.path("detail").asText()).isTrue();
    assertThat(http(1).get("/v1/data/" + far).get("value")).hasSize(3);
    assertThat(join(at(1).delete(far, ALL))).isTrue();
  }

  private static String once(int worker, String method, String path, String body, String key) {
    HttpResponse<String> response = http(worker).once(method, path, body, key);
    return response.statusCode() + " " + response.body();
  }

  @Test
  void aRetryThroughAnotherWorkerCountsOnce() {
    for (int first = 1; first <= 2; first++) {
      int second = 3 - first;
      String key = keyAt(1, "retry-" + first + "-");
      String path = "/v1/data/" + key;
      String response = once(first, "POST", path, INCREMENT, key);

      assertThat(once(second, "POST", path, INCREMENT.replace("inc", "dec"), key))
          .startsWith("422")
          .contains("/problems/key-reused");
      assertThat(once(second, "POST", path, INCREMENT, key)).startsWith("200").isEqualTo(response);
      assertThat(count(at(1), key)).isEqualTo(1);

      assertThat(once(first, "DELETE", path, "", "delete-" + key)).startsWith("204");
      join(at(1).update(counter(key), ADD_ONE, LOCAL));
      assertThat(once(second, "DELETE", path, "", "delete-" + key)).startsWith("204");
      assertThat(count(at(1), key)).isEqualTo(1);
    }
  }

  @Test
  void aRequestThatItsHostRejectsDoesNotUseUpItsKey() {
    String key = keyAt(2, "rejected-");
    String path = "/v1/data/" + key;

    assertThat(once(1, "DELETE", path, "", key)).startsWith("404");
    assertThat(once(2, "POST", path, "{'type':'boundedcounter','op':'decrement'}", key))
        .contains("/problems/not-enough-rights");
    assertThat(once(1, "POST", path, INCREMENT, key)).startsWith("200");
  }

  @Test
  void attemptsOfABatchAtBothWorkersCountOnceAndAnotherBatchIsRefusedWhole() {
    String near = keyAt(1, "twice-");
    String far = keyAt(2, "twice-");
    String takeover = "{'key':'" + far + "t','type':'boundedcounter','op':'take-over','from':'us'}";
    String body = batch(Stream.of(increment(near), increment(far), takeover, increment(far)));

    var other =
        CompletableFuture.supplyAsync(
            () -> once(2, "POST", "/v1/data", body, "twice"), task -> new Thread(task).start());
    assertThat(once(1, "POST", "/v1/data", body, "twice")).startsWith("200").isEqualTo(join(other));

    assertThat(once(1, "POST", "/v1/data/" + near, INCREMENT, "reused")).startsWith("200");
    assertThat(once(2, "POST", "/v1/data", body, "reused"))
        .startsWith("422")
        .contains("/problems/key-reused");
    assertThat(List.of(count(at(1), near), count(at(1), far))).containsExactly(2, 2);
  }

  @Test
  void callersDoNotShareIdempotencyKeysAtAHost() {
    String key = keyAt(2, "callers-");
    var one =
        List.of(
            new RegionStore.Operation(
                key, Json.object().put("type", "pncounter").put("op", "increment")));
    for (String caller : List.of("3 ada", "3 bob", "3 ada")) {
      join(
          ((RegionStore) at(1))
              .apply(one, LOCAL, 0, new RecentRequests.Name(caller + "k", ""))
              .get(0));
    }
    assertThat(count(at(1), key)).isEqualTo(2);
  }

  @Test
  void mutationsOfABusyKeyCountOnceFromEveryWorkerAndKeepTheirOrder() {
    String hot = keyAt(2, "hot-");
    Key<SequenceValue<Text, String>> text = Key.of(keyAt(2, "text-"), StoreType.TEXT);
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Integer> atHost = incrementUntil(isDone, at(2), List.of(hot));
    List<CompletionStage<?>> writes = new ArrayList<>();
    for (int i = 0; i < 40; i++) {
      String digit = String.valueOf(i % 10);
      writes.add(at(1).update(counter(hot), ADD_ONE, LOCAL));
      writes.add(at(1).update(text, (v, writer) -> v.insert(writer, v.size(), digit), LOCAL));
    }
    writes.forEach(RegionStoreTest::join);
    isDone.set(true);

    int expected = 40 + atHost.join();
    assertThat(count(at(1), hot)).isEqualTo(expected);
    assertThat(join(at(1).update(text, (v, writer) -> v.delete(writer, 5, 30), ALL)).content())
        .isEqualTo("0123456789");
    assertThat(join(us.node(1).store().get(text, LOCAL)).orElseThrow().content())
        .isEqualTo("0123456789");
  }

  @Test
  void aChainIsAppliedCompletelyAtEveryWorker() {
    for (int worker = 1; worker <= 2; worker++) {
      var store = at(worker);
      var key = Key.of(keyAt(2, "chain-" + worker + "-"), StoreType.TEXT);
      join(store.update(key, (v, w) -> v.withInserted(w, 0, "abc").withDeleted(w, 1, 1), LOCAL));
      join(store.update(key, (v, w) -> v.insert(w, 0, "x").insert(w, 0, "y"), LOCAL));
      assertThat(join(store.get(key, LOCAL)).orElseThrow().content()).isEqualTo("yxac");
    }
  }

  @Test
  void aMutationRunsAgainIfItsCopyHasChanged() {
    String key = keyAt(2, "again-");
    List<Integer> given = new CopyOnWriteArrayList<>();
    Mutation<CausalPNCounter> tenfold =
        (counter, writer) -> {
          given.add(counter.value().intValue());
          if (given.size() == 1) {
            join(at(2).update(counter(key), ADD_ONE, LOCAL));
          }
          return counter.increment(writer.replica(), 9L * counter.value().intValue());
        };
    join(at(2).update(counter(key), ADD_ONE, LOCAL));

    assertThat(join(at(1).update(counter(key), tenfold, LOCAL)).value()).isEqualTo(20);

    assertThat(given).startsWith(1, 2);
    assertThat(count(at(2), key)).isEqualTo(20);
    assertThatThrownBy(
            () -> join(at(1).update(Key.of(key, StoreType.EWFLAG), (v, w) -> v.disable(), LOCAL)))
        .cause()
        .isInstanceOfSatisfying(
            KeyTypeMismatchException.class, e -> assertThat(e.present()).isEqualTo("pncounter"));
  }

  @Test
  void aSessionIsReadInTheOtherRegionAndAnIdleKeyExpiresInBoth() {
    String key = keyAt(2, "session-");
    String token =
        new StoreHttp(us.http(1))
            .send("POST", "/v1/data/" + key, INCREMENT)
            .headers()
            .firstValue("Converge-Context")
            .orElseThrow();
    String path = "/v1/data/" + key + "?read=session&timeout=60s";

    assertThat(http(1).send("GET", path, "", "Converge-Context", token).body())
        .contains("\"value\":1");
    assertThat(join(at(1).find(key, StoreSession.parse(token), LIMIT))).isPresent();

    String brief = keyAt(2, "brief/");
    join(at(1).update(counter(brief), ADD_ONE, ALL));
    await().atMost(LIMIT).until(() -> count(at(1), brief) + count(us.node(1).store(), brief) == 0);
  }

  /** Increments the keys in turn, and returns how often. */
  private static CompletableFuture<Integer> incrementUntil(
      AtomicBoolean isDone, DistributedData store, List<String> keys) {
    return CompletableFuture.supplyAsync(
        () -> {
          int rounds = 0;
          for (; !isDone.get(); rounds++) {
            keys.forEach(key -> join(store.update(counter(key), ADD_ONE, LOCAL)));
          }
          return rounds;
        },
        task -> new Thread(task).start());
  }

  @Test
  void aMoveWithoutTheOtherRegionKeepsWritesRightsAndSubscriptions() throws Exception {
    String moving = keyAt(2, "move/count-");
    String deleted = keyAt(2, "move/deleted-");
    String late = keyAt(2, "late-");
    Key<BoundedCounterValue> stock = Key.of(keyAt(2, "stock-"), StoreType.BOUNDEDCOUNTER);
    Mutation<BoundedCounterValue> takeOne = (v, w) -> v.decrement(w.replica(), BigInteger.ONE);
    join(at(1).update(stock, (v, w) -> v.increment(w.replica(), BigInteger.TWO), ALL));
    Key<BoundedCounterValue> gift = Key.of(keyAt(2, "gift-"), StoreType.BOUNDEDCOUNTER);
    DistributedData giver = us.node(1).store();
    join(giver.update(gift, (v, w) -> v.increment(w.replica(), BigInteger.TWO), ALL));
    join(
        giver.update(
            gift, (v, w) -> v.transfer(w.replica(), ReplicaId.of("eu"), BigInteger.ONE), ALL));
    await().atMost(LIMIT).until(RegionStoreTest::haveAllPartitionsMetTheOtherRegion);
    join(at(1).update(counter(deleted), ADD_ONE, LOCAL));
    Map<String, Integer> mirror = new ConcurrentHashMap<>();
    CompletableFuture<Integer> present = new CompletableFuture<>();
    DistributedData.Subscription subscription =
        at(1).subscribePrefix("move/", change -> apply(change, mirror), present::complete);
    List<String> events = new CopyOnWriteArrayList<>();
    List<String> messages = new CopyOnWriteArrayList<>();
    Runnable endEvents = http(1).events("/v1/data?prefix=move/", events);
    Runnable endStream = http(1).stream("{'subscribe':'s','key':'" + moving + "'}", messages);
    assertThat(join(present)).isEqualTo(1);
    us.stop(1);
    String lateWrite = "/v1/data/" + late + "?write=all&timeout=";
    assertThat(http(1).once("POST", lateWrite + "100ms", INCREMENT, "k").body())
        .contains("\"stands\":true");
    assertThat(once(2, "POST", lateWrite + "100ms", INCREMENT, "k")).contains("\"stands\":true");
    AtomicBoolean isDone = new AtomicBoolean();
    CompletableFuture<Integer> load = incrementUntil(isDone, at(1), List.of(moving));

    eu.stop(2);
    join(at(1).delete(deleted, LOCAL));

    isDone.set(true);
    int writes = load.join();
    assertThat(count(at(1), moving)).isEqualTo(writes);
    assertThat(join(at(1).update(stock, takeOne, LOCAL)).value()).isEqualTo(1);
    assertThat(join(at(1).update(gift, takeOne, LOCAL)).value()).isEqualTo(1);
    String value = "\"value\":" + writes + "}";
    await()
        .atMost(LIMIT)
        .untilAsserted(() -> {
          assertThat(mirror).isEqualTo(Map.of(moving, writes));
          assertThat(events).contains("event: present").anyMatch(it -> it.contains(value));
          assertThat(messages).anyMatch(it -> it.contains(value));
        });
    subscription.close();
    endEvents.run();
    endStream.run();

    us.launch(1);
    eu.start(2);
    HttpResponse<String> retry = http(1).once("POST", lateWrite + "60s", INCREMENT, "k");
    assertThat(retry.statusCode()).as(retry.body()).isEqualTo(200);
    DistributedData other = us.node(1).store();
    assertThat(count(other, late)).isEqualTo(1);
    await().atMost(LIMIT).until(() -> count(other, moving) == writes && count(other, deleted) == 0);
    assertThat(join(other.get(stock, ALL)).orElseThrow().value()).isEqualTo(1);
  }

  private static String keyIn(int partition, String prefix) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i)
        .filter(key -> Buckets.partitionOf(Buckets.of(key), PARTITIONS) == partition)
        .findFirst()
        .orElseThrow();
  }

  @Test
  void aShareThatLoadsDelaysNoOtherPartitionAndOneThatFailsIsLoadedAgain() throws Exception {
    String slow = keyIn(0, "loading-");
    join(us.node(1).store().update(counter(slow), ADD_ONE, LOCAL));
    us.stop(1);
    String ofLoad =
        " FROM pg_locks WHERE NOT granted AND relation = 'public_p0.store_part'::regclass";
    try (Connection connection = database(us);
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("LOCK TABLE public_p0.store_part");
      DistributedData store = us.launch(1).store();
      await().atMost(LIMIT).until(() -> statement.executeQuery("SELECT 1" + ofLoad).next());

      await().atMost(LIMIT).until(() -> us.partitions(1).open().size() == PARTITIONS);
      for (int partition = 1; partition < PARTITIONS; partition++) {
        String key = keyIn(partition, "loading-");
        assertThat(join(store.update(counter(key), ADD_ONE, LOCAL)).value()).isEqualTo(1);
      }

      await()
          .atMost(LIMIT)
          .until(() -> statement.executeQuery("SELECT pg_cancel_backend(pid)" + ofLoad).next());
    }

    await().atMost(LIMIT).ignoreExceptions().until(() -> count(us.node(1).store(), slow) == 1);
    us.awaitBalanced();
  }

  private static Connection database(TestRegion region) throws SQLException {
    return DriverManager.getConnection(region.databases().get(0), "postgres", "");
  }

  private static boolean haveAllPartitionsMetTheOtherRegion() throws SQLException {
    String sql =
        IntStream.range(0, PARTITIONS)
            .mapToObj("(SELECT sealed FROM public_p%s.store_run)"::formatted)
            .collect(Collectors.joining(" AND ", "SELECT ", ""));
    try (Connection connection = database(eu);
        Statement statement = connection.createStatement();
        ResultSet row = statement.executeQuery(sql)) {
      return row.next() && row.getBoolean(1);
    }
  }

  @Test
  void anUncommittedWriteIsNeitherAcknowledgedNorReadNorRepeated() throws Exception {
    String key = keyAt(2, "stalled-");
    int partition = Buckets.partitionOf(Buckets.of(key), PARTITIONS);
    RegionStore host = (RegionStore) at(2);
    int keys = host.size();
    Supplier<HttpResponse<String>> write =
        () -> http(1).once("POST", "/v1/data/" + key, INCREMENT, "stalled");
    try (Connection connection = database(eu);
        Statement statement = connection.createStatement()) {
      connection.setAutoCommit(false);
      statement.execute("LOCK TABLE public_p" + partition + ".store_part");
      var written = CompletableFuture.supplyAsync(write, task -> new Thread(task).start());
      await().atMost(LIMIT).until(() -> host.size() > keys);

      assertThat(http(1).send("GET", "/v1/data?prefix=stalled-", "").statusCode()).isEqualTo(503);
      assertThat(written.join().body()).contains("may have taken effect");
    }

    await().atMost(LIMIT).ignoreExceptions().until(() -> count(at(1), key) == 1);
    assertThat(write.get().body()).contains("may have taken effect");
    assertThat(count(at(1), key)).isEqualTo(1);
  }

  private static void apply(DistributedData.Change change, Map<String, Integer> mirror) {
    change
        .entry()
        .flatMap(entry -> entry.get(StoreType.PNCOUNTER))
        .ifPresentOrElse(
            counter -> mirror.put(change.key(), counter.value().intValue()),
            () -> mirror.remove(change.key()));
  }
}
