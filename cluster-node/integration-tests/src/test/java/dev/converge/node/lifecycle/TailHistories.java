package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.entity.internal.types.EventRecord;
import dev.converge.node.NodeInternals;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.membership.suspension.Handover;
import dev.converge.replica.partition.PartitionLayout;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import dev.converge.replica.wire.RowHash;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Three nodes, of which the last returns with a generated tail in each of its partitions. */
final class TailHistories implements AutoCloseable {
  private static final int ISOLATED = 2;
  private static final List<String> TYPES = List.of("note", "contract", "cart", "counter");

  /** A stored record of a fork, which no log of this cluster has, but which rules out the proof. */
  private static final byte[] FORK = HexFormat.of().parseHex("9f0101626e330107ff");

  private final TestClock clock = TestClock.inThePast();
  private final ClockedCluster cluster;
  private final PartitionLayout layout;
  private final Random random;
  private final boolean isInPlace;
  private final Set<String> erased = new HashSet<>();
  private int rounds;

  TailHistories(
      Path folder,
      Supplier<DatabaseConfig> databases,
      int partitions,
      long seed,
      boolean isInPlace) {
    this.cluster = new ClockedCluster(folder, 3, clock, databases);
    this.layout = new PartitionLayout(partitions, 1);
    this.random = new Random(seed);
    this.isInPlace = isInPlace;
  }

  void start() {
    String settings =
        """
        converge {
          partitions.count = %s
          replicas.suspend-after = 10s
          indexes { note.by-value = fields.title, cart.by-value = items.tea }
        }\
        """;
    cluster.restartEndedNodes();
    cluster.start(
        new Deployment(
            Deployment.BUILT_IN.offers(),
            node -> node.settings(ConfigFactory.parseString(settings.formatted(layout.count())))),
        0,
        1,
        2);
    if (!isInPlace) {
      journals(ISOLATED)
          .forEach(it -> it.putState("forked-logs", FORK).toCompletableFuture().join());
    }
  }

  private List<JournalDatabase> journals(int node) {
    return IntStream.range(0, layout.count())
        .mapToObj(number -> NodeInternals.partitions(cluster.node(node)).get(number).database())
        .toList();
  }

  /** Plays one history in each partition, and returns what the returned node has afterwards. */
  Map<String, Object> play() throws IOException, SQLException {
    clock.advance(Duration.ofMinutes(3)); // so that the node does not count as flapping
    List<String> groups = newGroups();
    // Until a member has confirmed a row since the start, the log may have forked.
    groups.forEach(this::count);
    cluster.replicate();
    for (String group : groups) {
      for (int i = random.nextInt(6); i > 0; i--) {
        act(0, group);
      }
    }
    cluster.settle();
    awaitIndexes();
    cluster.node(0).faults().cut(Set.of(cluster.name(ISOLATED)));
    cluster.node(1).faults().cut(Set.of(cluster.name(ISOLATED)));
    cluster.node(ISOLATED).faults().cut(Set.of(cluster.name(0), cluster.name(1)));
    for (String group : groups) {
      count(group);
      for (int i = random.nextInt(10); i > 0; i--) {
        act(random.nextInt(3) == 0 ? 0 : ISOLATED, group);
      }
    }
    cluster.forgetAcknowledgements();
    awaitIndexes();
    long built = indexedByBuilds();
    await("the suspension").until(() -> suspensions(0) == layout.count());
    cluster.running().forEach(node -> cluster.node(node).faults().heal());
    awaitReturn();

    assertThat(journals(ISOLATED))
        .allMatch(it -> Handover.removedTailsOf(it).isEmpty() != isInPlace);
    Map<String, Object> result = new TreeMap<>();
    result.put("indexes", indexes(ISOLATED));
    assertThat(indexedByBuilds() == built).as("no index was rebuilt").isEqualTo(isInPlace);
    assertThat(rows(ISOLATED, TailHistories::exactly)).isEqualTo(rows(0, TailHistories::exactly));
    rows(ISOLATED, TailHistories::inAnyCluster)
        .forEach((key, rows) -> result.put("rows of " + key, rows));
    TYPES.forEach(type -> result.put(type, cluster.states(ISOLATED, type)));
    List<JsonNode> feed = feed(ISOLATED);
    assertThat(feed).isEqualTo(feed(0));
    outcomes(feed).forEach((key, events) -> result.put("feed of " + key, events));
    return result;
  }

  private void count(String group) {
    cluster
        .write(ISOLATED, entity("counter", group, 0), json("{'command':'increment'}"))
        .expect(200);
  }

  private List<String> newGroups() {
    rounds++;
    Map<Integer, String> groups = new TreeMap<>();
    for (int i = 0; groups.size() < layout.count(); i++) {
      groups.putIfAbsent(layout.partitionOf(rounds + "-" + i), rounds + "-" + i);
    }
    return List.copyOf(groups.values());
  }

  private static String key(String type, String group, int number) {
    return type + "/" + group + "/" + number;
  }

  private static String entity(String type, String group, int number) {
    return ClockedCluster.path(key(type, group, number));
  }

