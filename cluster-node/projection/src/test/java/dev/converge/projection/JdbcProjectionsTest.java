package dev.converge.projection;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.ConvergeNode;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.node.metrics.NodeMetrics;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.feed.FeedCursor;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import java.nio.file.Path;
import java.sql.Connection;
import java.sql.DriverManager;
import java.sql.PreparedStatement;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;
import org.apache.pekko.NotUsed;
import org.apache.pekko.actor.typed.Behavior;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.stream.javadsl.Sink;
import org.apache.pekko.stream.javadsl.Source;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Projections of one node into H2. Every test has its own entity type and projection. */
@Tag("integration")
@Tag("any-partitions")
class JdbcProjectionsTest {
  record Add(long by) {}

  private static final class Sum extends ReplicatedEntity<Add, Add, Long> {
    @Override
    public Long emptyState() {
      return 0L;
    }

    @Override
    public Effect<Add> onCommand(Long sum, Add add) {
      return Effect.persist(add);
    }

    @Override
    public Long onEvent(Long sum, Add add, EventContext context) {
      return sum + add.by();
    }
  }

  private static final EntityType<Add, Add, Long> FAILING = EntityType.of("failing", Sum::new);
  private static final EntityType<Add, Add, Long> SHARED = EntityType.of("shared", Sum::new);
  private static final EntityType<Add, Add, Long> RARE = EntityType.of("rare", Sum::new);
  private static final EntityType<Add, Add, Long> LONG_IDS = EntityType.of("long", Sum::new);
  private static final EntityType<Add, Add, Long> STUCK = EntityType.of("stuck", Sum::new);
  private static final EntityType<Add, Add, Long> OUTAGE = EntityType.of("outage", Sum::new);
  private static final AtomicInteger RUNNERS = new AtomicInteger();

  @TempDir static Path directory;
  private static ConvergeNode node;
  private static Connection database;

  @BeforeAll
  static void start() throws StartupException, SQLException {
    database = connect();
    update(database, "CREATE TABLE applied (n INT AUTO_INCREMENT, name VARCHAR, line VARCHAR)");
    node =
        ConvergeNode.builder(NodeConfig.builder("node-1").dataDir(directory).build())
            .settings(JdbcProjections.settings("h2-dialect"))
            .host(FAILING)
            .host(SHARED)
            .host(RARE)
            .host(STUCK)
            .host(OUTAGE)
            .host(LONG_IDS)
            .withoutHttp()
            .start();
    eventually(() -> assertThat(node.isReady() && node.unavailablePartitions().isEmpty()).isTrue());
  }

  @AfterAll
  static void stop() throws SQLException {
    node.stop();
    database.close();
  }

  private static Connection connect() throws SQLException {
    return DriverManager.getConnection("jdbc:h2:mem:projections;LOCK_TIMEOUT=30000");
  }

  private static void update(Connection connection, String sql, String... values)
      throws SQLException {
    try (PreparedStatement statement = connection.prepareStatement(sql)) {
      for (int i = 0; i < values.length; i++) {
        statement.setString(i + 1, values[i]);
      }
      statement.executeUpdate();
    }
  }

  private static List<String> column(String sql, String value) throws SQLException {
    try (PreparedStatement query = database.prepareStatement(sql)) {
      query.setString(1, value);
      List<String> values = new ArrayList<>();
      try (ResultSet rows = query.executeQuery()) {
        while (rows.next()) {
          values.add(rows.getString(1));
        }
      }
      return values;
    }
  }

  private static List<String> applied(String name) throws SQLException {
    return column("SELECT line FROM applied WHERE name = ? ORDER BY n", name);
  }

  private static List<String> runner(String name) throws SQLException {
    return column(
        "SELECT runner FROM converge_projection_runner WHERE projection_id = ?", name + ".all");
  }

  private static List<String> offset(String name) throws SQLException {
    return column(
        "SELECT \"current_offset\" FROM \"pekko_projection_offset_store\""
            + " WHERE \"projection_name\" = ?",
        name);
  }

  private static void eventually(ThrowingRunnable assertion) {
    await().atMost(Duration.ofSeconds(30)).ignoreExceptions().untilAsserted(assertion);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().orTimeout(30, TimeUnit.SECONDS).join();
  }

  private static void add(EntityType<Add, Add, Long> type, String id, long by) {
    join(node.entities().get(type, id).run(new Add(by)));
  }

