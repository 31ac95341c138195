package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.typesafe.config.ConfigFactory;
import dev.converge.client.ConvergeClient;
import dev.converge.client.FeedQuery;
import dev.converge.crdt.clock.HybridTimestamp;
import dev.converge.crdt.clock.VersionVector;
import dev.converge.engine.fold.EventContext;
import dev.converge.engine.internal.frontier.Retention;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Requests;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.replica.journal.JournalDatabase;
import dev.converge.replica.partition.PartitionLayout;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The feed of two nodes with four partitions each. Every test uses its own entity ids. */
@Tag("integration")
class PartitionedFeedTest {
  record Tick(int times) {}

  private static final class Ticks extends ReplicatedEntity<Tick, Tick, Long> {
    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Effect<Tick> onCommand(Long count, Tick tick) {
      return Effect.persist(Collections.nCopies(tick.times(), tick));
    }

    @Override
    public Long onEvent(Long count, Tick tick, EventContext context) {
      return count + 1;
    }
  }

  private static final EntityType<Tick, Tick, Long> TICKS =
      EntityType.of("ticks", Ticks::new).withStates().withDeleteEventsOnSnapshot();
  private static final PartitionLayout LAYOUT = new PartitionLayout(4, 1);
  private static final NodeGroup GROUP = new NodeGroup(2);

  private static final List<ConvergeNode> NODES = new ArrayList<>();

  @TempDir static Path directory;

  @BeforeAll
  static void startNodes() throws StartupException {
    NODES.add(start(1));
    NODES.add(start(2));
    for (int partition = 0; partition < LAYOUT.count(); partition++) {
      String id = id("first", partition);
      eventually(() -> tick(1, id, 1));
      eventually(() -> tick(2, id, 1));
    }
  }

  @AfterAll
  static void stopNodes() {
    NODES.parallelStream().forEach(ConvergeNode::stop);
  }

  private static Peer peer(int n) {
    return GROUP.peers().get(n - 1);
  }

  private static ConvergeNode start(int n) throws StartupException {
    NodeConfig config =
        GROUP
            .config(n - 1)
            .dataDir(directory.resolve(peer(n).name()))
            .drainTime(Duration.ZERO)
            .build();
    return ConvergeNode.builder(config)
        .settings(ConfigFactory.parseString("converge.partitions { count = 4, key-segments = 1 }"))
        .serve(TICKS)
        .start();
  }

  private static void eventually(ThrowingRunnable assertion) {
    Waits.await("the assertion").ignoreExceptions().untilAsserted(assertion);
  }

  /** Returns an id with this prefix that lies in a partition. */
  private static String id(String prefix, int partition) {
    return IntStream.range(0, 1_000)
        .mapToObj(i -> prefix + i)
        .filter(id -> LAYOUT.partitionOf(id) == partition)
        .findFirst()
        .orElseThrow();
  }

  /** An earlier test may have restarted a partition. */
  private static void awaitWritable() {
    for (ConvergeNode node : NODES) {
      eventually(() ->
          assertThat(node.partitions().covering(""))
              .allMatch(partition -> partition.replicas().refusesWrites() == null));
    }
  }

  private static void tick(int node, String id, int times) {
    NODES.get(node - 1).entities().get(TICKS, id).run(new Tick(times)).toCompletableFuture().join();
  }

  private static URI url(int node) {
    return URI.create("http://" + peer(node).http());
  }

  private static HttpResponse<String> get(int node, String path)
      throws IOException, InterruptedException {
    return Requests.text(peer(node).http(), "GET", "/v1/" + path, "");
  }

  private static JsonNode page(int node, String query) throws IOException, InterruptedException {
    HttpResponse<String> response = get(node, "feed?" + query);
    assertThat(response.statusCode()).as("%s", response.body()).isEqualTo(200);
    return new ObjectMapper().readTree(response.body());
  }

  private static String end(String query) throws IOException, InterruptedException {
    awaitWritable();
    eventually(() -> assertThat(next(page(1, query + "from=end"))).isNotEqualTo("start"));
    return next(page(1, query + "from=end"));
  }