  /** Sends a command, a batch or an erasure. A node may refuse it, if it has deleted the entity. */
  private void act(int node, String group) {
    int kind = random.nextInt(12);
    if (kind == 0) {
      String note = entity("note", group, random.nextInt(2));
      if (erased.add(note)) {
        assertThat(
                cluster
                    .post(node, "/v1/entities/" + note + "/erase", json("{'reason':'asked'}"), "")
                    .status())
            .isLessThan(500);
      }
    } else if (kind < 3) {
      Map<String, JsonNode> batch = new LinkedHashMap<>();
      TYPES.forEach(type -> batch.put(key(type, group, random.nextInt(2)), command(type)));
      assertThat(cluster.writeTogether(node, batch).status()).isLessThan(500);
    } else {
      String type = TYPES.get(Math.max(0, random.nextInt(6) - 2));
      String entity = entity(type, group, random.nextInt(2));
      assertThat(cluster.write(node, entity, command(type)).status()).isLessThan(500);
    }
  }

  private JsonNode command(String type) {
    int number = 1 + random.nextInt(99);
    return switch (type) {
      case "counter" -> json("{'command':'increment','by':%s}", number);
      case "cart" ->
          number < 30
              ? json("{'command':'remove','item':'tea'}")
              : json("{'command':'add','item':'tea','quantity':%s}", number);
      default ->
          number < 10
              ? json("{'command':'delete'}")
              : json("{'command':'patch','fields':{'title':%s}}", number);
    };
  }

  private long suspensions(int node) {
    return NodeInternals.partitions(cluster.node(node)).open().stream()
        .filter(it -> !it.replicas().suspended().isEmpty() || it.replicas().hasPendingTail())
        .count();
  }

  private void awaitReturn() {
    await("the return")
        .ignoreExceptions()
        .until(() ->
            cluster.running().stream().allMatch(node -> suspensions(node) == 0)
                && cluster.node(ISOLATED).unavailablePartitions().isEmpty()
                && cluster.node(ISOLATED).isReady());
    cluster.settle();
    await("equal logs")
        .until(() ->
            IntStream.range(0, layout.count())
                .allMatch(i -> journals(0).get(i).held().equals(journals(2).get(i).held())));
    assertThat(cluster.get(ISOLATED, "/v1/replicas").body().path("notes")).isEmpty();
  }

  private void awaitIndexes() {
    assertThat(indexes(ISOLATED)).isNotEmpty();
  }

  private List<JsonNode> indexes(int node) {
    List<JsonNode> hits = new ArrayList<>();
    for (String type : List.of("note", "cart")) {
      String path = "/v1/entities/" + type + "?index=by-value&states=true&limit=1000";
      await(path)
          .until(() -> cluster.get(node, path), it -> it.status() != 503)
          .expect(200)
          .body()
          .path("entities")
          .forEach(it -> hits.addAll(List.of(it.path("id"), it.path("state"))));
      hits.add(json("{'end':'%s'}", type));
    }
    return hits;
  }

  /** Returns the number of entities that the last builds of the indexes have read. */
  private long indexedByBuilds() throws IOException, SQLException {
    long entities = 0;
    try (Stream<Path> files = Files.walk(cluster.dataFolder(ISOLATED))) {
      for (Path file : files.filter(it -> it.endsWith("indexes.db")).toList()) {
        try (Connection connection = DriverManager.getConnection("jdbc:sqlite:" + file);
            ResultSet sum =
                connection.createStatement().executeQuery("SELECT sum(scanned) FROM definition")) {
          entities += sum.getLong(1);
        }
      }
    }
    return entities;
  }

  private Map<String, List<String>> rows(int node, Function<LogRow, String> shown) {
    Map<String, List<String>> rows = new TreeMap<>();
    for (JournalDatabase journal : journals(node)) {
      for (String key : journal.persistenceIds("", "", 100_000)) {
        rows.put(key, journal.entityRows(key, 0, 500).stream().map(shown).sorted().toList());
      }
    }
    return rows;
  }

  private static String exactly(LogRow row) {
    return HexFormat.of().formatHex(RowHash.of(row));
  }

  /** Omits the times and the incarnations. */
  private static String inAnyCluster(LogRow row) {
    EventRecord event = ((LogEntry.Event) row.entry()).record();
    return "%s:%s, version %s, after %s events, fields %s"
        .formatted(
            row.origin().name(),
            event.dot().sequence(),
            event.schemaVersion(),
            event.context().size(),
            event.fields().values().keySet());
  }

  /** Returns the feed, once it has a write that is later than all others. */
  private List<JsonNode> feed(int node) {
    List<JsonNode> events = new ArrayList<>();
    String[] after = {""};
    await("the feed at " + cluster.name(node))
        .until(() -> {
          JsonNode page = cluster.get(node, "/v1/feed?limit=1000" + after[0]).expect(200).body();
          page.path("events").forEach(events::add);
          after[0] = "&from=" + ClockedCluster.encoded(page.path("next").asText());
          return events.stream().filter(it -> it.path("id").asText().equals("unrelated")).count()
              == 2L * rounds;
        });
    return events;
  }

  /** Entities are recovered side by side, so only the events of each have a fixed order. */
  private static Map<String, List<String>> outcomes(List<JsonNode> feed) {
    Map<String, List<String>> outcomes = new TreeMap<>();
    for (JsonNode event : feed) {
      outcomes
          .computeIfAbsent(event.path("type") + "/" + event.path("id"), key -> new ArrayList<>())
          .add(event.path("hasEffect") + " " + event.has("originalTime"));
    }
    return outcomes;
  }

  @Override
  public void close() {
    cluster.close();
  }
}