  /** Writes an event, and waits until a projection that starts now gets it in a first state. */
  private static void addBefore(EntityType<Add, Add, Long> type, String id, long by) {
    add(type, id, by);
    eventually(() ->
        assertThat(join(node.entities().feed().page(FeedCursor.START, 1_000)).events())
            .anyMatch(
                one -> one.event().type().equals(type.name()) && one.event().id().equals(id)));
  }

  private static String line(Change<Add, Long> change) {
    if (change instanceof Change.FirstState<Add, Long> first) {
      return first.id() + " is " + first.state();
    }
    if (change instanceof Change.Event<Add, Long> event) {
      return event.id() + " + " + event.event().by() + " = " + event.state();
    }
    return change instanceof Change.Erased<Add, Long> erased
        ? erased.id() + " is erased"
        : "progress";
  }

  private static void insert(Connection connection, String name, Change<Add, Long> change)
      throws SQLException {
    update(connection, "INSERT INTO applied (name, line) VALUES (?, ?)", name, line(change));
  }

  private static void run(EntityType<Add, Add, Long> type) {
    run(type, (connection, change) -> insert(connection, type.name(), change));
  }

  private static void run(
      EntityType<Add, Add, Long> type, JdbcProjections.Handler<Add, Long> handler) {
    Behavior<Void> runner =
        JdbcProjections.behavior(
            node.system(),
            type.name(),
            ConvergeSource.of(node.entities(), type),
            JdbcProjectionsTest::connect,
            handler);
    node.system().systemActorOf(runner, "runner-" + RUNNERS.incrementAndGet(), Props.empty());
  }

  @Test
  void statesEventsAndErasuresAreAppliedOnceAlthoughTheHandlerFails() {
    addBefore(FAILING, "a", 5);
    AtomicBoolean hasFailed = new AtomicBoolean();
    run(
        FAILING,
        (connection, change) -> {
          insert(connection, "failing", change);
          if (change instanceof Change.Event<?, ?> && !hasFailed.getAndSet(true)) {
            throw new SQLException("the handler fails after its statement");
          }
        });
    eventually(() -> assertThat(applied("failing")).containsExactly("a is 5"));

    add(FAILING, "a", 1);
    add(FAILING, "a", 2);
    eventually(() -> assertThat(applied("failing")).hasSizeGreaterThanOrEqualTo(3));
    join(node.entities().erase(FAILING, "a", "on request", RunOptions.DEFAULT));
    eventually(() ->
        assertThat(applied("failing"))
            .containsExactly("a is 5", "a + 1 = 6", "a + 2 = 8", "a is erased"));
    assertThat(hasFailed).isTrue();
  }

  @Test
  void aStuckProjectionReportsItsEntityAndItsLagUntilItRecovers() {
    addBefore(STUCK, "a", 1);
    AtomicBoolean isBroken = new AtomicBoolean(true);
    run(
        STUCK,
        (connection, change) -> {
          if (change instanceof Change.Event<?, ?> && isBroken.get()) {
            throw new SQLException("value too long for column");
          }
          insert(connection, "stuck", change);
        });
    eventually(() -> assertThat(applied("stuck")).containsExactly("a is 1"));
    eventually(() -> assertThat(gauge("converge_projection_lag_seconds", "stuck")).isZero());

    add(STUCK, "b", 2);
    eventually(() -> assertThat(alarms("stuck")).hasSize(1));
    JsonNode alarm = alarms("stuck").get(0);
    assertThat(alarm.path("kind").asText()).isEqualTo("projection");
    assertThat(alarm.path("id").asText()).isEqualTo("b");
    assertThat(alarm.path("detail").asText()).contains("stuck.all", "stuck/b", "value too long");
    assertThat(gauge("converge_projection_failing", "stuck")).isEqualTo(1);
    assertThat(gauge("converge_projection_lag_seconds", "stuck")).isPositive();

    isBroken.set(false);
    eventually(() -> assertThat(applied("stuck")).containsExactly("a is 1", "b + 2 = 2"));
    eventually(() -> assertThat(alarms("stuck")).isEmpty());
    eventually(() -> assertThat(gauge("converge_projection_lag_seconds", "stuck")).isZero());
  }

  @Test
  void aProjectionWithoutItsDatabaseIsFailingUntilThatIsBack() {
    AtomicBoolean isDown = new AtomicBoolean();
    Behavior<Void> runner =
        JdbcProjections.behavior(
            node.system(),
            "outage",
            ConvergeSource.of(node.entities(), OUTAGE),
            () -> {
              if (isDown.get()) {
                throw new SQLException("connection refused");
              }
              return connect();
            },
            (connection, change) -> insert(connection, "outage", change));
    addBefore(OUTAGE, "a", 1);
    node.system().systemActorOf(runner, "outage", Props.empty());
    eventually(() -> assertThat(applied("outage")).containsExactly("a is 1"));

    isDown.set(true);
    add(OUTAGE, "a", 1);
    eventually(() -> assertThat(gauge("converge_projection_failing", "outage")).isEqualTo(1));
    isDown.set(false);
    eventually(() -> assertThat(gauge("converge_projection_failing", "outage")).isZero());
  }

