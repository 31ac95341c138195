package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.EventContext;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.index.IndexBuildingException;
import dev.converge.node.index.IndexPage;
import dev.converge.node.index.IndexQuery;
import dev.converge.node.index.IndexStatus;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.wiring.LocalPartitions;
import dev.converge.pekko.Effect;
import dev.converge.pekko.EntityType;
import dev.converge.pekko.EntityUnavailableException;
import dev.converge.pekko.PartitionUnavailableException;
import dev.converge.pekko.ReplicatedEntity;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.SessionToken;
import io.prometheus.metrics.model.snapshots.GaugeSnapshot;
import io.prometheus.metrics.model.snapshots.MetricSnapshot;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** One node's indexes through restarts, deploys, lost files, erasure, lag and compaction. */
@Tag("integration")
class IndexRebuildTest {
  private static final String INDEX = "converge.indexes.lamp.by-color = [color]\n";
  private static final IndexQuery ALL = IndexQuery.by("by-color").limit(1_000);
  private static final Duration BRIEF = Duration.ofMillis(50);

  /** The indexes' thread waits for this whenever it converts a state. */
  private static volatile CompletableFuture<Boolean> gate = CompletableFuture.completedFuture(true);

  private ClockedCluster cluster;
  private EntityType<Lamp.Change, Lamp.Change, Lamp.Light> type = lamp(Code.PLAIN);

  enum Code {
    PLAIN,
    UPPER_CASE,
    FAILS_ON_RED
  }

  static final class Lamp extends ReplicatedEntity<Lamp.Change, Lamp.Change, Lamp.Light> {
    private final Code code;

    sealed interface Change {}

    record Paint(String color) implements Change {}

    record Light(String color) {
      @Override
      public String color() {
        if (Thread.currentThread().getName().startsWith("converge-indexes")) {
          gate.join();
        }
        return color;
      }
    }

    Lamp(Code code) {
      this.code = code;
    }

    @Override
    public Light emptyState() {
      return new Light("");
    }

    @Override
    public Effect<Change> onCommand(Light state, Change command) {
      return Effect.persist(command);
    }

    @Override
    public Light onEvent(Light state, Change event, EventContext context) {
      String color = ((Paint) event).color();
      if (code == Code.FAILS_ON_RED && color.equals("red")) {
        throw new IllegalStateException("a bug in the handler");
      }
      return new Light(code == Code.UPPER_CASE ? color.toUpperCase(Locale.ROOT) : color);
    }
  }

  @BeforeEach
  void reservePorts(@TempDir Path folder) {
    cluster = new ClockedCluster(folder, 1, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT);
  }

  @AfterEach
  void stop() {
    gate.complete(true);
    cluster.close();
  }

  private static EntityType<Lamp.Change, Lamp.Change, Lamp.Light> lamp(Code code) {
    EntityType<Lamp.Change, Lamp.Change, Lamp.Light> plain =
        EntityType.<Lamp.Change, Lamp.Change, Lamp.Light>of("lamp", () -> new Lamp(code))
            .withStates();
    return code == Code.UPPER_CASE ? plain.revision(2) : plain;
  }

  private static void closeGate() {
    gate = new CompletableFuture<>();
  }

  private void start(String settings) {
    cluster.start(
        new Deployment(
            Resolver.FIELD_MERGE,
            node -> node.host(type).settings(ConfigFactory.parseString(settings))),
        0);
  }

