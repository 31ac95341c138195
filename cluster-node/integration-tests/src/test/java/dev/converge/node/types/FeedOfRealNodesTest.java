package dev.converge.node.types;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeBuilder;
import dev.converge.node.config.EntitiesConfig;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.config.NodeConfig.Peer;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.testing.Requests;
import dev.converge.node.testkit.internal.NodeGroup;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The feed over HTTP, with real replication and real housekeeping. */
@Tag("integration")
class FeedOfRealNodesTest {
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

  private static final EntityType<Tick, Tick, Long> OLD =
      EntityType.of("old", Ticks::new).withStates().withDeleteEventsOnSnapshot();
  private static final EntityType<Tick, Tick, Long> KEPT =
      EntityType.of("kept", Ticks::new).withStates();
  private static final EntityType<Tick, Tick, Long> NEW = EntityType.of("new", Ticks::new);

  /** The defaults, with a retention period that is longer than the offline horizon. */
  private static final EntitiesConfig RETAINING =
      new EntitiesConfig(
          EntitiesConfig.DEFAULT.idleTime(),
          EntitiesConfig.DEFAULT.maxLive(),
          EntitiesConfig.DEFAULT.askTimeout(),
          EntitiesConfig.DEFAULT.promiseInterval(),
          Duration.ofDays(60),
          Optional.empty(),
          EntitiesConfig.DEFAULT.plugins(),
          Map.of());

  @TempDir Path folder;
  private final NodeGroup group = new NodeGroup(2);
  private final AtomicLong ahead = new AtomicLong();
  private final List<ConvergeNode> started = new ArrayList<>();

  @AfterEach
  void stop() {
    started.parallelStream().forEach(ConvergeNode::stop);
  }

  private Peer peer(int n) {
    return group.peers().get(n - 1);
  }

  private ConvergeNode start(int n, List<Peer> peers, EntityType<?, ?, ?>... types)
      throws StartupException {
    NodeConfig config =
        group
            .config(n - 1)
            .dataDir(folder.resolve(peer(n).name()))
            .peers(peers)
            .entities(RETAINING)
            .drainTime(Duration.ZERO)
            .build();
    NodeBuilder builder =
        ConvergeNode.builder(config).clock(() -> System.currentTimeMillis() + ahead.get());
    List.of(types).forEach(builder::serve);
    started.add(builder.start());
    return started.get(started.size() - 1);
  }

  /** Moves the clock on at each attempt, which makes housekeeping run. */
  private void after(Duration step, ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofSeconds(20))
        .ignoreExceptions()
        .untilAsserted(() -> {
          ahead.addAndGet(step.toMillis());
          assertion.run();
        });
  }

  private String get(int node, String path) throws IOException {
    URI uri = URI.create("http://" + peer(node).http() + "/v1/" + path);
    try (InputStream body = uri.toURL().openStream()) {
      return new String(body.readAllBytes(), StandardCharsets.UTF_8);
    }
  }

  private JsonNode feed(int node, String query) throws IOException {
    return new ObjectMapper().readTree(get(node, "feed?" + query));
  }

  private static void tick(ConvergeNode node, EntityType<Tick, ?, ?> type, String id, int times) {
    node.entities().get(type, id).run(new Tick(times)).toCompletableFuture().join();
  }

  private void passDays(ConvergeNode node, int days) {
    for (int passed = 0; passed < days; passed += 10) {
      awaitSettled(node);
      ahead.addAndGet(Duration.ofDays(10).toMillis());
      tick(node, OLD, "clock", 1);
    }
    awaitSettled(node);
  }

  private void awaitSettled(ConvergeNode node) {
    after(
        Duration.ofMinutes(1),
        () -> {
          // A read makes an entity look at the frontier.
          for (String id : List.of("slow", "witness", "clock")) {
            assertThat(get(1, "entities/old/" + id)).contains("\"final\":true");
          }
          assertThat(node.entities().status().notSettled()).isZero();
        });
  }

  @Test
  void a_page_names_the_node_that_lacks_a_type_and_the_node_that_is_down() throws Exception {
    ConvergeNode second = start(2, List.of(peer(1)), OLD);
    ConvergeNode first = start(1, List.of(peer(2)), OLD, NEW);
    after(Duration.ZERO, () -> tick(first, NEW, "a", 1));
    after(Duration.ZERO, () -> assertThat(feed(2, "type=new").has("blocked")).isTrue());
    JsonNode waiting = feed(2, "");
    assertThat(waiting.get("heldBackBy")).hasToString("[\"node-2\"]");
    String from = "from=" + waiting.get("next").asText();
    after(Duration.ZERO, () -> assertThat(feed(1, from).get("events")).hasSize(1));

    second.stop();
    tick(first, OLD, "a", 1);
    after(
        Duration.ofSeconds(1),
        () -> assertThat(feed(1, "").get("heldBackBy")).hasToString("[\"node-2\"]"));
  }

  @Test
  void a_reader_within_the_retention_period_gets_the_events_of_an_entity_with_old_history()
      throws Exception {
    ConvergeNode node = start(1, List.of(), OLD, KEPT);
    tick(node, KEPT, "all", 150);
    tick(node, OLD, "slow", 1);
    tick(node, OLD, "witness", 150);
    passDays(node, 20);
    String from = "from=" + feed(1, "from=end").get("next").asText();
    tick(node, OLD, "slow", 150);
    // Now these are beyond the offline horizon, and only the first ones are past their retention.
    passDays(node, 50);
    node.stop(); // writes the first checkpoints
    start(1, List.of(), OLD, KEPT);

    // Compaction goes by id, so it has looked at "slow" when it has taken "witness".
    after(
        Duration.ofMinutes(1),
        () -> assertThat(get(1, "entities/old/witness/export").lines()).hasSizeLessThan(9));
    assertThat(feed(1, from).findValuesAsText("decision")).hasSize(155).containsOnly("applied");
    var gone = Requests.text(peer(1).http(), "GET", "/v1/feed", "");
    assertThat(gone.statusCode()).isEqualTo(410);
    assertThat(gone.body()).contains("'states'", "'oldest'");
    assertThat(feed(1, "from=oldest&type=kept").get("events")).hasSize(150);
    JsonNode remaining = feed(1, "from=oldest");
    assertThat(remaining.path("truncated").asBoolean()).isTrue();
    assertThat(remaining.path("end").asBoolean()).isTrue();
    assertThat(get(1, "entities/old")).contains("witness");
    assertThat(get(1, "entities/old/witness")).contains("\"state\":150");
  }
}
