package dev.converge.kafka;

import static dev.converge.kafka.Child.await;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.mapping;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.converge.client.BatchResult;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.Queued;
import dev.converge.client.Write;
import io.cloudevents.CloudEvent;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.kafka.clients.consumer.ConsumerRecord;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The plugin between real nodes and a real broker, all in their own processes. The tests are
 * independent; their order lets the last one run without the load of the three nodes.
 */
@Tag("integration")
@Timeout(value = 30, unit = TimeUnit.MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class KafkaConnectorTest {
  private static final boolean IS_FULL = Boolean.getBoolean("tests.full");
  private static final int PARTITIONS = Integer.getInteger("converge.partitions.count", 2);
  private static final List<String> ODD_IDS =
      List.of(
          "eu/zürich/東京😀",
          "a b+c%2F?&#",
          "\"quoted\"\\",
          "line\nbreak\t",
          "null",
          "x".repeat(512));

  @TempDir static Path directory;
  private static Connect connect;
  private static Nodes nodes;

  @BeforeAll
  static void start() throws IOException {
    nodes = new Nodes(directory.resolve("cluster"), 3, "");
    configure("suspend-after");
    nodes.start();
    connect = new Connect(directory);
    connect.start();
    nodes.awaitReady();
  }

  private static void configure(String replicaSetting) throws IOException {
    nodes.configure(
        """
        partitions.count = %s
        replicas.%s = 10s
        faults.enabled = on
        documents { order.resolver = field-merge, job.resolver = field-merge, stock.resolver = field-merge }
        documents { tail.resolver = field-merge, late.resolver = field-merge }
        """
            .formatted(PARTITIONS, replicaSetting));
  }

  @AfterAll
  static void stop() {
    if (connect != null) {
      connect.close();
    }
    nodes.close();
  }

  private static Map<String, String> properties(String urls, String types, String... more) {
    Map<String, String> all = new HashMap<>(ConnectorSettingsTest.valid(urls, types, more));
    all.put("connector.class", "dev.converge.kafka.ConvergeSourceConnector");
    all.put("exactly.once.support", "required");
    all.putIfAbsent("heartbeat.interval.ms", "1000");
    return all;
  }

  private static void awaitOffset(String connector, String type) {
    await("the first offset of " + type)
        .until(
            () -> connect.cursor(connector, type),
            cursor -> !cursor.isEmpty() && !cursor.equals("states"));
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private static Command patch(Map<String, ?> fields) {
    return Command.of("patch").with("fields", fields);
  }

  private static JsonNode json(String text) {
    try {
      return Json.read(text.getBytes(UTF_8));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** Repeats the commands, with their keys, until a majority has them. Nodes take turns. */
  private static void write(int firstNode, String type, List<Queued> commands) {
    int[] attempt = {firstNode};
    await("a majority for the writes to " + type)
        .ignoreException(CompletionException.class)
        .until(
            () -> {
              ConvergeClient client =
                  nodes.client(attempt[0]++ % 3 + 1).newSession().within(Duration.ofSeconds(15));
              return join(client.entities(type).batch(commands, Write.MAJORITY)).stream()
                  .map(BatchResult::problem)
                  .flatMap(problem -> problem.stream())
                  .toList();
            },
            List::isEmpty);
  }

  @Test
  @Order(1)
  void the_worker_rejects_a_configuration_that_would_lose_or_garble_records() throws Exception {
    Map<String, String> wrong =
        properties("node-1:8551", "order", "errors.tolerance", "all", "converge.token", "a secret");
    wrong.remove("value.converter");
    HttpResponse<String> response = connect.send("PUT", "/connectors/wrong/config", wrong);
    assertThat(response.statusCode()).as(response.body()).isEqualTo(400);
    assertThat(response.body())
        .contains(
            "converge.urls must be",
            "converge.token must",
            "set value.converter to",
            "errors.tolerance=all")
        .doesNotContain("a secret");
  }

  @Test
  @Order(2)
  void a_compacted_topic_equals_the_export_after_deletions_and_an_erasure() throws Exception {
    List<String> ids = new ArrayList<>(ODD_IDS);
    IntStream.range(0, 60).forEach(i -> ids.add("s-" + i));
    Map<String, Object> first = Map.of("price", new BigDecimal("0.1234567890123456789012345"));
    write(
        0,
        "stock",
        ids.stream().map(id -> new Queued(id, patch(first), "first " + ids.indexOf(id))).toList());
    write(0, "stock", List.of(new Queued("s-0", Command.of("delete"), "early")));
    await("final states")
        .until(() ->
            nodes.feed("stock", "states").stream()
                        .filter(one -> one.at("/state/deleted").asBoolean())
                        .count()
                    == 1
                && nodes.feed("stock", "states").size() == ids.size());

    Map<String, String> states = Manual.settings(1);
    states.remove("topic.prefix");
    states.putAll(
        properties(
            nodes.urls(),
            "stock",
            "page.size",
            "25",
            "topic.creation.default.partitions",
            "1",
            "topic.creation.default.segment.ms",
            "100",
            "topic.creation.default.min.cleanable.dirty.ratio",
            "0",
            "heartbeat.topic",
            "compacted-heartbeats"));
    connect.configure("states", states);
    try (Topic topic = new Topic(connect, "converge.stock")) {
      assertThat(topic.awaitCount(ids.size()))
          .filteredOn(record -> record.value() != null)
          .hasSize(ids.size() - 1)
          .allMatch(record -> Topic.cloudEvent(record).getType().equals("dev.converge.state"));
      List<Queued> changes = new ArrayList<>();
      for (int i = 1; i < 30; i++) {
        changes.add(
            new Queued(
                "s-" + i,
                i % 3 == 0 ? Command.of("delete") : patch(Map.of("n", i)),
                "change " + i));
      }
      changes.add(new Queued("s-3", patch(Map.of("restored", true)), "restore"));
      changes.add(new Queued(ODD_IDS.get(0), patch(Map.of("name", "Grüße 😀")), "odd"));
      write(0, "stock", changes);
      join(nodes.client(1).entities("stock").erase("s-1", "on request"));
      topic.awaitRecord(record -> record.key().equals("s-1") && record.value() == null);
    }

    // The broker compacts only closed segments, and closes one only when it appends a record.
    int[] round = {0};
    await("compaction")
        .until(() -> {
          write(
              0,
              "stock",
              List.of(new Queued("filler", patch(Map.of("n", ++round[0])), "filler " + round[0])));
          return all("converge.stock").stream()
                  .filter(record -> !record.key().equals("filler"))
                  .count()
              == ids.size();
        });
    await("the last filler")
        .until(() ->
            all("converge.stock").stream()
                .anyMatch(record ->
                    record.key().equals("filler")
                        && json(record.value()).at("/data/state/fields/n").asInt() == round[0]));
    Map<String, JsonNode> published = new HashMap<>();
    all("converge.stock")
        .forEach(record ->
            published.compute(
                record.key(),
                (id, old) ->
                    record.value() == null ? null : json(record.value()).at("/data/state")));

    Nodes.command(
            directory,
            "export",
            "export",
            "stock",
            "--url",
            nodes.url(1).toString(),
            "--output",
            "stock.jsonl")
        .start()
        .finish();
    Map<String, JsonNode> exported = new HashMap<>();
    Files.readAllLines(directory.resolve("stock.jsonl")).stream()
        .map(KafkaConnectorTest::json)
        .forEach(line -> exported.put(line.path("id").asText(), line.path("state")));
    assertThat(published)
        .isEqualTo(exported)
        .containsKeys("s-3")
        .doesNotContainKeys("s-0", "s-1", "s-6");
    assertThat(published.keySet()).containsAll(ODD_IDS);
    assertThat(published.get("s-59").at("/fields/price").decimalValue())
        .isEqualTo(first.get("price"));
    connect.call("DELETE", "/connectors/states", null);
  }

  private static List<ConsumerRecord<String, String>> all(String name) {
    try (Topic topic = new Topic(connect, name)) {
      return topic.read();
    }
  }

  @Test
  @Order(3)
  void each_event_arrives_once_and_in_order_while_processes_are_killed() throws Exception {
    int events = IS_FULL ? 100_000 : 1_000;
    Child worker = connect.worker();
    // In the short form, only the next test kills a node.
    List<Child> victims =
        IS_FULL
            ? List.of(worker, nodes.process(1), worker, worker, nodes.process(2), worker, worker)
            : List.of(worker);
    List<String> types = List.of("order", "job");
    // With rare heartbeats, a task resumes from the offset of an event.
    connect.configure(
        "events",
        properties(
            nodes.urls(),
            "order,job",
            "heartbeat.interval.ms",
            "15000",
            "tasks.max",
            "2",
            "page.size",
            IS_FULL ? "1000" : "50"));
    types.forEach(type -> awaitOffset("events", type));
    assertThat(connect.status("events").path("tasks")).hasSize(2);

    int batches = events / 100;
    int rounds = victims.size();
    for (int round = 0; round < rounds; round++) {
      IntStream numbers = IntStream.range(batches * round / rounds, batches * (round + 1) / rounds);
      int published = round == 0 ? 0 : all("converge.order").size();
      CompletableFuture<Void> writes =
          CompletableFuture.runAsync(
              () -> numbers.forEach(n -> write(n, types.get(n % 2), batch(n))),
              task -> new Thread(task).start());
      // Kills while records flow, so that transactions and requests are in flight.
      try (Topic topic = new Topic(connect, "converge.order")) {
        topic.awaitCount(published + 1);
      }
      victims.get(round).kill();
      victims.get(round).start();
      connect.awaitWorker();
      nodes.awaitReady();
      writes.join();
    }

    for (String type : types) {
      List<JsonNode> feed =
          await("all events of " + type + " in the feed")
              .until(
                  () ->
                      nodes.feed(type, "start").stream()
                          .filter(one -> one.path("hasEffect").asBoolean())
                          .toList(),
                  all -> all.size() >= events / 2);
      await("the last offset of " + type)
          .until(() -> nodes.feed(type, connect.cursor("events", type)).isEmpty());
      List<CloudEvent> records;
      try (Topic topic = new Topic(connect, "converge." + type)) {
        records = topic.awaitCount(events / 2).stream().map(Topic::cloudEvent).toList();
      }
      assertThat(records.size()).isEqualTo(events / 2);
      Map<String, List<String>> expected =
          feed.stream()
              .collect(
                  groupingBy(
                      one -> one.path("id").asText(),
                      mapping(one -> one.at("/event/fields/n").asText(), toList())));
      Map<String, List<CloudEvent>> byEntity =
          records.stream().collect(groupingBy(CloudEvent::getSubject));
      assertThat(byEntity.keySet()).isEqualTo(expected.keySet());
      byEntity.forEach((id, ofEntity) -> {
        assertThat(ofEntity.stream().map(one -> data(one).at("/event/fields/n").asText()))
            .as(id)
            .containsExactlyElementsOf(expected.get(id))
            .doesNotHaveDuplicates();
        assertThat(ofEntity.stream().map(one -> (String) one.getExtension("hybridtime")))
            .as(id)
            .isSorted();
      });
      assertThat(records.stream().map(CloudEvent::getId).distinct().count()).isEqualTo(events / 2);
    }
    connect.call("DELETE", "/connectors/events", null);
  }

  private static JsonNode data(CloudEvent event) {
    return json(new String(event.getData().toBytes(), UTF_8));
  }

  private static List<Queued> batch(int number) {
    int entities = IS_FULL ? 997 : 97;
    return IntStream.range(number * 100, number * 100 + 100)
        .mapToObj(n -> new Queued("e/" + n % entities, patch(Map.of("n", n)), "event " + n))
        .toList();
  }

  @Test
  @Order(4)
  void delivery_resumes_when_a_dead_node_is_suspended_and_its_writes_follow_once_after_it_returns()
      throws Exception {
    killANodeWithUnreplicatedWrites("tail");
  }

  @Test
  @Order(5)
  @Tag("full")
  void delivery_resumes_when_a_dead_node_is_retired_and_its_writes_follow_once_after_it_returns()
      throws Exception {
    for (int node = 1; node <= 3; node++) {
      nodes.process(node).stop();
    }
    configure("retire-after");
    nodes.start();
    nodes.awaitReady();
    killANodeWithUnreplicatedWrites("late");
  }

  private static void killANodeWithUnreplicatedWrites(String type) throws Exception {
    // The task begins at the node that will die.
    String urls = nodes.url(3) + "," + nodes.url(1) + "," + nodes.url(2);
    connect.configure(type, properties(urls, type, "heartbeat.topic", type + "-heartbeats"));
    awaitOffset(type, type);
    ObjectNode others = Json.object();
    others.putArray("from").add("node-1").add("node-2");
    // A node that was suspended during an earlier restart must be a member again.
    Write everywhere = Write.replicas(3).key("before");
    await("three members")
        .ignoreException(CompletionException.class)
        .untilAsserted(() ->
            join(
                nodes
                    .client(3)
                    .newSession()
                    .entities(type)
                    .run("before", patch(Map.of("n", 0)), everywhere)));
    assertThat(nodes.send(3, "POST", "/v1/faults/partition", others).statusCode()).isEqualTo(200);
    List<Queued> unreplicated =
        IntStream.range(0, 8)
            .mapToObj(i -> new Queued("lost-" + i, patch(Map.of("n", i))))
            .toList();
    assertThat(join(nodes.client(3).newSession().entities(type).batch(unreplicated)))
        .allMatch(one -> one.problem().isEmpty());
    nodes.process(3).kill();
    long killedAt = System.nanoTime();

    write(0, type, List.of(new Queued("during", patch(Map.of("n", 1)), "during")));
    try (Topic topic = new Topic(connect, "converge." + type)) {
      topic.awaitRecord(record -> record.key().equals("during"));
      System.out.println(
          "delivery resumed after " + Duration.ofNanos(System.nanoTime() - killedAt));
      assertThat(topic.read()).noneMatch(record -> record.key().startsWith("lost"));
      if (IS_FULL) { // A loaded machine can stall the worker for all of the ten seconds.
        assertThat(all(type + "-heartbeats"))
            .anyMatch(
                record -> json(record.value()).path("heldBackBy").toString().contains("node-3"));
      }

      nodes.process(3).start();
      topic.awaitCount(2 + unreplicated.size());
      write(2, type, List.of(new Queued("after", patch(Map.of("n", 2)), "after")));
      topic.awaitRecord(record -> record.key().equals("after"));
      List<String> expected = new ArrayList<>(List.of("before", "during", "after"));
      unreplicated.forEach(one -> expected.add(one.id()));
      assertThat(topic.read())
          .extracting(ConsumerRecord::key)
          .containsExactlyInAnyOrderElementsOf(expected);
    }
    connect.call("DELETE", "/connectors/" + type, null);
  }

  @Test
  @Order(6)
  @Tag("full")
  void
      an_idle_type_outlives_the_retention_on_a_node_with_tls_and_a_stale_offset_fails_with_the_remedy()
          throws Exception {
    nodes.close();
    Path home = directory.resolve("secure");
    Nodes.command(home, "certs", "certs", "--out", "certs", "node-1=127.0.0.1").start().finish();
    Files.write(
        home.resolve("tokens.conf"),
        List.of(token("ops", "role = operate"), token("kafka", "role = read, types = [cart]")));
    String settings =
        """
        security {
          tokens-file = tokens.conf
          tls { certificate = certs/node-1.crt, key = certs/node-1.key, authorities = certs/ca.crt }
        }
        """;
    try (Nodes node = new Nodes(home, 1, "secret-of-ops")) {
      node.configure(settings);
      node.start();
      node.awaitReady();
      String ca = home.resolve("certs/ca.crt").toString();
      connect.configure(
          "idle",
          properties(node.urls(), "cart", "converge.token", "secret-of-kafka", "converge.ca", ca));
      connect.configure(
          "untrusting", properties(node.urls(), "cart", "converge.token", "secret-of-kafka"));
      connect.configure(
          "narrow",
          properties(
              node.urls(), "counter", "converge.token", "secret-of-kafka", "converge.ca", ca));
      connect.awaitFailure("untrusting", "is not trusted", "Set converge.ca");
      connect.awaitFailure("narrow", "the scopes of the token 'kafka' do not include it");
      awaitOffset("idle", "cart");

      Command add = Command.of("add").with("item", "tea");
      try (Topic topic = addAndAwait(node, "c-1", add)) {
        String stale = node.feed("cart", "start").get(0).path("cursor").asText();
        // Counters are compacted after the retention alone, without the offline horizon.
        join(
            node.client(1)
                .entities("counter")
                .batch(
                    IntStream.range(0, 200)
                        .mapToObj(i -> new Queued("busy", Command.of("increment").with("by", 1)))
                        .toList()));
        await("final increments").until(() -> node.feed("counter", stale).size() == 200);
        await("a heartbeat after them")
            .until(() -> node.feed("counter", connect.cursor("idle", "cart")).isEmpty());
        connect.stop("idle");

        node.process(1).stop();
        node.configure(settings + "entities.retention = 1s");
        node.start();
        node.awaitReady();
        await("compaction")
            .until(() ->
                node.send(
                            1,
                            "GET",
                            "/v1/feed?type=cart&from=" + Envelope.percentEncoded(stale),
                            null)
                        .statusCode()
                    == 410);
        connect.resume("idle");
        addAndAwait(node, "c-2", add).close();
        assertThat(topic.read())
            .extracting(record -> Topic.cloudEvent(record).getType())
            .containsExactly("dev.converge.event", "dev.converge.event");

        connect.stop("idle");
        connect.call(
            "PATCH",
            "/connectors/idle/offsets",
            Map.of("offsets", List.of(json(Offsets.json("cart", stale)))));
        connect.resume("idle");
        connect.awaitFailure("idle", "responded with 410", "reset its offsets");
        connect.stop("idle");
        connect.call("DELETE", "/connectors/idle/offsets", null);
        connect.resume("idle");
        assertThat(topic.awaitCount(4))
            .filteredOn(record -> Topic.cloudEvent(record).getType().equals("dev.converge.state"))
            .extracting(ConsumerRecord::key)
            .containsExactlyInAnyOrder("c-1", "c-2");
      }
      assertThat(connect.worker().output()).doesNotContain("secret-of-kafka");
    }
  }

  private static Topic addAndAwait(Nodes node, String id, Command add) {
    join(node.client(1).entities("cart").run(id, add));
    Topic topic = new Topic(connect, "converge.cart");
    topic.awaitRecord(record -> record.key().equals(id));
    return topic;
  }

  private static String token(String name, String rights) throws NoSuchAlgorithmException {
    byte[] hash =
        MessageDigest.getInstance("SHA-256").digest(("secret-of-" + name).getBytes(UTF_8));
    return "{ name = %s, %s, hash = \"sha256:%s\" }"
        .formatted(name, rights, HexFormat.of().formatHex(hash));
  }

  @Test
  @Order(0)
  void the_worker_accepts_the_manuals_settings_for_tokens_and_tls() throws Exception {
    Files.writeString(directory.resolve("converge.properties"), "token=secret");
    KeyStore trusted =
        KeyStore.getInstance(
            Path.of(System.getProperty("java.home"), "lib", "security", "cacerts").toFile(),
            (char[]) null);
    Files.write(
        directory.resolve("converge-ca.crt"),
        trusted.getCertificate(trusted.aliases().nextElement()).getEncoded());
    Map<String, String> settings = Manual.settings(0);
    settings.putAll(Manual.settings(2));
    settings.put("name", "secured");
    settings.replaceAll((key, value) -> value.replace("/etc/kafka", directory.toString()));
    settings.put("converge.urls", nodes.urls().replace("http:", "https:"));

    JsonNode result =
        connect.call("PUT", "/connector-plugins/ConvergeSourceConnector/config/validate", settings);

    assertThat(result.findValues("errors")).isNotEmpty().allMatch(JsonNode::isEmpty);
  }
}