  private static String next(JsonNode page) {
    return page.path("next").asText();
  }

  private static List<JsonNode> events(JsonNode page, String prefix) {
    List<JsonNode> events = new ArrayList<>();
    page.path("events").forEach(events::add);
    events.removeIf(event -> !event.path("id").asText().startsWith(prefix));
    return events;
  }

  @Test
  void both_nodes_serve_one_order_in_pages_of_any_size() throws Exception {
    String from = end("");
    for (int i = 0; i < 24; i++) {
      tick(1 + i % 2, id("order", i / 2 % 4), 1);
    }
    eventually(() -> assertThat(events(page(1, "from=" + from), "order")).hasSize(24));
    List<JsonNode> all = events(page(1, "from=" + from), "order");
    eventually(() -> assertThat(events(page(2, "from=" + from), "order")).isEqualTo(all));
    List<Long> millis =
        all.stream()
            .map(event -> Long.valueOf(event.path("time").asText().split("\\.")[0]))
            .toList();
    assertThat(millis).isSorted();

    List<JsonNode> paged = new ArrayList<>();
    JsonNode page = page(1, "limit=5&from=" + from);
    paged.addAll(events(page, "order"));
    for (int i = 1; !page.path("end").asBoolean(); i++) {
      page = page(1 + i % 2, "limit=5&from=" + next(page));
      paged.addAll(events(page, "order"));
    }
    assertThat(paged).isEqualTo(all);
    String middle = all.get(9).path("cursor").asText();
    assertThat(events(page(2, "from=" + middle), "order")).isEqualTo(all.subList(10, 24));
  }

  @Test
  void a_follower_receives_the_events_of_the_only_busy_partition() throws Exception {
    String from = end("");
    String id = id("busy", 2);
    List<String> heard = new CopyOnWriteArrayList<>();
    try (ConvergeClient client = ConvergeClient.builder().nodes(List.of(url(2))).build()) {
      client.feed(from, event -> heard.add(event.id()));
      for (int i = 1; i <= 2; i++) {
        int count = i;
        tick(1, id, 1);
        eventually(() -> assertThat(heard).filteredOn(one -> one.equals(id)).hasSize(count));
      }
    }
  }

  @Test
  void first_states_of_all_partitions_resume_at_any_node_and_are_followed_by_later_events()
      throws Exception {
    String from = end("");
    List<String> ids = IntStream.range(0, 4).mapToObj(number -> id("state", number)).toList();
    ids.forEach(id -> tick(1, id, 2));
    for (int node : List.of(1, 2)) {
      eventually(() -> assertThat(events(page(node, "from=" + from), "state")).hasSize(8));
    }
    assertThat(lines(page(2, "type=ticks&partition=3&from=states")))
        .containsExactly(ids.get(3) + " state 2");

    String query = "type=ticks&states=true&limit=2&from=";
    JsonNode first = page(1, query + "states");
    ids.forEach(id -> tick(1, id, 1));
    List<String> read = new ArrayList<>(lines(first));
    String[] cursor = {next(first)};
    int[] pages = {0};
    await()
        .atMost(Duration.ofSeconds(30))
        .pollInterval(Duration.ofMillis(1))
        .until(() -> {
          JsonNode page = page(1 + pages[0]++ % 2, query + cursor[0]);
          read.addAll(lines(page));
          cursor[0] = next(page);
          return read.size() >= 8;
        });
    assertThat(read.subList(0, 4)).isEqualTo(ids.stream().map(id -> id + " state 2").toList());
    assertThat(read.subList(4, read.size()))
        .containsExactlyInAnyOrderElementsOf(ids.stream().map(id -> id + " applied 3").toList());
    assertThat(get(1, "feed?partition=0&from=" + next(first)).statusCode()).isEqualTo(400);

    List<String> heard = new CopyOnWriteArrayList<>();
    try (ConvergeClient client = ConvergeClient.builder().nodes(List.of(url(2))).build()) {
      client.feed(
          FeedQuery.from(next(first)).type("ticks").withStates(),
          entry -> heard.add(entry.event().id() + " " + entry.state().orElseThrow()));
      eventually(() -> assertThat(heard).containsSubsequence(ids.get(3) + " 2", ids.get(3) + " 3"));
    }
  }