  private void restart(String settings) {
    cluster.stop(0);
    start(settings);
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private void paint(String id, String color) {
    join(cluster.node(0).entities().get(type, id).run(new Lamp.Paint(color)));
  }

  private IndexPage page(IndexQuery query) {
    return join(cluster.node(0).indexes().find(type, query));
  }

  private static List<String> ids(IndexPage page) {
    return page.hits().stream().map(IndexPage.Hit::id).toList();
  }

  /** Returns the ids that the index has once it is built and has caught up. */
  private List<String> found(IndexQuery query) {
    await("the build").until(() -> status().ready());
    return ids(page(query.session(SessionToken.EMPTY, null)));
  }

  private IndexStatus status() {
    return cluster.node(0).indexes().status().get(0);
  }

  private double gauge(String name) {
    for (MetricSnapshot metric : join(cluster.node(0).metrics())) {
      if (metric instanceof GaugeSnapshot gauge && gauge.getMetadata().getName().equals(name)) {
        return gauge.getDataPoints().get(0).getValue();
      }
    }
    throw new AssertionError("no gauge " + name);
  }

  private List<Path> files() throws IOException {
    try (Stream<Path> all = Files.walk(cluster.dataFolder(0))) {
      return all.filter(file -> file.getFileName().toString().startsWith("indexes.db")).toList();
    }
  }

  private String contents() throws IOException {
    StringBuilder all = new StringBuilder();
    for (Path file : files()) {
      all.append(Files.readString(file, StandardCharsets.ISO_8859_1));
    }
    return all.toString();
  }

  @Test
  @Tag("any-partitions")
  void anIndexIsBuiltOnlineWithoutLoadingEntitiesAndSurvivesARestart() throws IOException {
    start("");
    List<CompletionStage<?>> writes = new ArrayList<>();
    for (int i = 0; i < 600; i++) {
      writes.add(cluster.node(0).entities().get(type, "l" + i).run(new Lamp.Paint("blue")));
    }
    writes.forEach(write -> write.toCompletableFuture().join());
    assertThat(files()).as("without indexes").isEmpty();

    closeGate();
    restart(INDEX);
    assertThatThrownBy(() -> page(ALL.session(SessionToken.EMPTY, BRIEF)))
        .hasCauseInstanceOf(IndexBuildingException.class);
    paint("l0", "red");
    gate.complete(true);
    assertThat(found(ALL.equal("blue").withStates())).hasSize(599);
    assertThat(found(ALL.equal("red"))).containsExactly("l0");
    assertThat(status().scanned()).isEqualTo(600);
    assertThat(cluster.node(0).entities().status().live()).isLessThan(100);

    paint("new", "red");
    restart(INDEX);
    assertThat(found(ALL.equal("red"))).containsExactly("l0", "new");
    assertThat(status().scanned()).as("not built again").isEqualTo(600);

    restart("");
    assertThat(files()).as("after the last index was removed").isEmpty();
  }

  @Test
  @Tag("any-partitions")
  void aLostOrDamagedFileAndNewCodeAreRepairedByReadingTheEntities() throws IOException {
    start(INDEX);
    paint("a", "red");
    paint("b", "blue");
    cluster.stop(0);
    for (Path file : files()) {
      Files.delete(file);
    }
    type = lamp(Code.FAILS_ON_RED);
    start(INDEX);
    assertThat(found(ALL)).containsExactly("b");
    assertThat(page(ALL).unreadable()).isEqualTo(1);
    assertThat(page(ALL.prefixes(List.of("b"))).unreadable()).isZero();
    assertThat(gauge("converge_index_unreadable_entities")).isEqualTo(1.0);

    type = lamp(Code.PLAIN);
    restart(INDEX);
    assertThat(found(ALL)).containsExactly("b", "a");
    assertThat(status().unreadable()).isZero();

    cluster.stop(0);
    for (Path file : files()) {
      Files.writeString(file, "not a database".repeat(100));
    }
    start(INDEX);
    assertThat(found(ALL.equal("red"))).containsExactly("a");

    type = lamp(Code.UPPER_CASE);
    restart(INDEX);
    assertThat(found(ALL.equal("red"))).isEmpty();
    assertThat(found(ALL.equal("RED"))).containsExactly("a");
  }

  @Test
  @Tag("any-partitions")
  void erasureRemovesTheEntriesAndTheirBytes() throws IOException {
    start(INDEX);
    paint("kept", "kept-color");
    paint("gone", "former-secret");
    assertThat(found(ALL)).hasSize(2);
    paint("gone", "present-secret");
    assertThat(found(ALL)).hasSize(2);
    assertThat(contents()).contains("present-secret");

    join(cluster.node(0).entities().erase(type, "gone", "asked", RunOptions.DEFAULT));

    assertThat(found(ALL)).containsExactly("kept");
    await("the scrub").until(() -> !contents().contains("-secret"));
    assertThat(contents()).contains("kept-color");
  }

  @Test
  void aLaggingIndexShowsNoWrongHitAndAClosedPartitionNoShorterResult() {
    start(INDEX + "converge.partitions.count = 4");
    List<String> others = IntStream.range(0, 8).mapToObj(i -> "l" + i).toList();
    others.forEach(id -> paint(id, "red"));
    paint("moved", "red");
    assertThat(found(ALL.equal("red"))).hasSize(9);

    closeGate();
    paint("moved", "blue");
    await("the blocked update").until(() -> gate.getNumberOfDependents() > 0);
    assertThat(ids(page(ALL.equal("red").withStates()))).isEqualTo(others);
    assertThat(status().lag()).isPositive();
    assertThatThrownBy(() -> page(ALL.session(SessionToken.EMPTY, BRIEF)))
        .hasCauseInstanceOf(EntityUnavailableException.class)
        .hasMessageContaining("did not catch up");

    // The partition cannot finish closing while its update is blocked.
    LocalPartitions partitions = cluster.node(0).partitions();
    CompletionStage<Void> reopened = partitions.restart(partitions.layout().partitionOf("moved"));
    assertThatThrownBy(() -> page(ALL)).hasCauseInstanceOf(PartitionUnavailableException.class);
    gate.complete(true);
    reopened.toCompletableFuture().join();
    assertThat(found(ALL.equal("blue"))).containsExactly("moved");
    assertThat(found(ALL.equal("red"))).isEqualTo(others);
  }

  @Test
  void aFileThatMissedCompactedEventsIsRebuiltFromSnapshots() throws IOException {
    String settings = "converge.indexes.counter.by-value = [value]";
    start(settings);
    await("the build").until(() -> status().ready());
    cluster.stop(0);
    Path file = cluster.dataFolder(0).resolve("indexes.db");
    byte[] outdated = Files.readAllBytes(file);

    start(settings);
    cluster.writeAll(
        0,
        "counter/old",
        Stream.generate(() -> json("{'command':'increment'}")).limit(110).toList());
    cluster.settle();
    cluster.read(0, "counter/old");
    cluster.awaitRelease(0);
    restart(settings); // which writes a snapshot
    cluster.pass(Duration.ofHours(4));
    cluster.pass(Duration.ofDays(31));
    cluster.awaitCompaction("counter/old");
    cluster.stop(0);
    Files.write(file, outdated);

    start(settings);
    String query = "/v1/entities/counter?index=by-value&equal=110&prefix=old&states=true";
    await("the rebuilt index")
        .untilAsserted(() ->
            assertThat(cluster.get(0, query).expect(200).body().at("/entities/0"))
                .isEqualTo(json("{'id':'old','state':{'value':110}}")));
    assertThat(status().scanned()).isEqualTo(2);
  }
}