  /** Returns the alarms that the node's status would show for a type. */
  private static List<JsonNode> alarms(String type) {
    NodeMetrics metrics = new NodeMetrics(CompletableFuture::new);
    metrics.addProjections(node.entities().feed(), System::currentTimeMillis);
    return metrics.stuck().alarms().stream()
        .filter(alarm -> alarm.path("type").asText().equals(type))
        .toList();
  }

  private static double gauge(String name, String projection) {
    return join(node.metrics()).stream()
        .filter(metric -> metric.getMetadata().getName().equals(name))
        .flatMap(metric -> ((GaugeSnapshot) metric).getDataPoints().stream())
        .filter(point -> (projection + ".all").equals(point.getLabels().get("projection")))
        .findFirst()
        .orElseThrow()
        .getValue();
  }

  @Test
  void twoRunnersApplyEachEventOnce() throws SQLException {
    addBefore(SHARED, "a", 0);
    run(SHARED);
    eventually(() -> assertThat(applied("shared")).containsExactly("a is 0"));
    List<String> first = runner("shared");
    run(SHARED);
    eventually(() -> assertThat(runner("shared")).isNotEqualTo(first));
    List<String> second = runner("shared");

    for (int i = 0; i < 30; i++) {
      add(SHARED, "a", 1);
    }
    eventually(() -> assertThat(applied("shared")).contains("a + 1 = 30"));
    // The first runner has read the same events, was fenced, and has restarted.
    eventually(() -> assertThat(runner("shared")).isNotEqualTo(second));
    add(SHARED, "a", 1);
    eventually(() -> assertThat(applied("shared")).contains("a + 1 = 31"));

    List<String> expected = new ArrayList<>(List.of("a is 0"));
    IntStream.rangeClosed(1, 31).forEach(sum -> expected.add("a + 1 = " + sum));
    assertThat(applied("shared")).isEqualTo(expected);
  }

  @Test
  void theOffsetOfARarelyWrittenTypeFollowsTheEventsOfOthers() throws SQLException {
    addBefore(RARE, "a", 1);
    run(RARE);
    eventually(() -> assertThat(offset("rare")).singleElement().asString().doesNotStartWith("s1."));
    List<String> before = offset("rare");

    add(LONG_IDS, "other", 1);
    eventually(() -> assertThat(offset("rare")).isNotEqualTo(before));
    assertThat(applied("rare")).containsExactly("a is 1");
  }

  @Test
  void aSourceResumesAmongTheStatesOfLongIdsFromAShortOffset() {
    String prefix = "tenant/" + "x".repeat(180);
    List<String> ids = List.of(prefix + "a", prefix + "b", prefix + "c");
    ids.forEach(id -> addBefore(LONG_IDS, id, 7));

    List<String> read = new ArrayList<>();
    Optional<String> offset = Optional.empty();
    Change<Add, Long> change = next(offset);
    while (change instanceof Change.FirstState<Add, Long> first) {
      assertThat(first.offset()).hasSizeLessThanOrEqualTo(255);
      read.add(first.id());
      offset = Optional.of(first.offset());
      change = next(offset);
    }
    assertThat(read).filteredOn(id -> id.startsWith(prefix)).isEqualTo(ids);
    assertThat(change).isInstanceOf(Change.Progress.class);
  }

  private static Change<Add, Long> next(Optional<String> offset) {
    Source<Change<Add, Long>, NotUsed> changes =
        join(
            ConvergeSource.of(node.entities(), LONG_IDS)
                .source(() -> CompletableFuture.completedFuture(offset)));
    CompletionStage<Change<Add, Long>> first =
        changes.runWith(Sink.<Change<Add, Long>>head(), node.system());
    return join(first);
  }

  @Test
  void anInvalidNameIsRejectedBeforeAnythingStarts() {
    ConvergeSource<Add, Long> source = ConvergeSource.of(node.entities(), RARE);
    assertThatIllegalArgumentException()
        .isThrownBy(() ->
            JdbcProjections.behavior(
                node.system(),
                "my orders",
                source,
                JdbcProjectionsTest::connect,
                (connection, change) -> {}))
        .withMessageContaining("'my orders'");
  }
}