  private static List<String> lines(JsonNode page) {
    return events(page, "state").stream()
        .map(entry ->
            String.join(
                " ",
                entry.path("id").asText(),
                entry.path("decision").asText(),
                entry.path("state").asText()))
        .toList();
  }

  @Test
  void each_partition_has_its_own_feed_and_cursors() throws Exception {
    String merged = end("");
    String own = end("partition=1&");
    tick(1, id("own", 0), 1);
    tick(2, id("own", 1), 2);
    eventually(() ->
        assertThat(events(page(2, "partition=1&from=" + own), "own"))
            .extracting(event -> event.path("id").asText())
            .containsExactly(id("own", 1), id("own", 1)));

    for (String query :
        List.of("from=" + own, "partition=2&from=" + own, "partition=1&from=" + merged)) {
      HttpResponse<String> response = get(1, "feed?" + query);
      assertThat(response.statusCode()).as(query).isEqualTo(400);
      assertThat(response.body()).contains("the cursor belongs to");
    }
    HttpResponse<String> missing = get(1, "feed?partition=4");
    assertThat(missing.statusCode()).isEqualTo(400);
    assertThat(missing.body()).contains("partition 4 does not exist");
  }

  @Test
  void only_a_cursor_before_compacted_events_is_gone() throws Exception {
    String before = end("");
    String id = id("compacted", 3);
    tick(1, id, 150);
    eventually(() -> assertThat(events(page(1, "from=" + before), id)).hasSize(150));
    String after = next(page(1, "from=" + before));
    eventually(() -> {
      assertThat(get(1, "entities/ticks/" + id).body()).contains("\"final\":true");
      // The entity writes its snapshot when the partition closes.
      NODES.get(0).partitions().restart(3).toCompletableFuture().join();
      assertThat(compact(NODES.get(0).partitions().get(3).database())).isPositive();
    });
    awaitWritable();
    tick(2, id("later", 3), 1);

    eventually(() -> assertThat(get(1, "feed?from=" + before).statusCode()).isEqualTo(410));
    eventually(() -> assertThat(events(page(1, "from=" + after), "later")).hasSize(1));
    for (String query : List.of("feed", "feed?partition=3")) {
      assertThat(get(1, query).statusCode()).isEqualTo(410);
    }
    assertThat(page(1, "from=oldest").path("truncated").asBoolean()).isTrue();
    eventually(() -> assertThat(events(page(2, "from=" + before), id)).hasSize(150));
  }

  /** Compacts as if the retention period had passed, and returns the number of removed rows. */
  private static long compact(JournalDatabase database) {
    VersionVector all = database.held();
    HybridTimestamp end = new HybridTimestamp(HybridTimestamp.MAX_MILLIS, 0);
    Retention retention = new Retention(end, all, all, end);
    return database.compact(retention, (key, base) -> true, null, "", 100).rows();
  }

  @Test
  void a_node_that_is_down_is_named_and_a_closed_partition_gives_503() throws Exception {
    String from = end("");
    Path partition = directory.resolve("node-2").resolve("partitions").resolve("2");
    Path aside = directory.resolve("aside");
    NODES.get(1).stop();
    Files.move(partition, aside);
    try {
      tick(1, id("outage", 2), 1);
      eventually(
          () -> assertThat(page(1, "from=" + from).get("heldBackBy")).hasToString("[\"node-2\"]"));

      NODES.set(1, start(2));
      eventually(() -> page(2, "partition=1"));
      for (String query : List.of("from=" + from, "from=end", "partition=2")) {
        HttpResponse<String> response = get(2, "feed?" + query);
        assertThat(response.statusCode()).as(query).isEqualTo(503);
        assertThat(response.body()).contains("partition 2");
      }
    } finally {
      Files.move(aside, partition);
    }
    eventually(() -> assertThat(events(page(2, "from=" + from), "outage")).hasSize(1));
  }
}
