package dev.converge.node.timer;

import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.node.ConvergeNode;
import dev.converge.node.access.Holds;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.metrics.MonitoringFiles;
import dev.converge.node.testing.Alarms;
import dev.converge.node.testing.Alarms.Arm;
import dev.converge.node.testing.Alarms.Change;
import dev.converge.node.testing.Alarms.Mode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timers on one node with a test clock. */
@Tag("integration")
@Tag("any-partitions")
class TimersTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final TestClock CLOCK = TestClock.inThePast();

  @SuppressWarnings("NullAway.Init")
  private static ClockedCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new ClockedCluster(folder, 1, CLOCK, () -> DatabaseConfig.DEFAULT);
    cluster.start(Alarms.DEPLOYMENT, 0);
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Sets an alarm to an hour from now, and returns that time. */
  private static long arm(String id, Mode mode) {
    long at = CLOCK.wallMillis() + HOUR.toMillis();
    Alarms.run(cluster.node(0), id, new Arm(at, mode));
    return at;
  }

  private static int rings(String id) {
    return Alarms.state(cluster.node(0), id).rings();
  }

  private static long attempts(String outcome) {
    return Alarms.attempts(cluster.node(0), outcome);
  }

  private static void awaitRing(String id) {
    await(id + " rings").untilAsserted(() -> assertThat(rings(id)).isEqualTo(1));
  }

  /** Lets a later timer of the same partition fire, which gives earlier ones their turn. */
  private static void passAnotherTimer(String key, String name) {
    arm(key + "/" + name, Mode.RINGS);
    CLOCK.advance(HOUR);
    awaitRing(key + "/" + name);
  }

  @Test
  void aTimerFiresAtItsLatestDueTimeUnderItsRequestIdUnlessCancelled() {
    arm("a/cancelled", Mode.RINGS);
    Alarms.run(cluster.node(0), "a/cancelled", new Arm(0, Mode.RINGS));
    long later = arm("a/moved", Mode.RINGS) + 5 * HOUR.toMillis();
    Alarms.run(cluster.node(0), "a/moved", new Arm(later, Mode.RINGS));
    passAnotherTimer("a", "other");
    assertThat(rings("a/moved")).isZero();

    CLOCK.advance(HOUR.multipliedBy(5));
    awaitRing("a/moved");
    assertThat(rings("a/cancelled")).isZero();
    List<Folded<Change>> history =
        cluster
            .node(0)
            .entities()
            .get(Alarms.TYPE, "a/moved")
            .history(0, 10)
            .toCompletableFuture()
            .join()
            .events();
    assertThat(history).hasSize(3);
    assertThat(history.get(2).event().originId())
        .isEqualTo(new OriginId("timer/ring/" + Instant.ofEpochMilli(later)));
  }

  @Test
  void theOverdueTimersOfAnEntityFireInOrderAfterARestart() {
    arm("b/late", Mode.WARNS_FIRST);
    cluster.stop(0);
    CLOCK.advance(HOUR.multipliedBy(2));
    cluster.start(Alarms.DEPLOYMENT, 0);

    awaitRing("b/late");
    // Ringing first would have cancelled the warning.
    assertThat(Alarms.state(cluster.node(0), "b/late").warnings()).isEqualTo(1);
  }

  @Test
  void theAlarmOfATimerThatStaysDueOutlastsARestartWithoutAnotherAttempt() {
    Instant at = Instant.ofEpochMilli(arm("idle/one", Mode.REJECTS));
    Holds.hold(
        cluster.node(0), "idle/items", Map.of("rejects", at, "later", at.plus(Duration.ofDays(9))));
    CLOCK.advance(HOUR);
    String[] alarms = {"alarm/idle/one has been due since " + at, "'rejects' of holds/idle/items"};
    try {
      await("the alarms").untilAsserted(() -> assertThat(stuck().toString()).contains(alarms));
      passAnotherTimer("idle", "other");

      cluster.stop(0);
      cluster.start(Alarms.DEPLOYMENT, 0);
      await("the same alarms").untilAsserted(() -> assertThat(stuck().toString()).contains(alarms));
      assertThat(attempts("rejected")).isZero();
    } finally {
      Alarms.run(cluster.node(0), "idle/one", new Arm(0, Mode.RINGS));
      Holds.hold(
          cluster.node(0), "idle/items", Map.of("rejects", Instant.MAX, "later", Instant.MAX));
    }
    await("the end of the alarms").until(() -> !stuck().toString().contains("/idle/"));
  }

  @Test
  void aRejectedCommandIsTriedAgainOnlyWhenTheEntityChanges() {
    long before = attempts("rejected");
    long at = arm("c/rejects", Mode.REJECTS);
    arm("c/nothing", Mode.STORES_NOTHING);
    CLOCK.advance(HOUR);
    await("both attempts").until(() -> attempts("rejected") >= before + 2);
    passAnotherTimer("c", "second");
    passAnotherTimer("c", "third");
    await("the alarms")
        .untilAsserted(() ->
            assertThat(stuck().toString())
                .contains("c/rejects", "was rejected", "c/nothing", "left it set"));
    assertThat(attempts("rejected")).isEqualTo(before + 2);

    Alarms.run(cluster.node(0), "c/rejects", new Arm(at, Mode.RINGS));
    awaitRing("c/rejects");
    Alarms.run(cluster.node(0), "c/nothing", new Arm(0, Mode.RINGS));
    await("the end of the alarms").until(() -> !stuck().toString().contains("alarm/c/"));
  }

  @Test
  void failingTimersAreRetriedAndDoNotStopTheOthers() {
    long before = attempts("failed");
    arm("d/throws", Mode.THROWS);
    arm("d/no-due-time", Mode.HAS_NO_DUE_TIME);
    passAnotherTimer("d", "healthy");
    await("a retry")
        .until(() -> {
          CLOCK.advance(Duration.ofMinutes(1));
          return attempts("failed") >= before + 2;
        });

    assertThat(rings("d/throws")).isZero();
    CLOCK.advance(HOUR);
    await("the alarms and the gauges")
        .untilAsserted(() -> {
          assertThat(stuck())
              .extracting(it -> it.path("type").asText() + "/" + it.path("id").asText())
              .containsExactlyInAnyOrder("alarm/d/throws", "alarm/d/no-due-time");
          assertThat(gauge("converge_timer_overdue_seconds")).isBetween(3_600.0, 86_400.0);
          assertThat(gauge("converge_timer_failing")).isEqualTo(2);
        });
    assertThat(stuck().get(0).path("detail").asText() + stuck().get(1).path("detail").asText())
        .contains("timer 'ring' of alarm/d/throws", "a bug in the command handler");

    Alarms.run(cluster.node(0), "d/throws", new Arm(0, Mode.RINGS));
    Alarms.run(cluster.node(0), "d/no-due-time", new Arm(0, Mode.RINGS));
    await("the end of the alarms")
        .until(() -> {
          CLOCK.advance(Duration.ofMinutes(1));
          return stuck().isEmpty() && gauge("converge_timer_overdue_seconds") == 0;
        });
  }

  @Test
  void eachItemFiresOnceAtItsTimeWhateverEarlierItemsDo() {
    Instant soon = Instant.ofEpochMilli(CLOCK.wallMillis()).plus(HOUR);
    Map<String, Instant> holds = new TreeMap<>();
    Map<String, Integer> expired = new TreeMap<>();
    // More items with one due time than one attempt fires, and keys that fit no request id.
    for (int i = 0; i < 250; i++) {
      String key = i < 5 ? "Zoë/\u001f" + "x".repeat(100 * i) : "hold-" + i;
      holds.put(key, soon);
      expired.put(key, 1);
    }
    List.of("rejects", "stays", "throws").forEach(key -> holds.put(key, soon.minusSeconds(60)));
    expired.put("stays", 1);
    holds.put("later", soon.plus(HOUR.multipliedBy(2)));
    ConvergeNode node = cluster.node(0);
    Holds.hold(node, "h/stock", holds);

    CLOCK.advance(HOUR);
    await("the items that are due")
        .untilAsserted(() -> assertThat(Holds.state(node, "h/stock").expired()).isEqualTo(expired));
    await("the alarm").until(() -> stuck().toString().contains("'throws'"));
    assertThat(stuck().get(0).path("detail").asText())
        .contains("timer 'expire' for item 'throws' of holds/h/stock");

    Holds.hold(node, "h/stock", Map.of("throws", Instant.MAX, "hold-7", soon));
    expired.put("hold-7", 2);
    await("the item that was set again")
        .untilAsserted(() -> assertThat(Holds.state(node, "h/stock").expired()).isEqualTo(expired));
    passAnotherTimer("h", "other");
    CLOCK.advance(HOUR);
    expired.put("later", 1);
    await("the last item, behind those that stay set")
        .untilAsserted(() -> assertThat(Holds.state(node, "h/stock").expired()).isEqualTo(expired));
    await("the alarms of the items that stay set")
        .untilAsserted(() ->
            assertThat(stuck().toString())
                .contains("'rejects'", "'stays'")
                .doesNotContain("'throws'"));
    Holds.hold(node, "h/stock", Map.of("rejects", Instant.MAX, "stays", Instant.MAX));
    await("the end of the alarm").until(() -> stuck().isEmpty());
  }

  @Test
  void theMetricsThatTheAlertsUseExist() throws IOException {
    assertThat(MonitoringFiles.metricsOf("timer"))
        .isNotEmpty()
        .allSatisfy(name -> assertThat(gauge(name)).isNotNegative());
  }

  private static List<JsonNode> stuck() {
    return Alarms.raised(cluster.get(0, "/v1/status").body(), "timer");
  }

  private static double gauge(String name) {
    return Alarms.gauge(cluster.node(0), name);
  }

  @Test
  void aDueTimeThatIsSetAgainAfterItsFiringFiresAgain() {
    long at = arm("f/again", Mode.RINGS);
    CLOCK.advance(HOUR);
    for (int round = 1; round <= 5; round++) {
      int expected = round;
      await("ring " + round).untilAsserted(() -> assertThat(rings("f/again")).isEqualTo(expected));
      Alarms.run(cluster.node(0), "f/again", new Arm(round < 5 ? at : 0, Mode.RINGS));
    }
  }

  @Test
  void aCommandThatKeepsItsDueTimeIsNotRepeatedWhenTheEntityChanges() {
    arm("g/keeps", Mode.KEEPS_DUE_TIME);
    CLOCK.advance(HOUR);
    awaitRing("g/keeps");
    passAnotherTimer("g", "first");
    long before = attempts("duplicate");
    Alarms.run(cluster.node(0), "g/keeps", new Alarms.Touch());
    await("the attempt").until(() -> attempts("duplicate") > before);
    assertThat(rings("g/keeps")).isEqualTo(1);
    Alarms.run(cluster.node(0), "g/keeps", new Arm(0, Mode.RINGS));
  }

  @Test
  void aFiringIsRememberedAfterTheWindowACompactionAndTheLossOfTheIndex() throws IOException {
    cluster.writeAll(0, "alarm/keeps", Collections.nCopies(110, json("{'command':'touch'}")));
    arm("keeps", Mode.KEEPS_DUE_TIME);
    CLOCK.advance(HOUR);
    awaitRing("keeps");
    cluster.settle();
    cluster.read(0, "alarm/keeps");
    cluster.awaitRelease(0);
    cluster.stop(0); // which writes a snapshot
    cluster.start(Alarms.DEPLOYMENT, 0);
    cluster.pass(Duration.ofHours(4));
    cluster.pass(Duration.ofDays(31));
    cluster.awaitCompaction("alarm/keeps");

    cluster.stop(0);
    List<Path> indexes;
    try (Stream<Path> files = Files.walk(cluster.dataFolder(0))) {
      indexes = files.filter(it -> it.getFileName().toString().startsWith("indexes.db")).toList();
    }
    assertThat(indexes).isNotEmpty();
    for (Path file : indexes) {
      Files.delete(file);
    }
    cluster.start(Alarms.DEPLOYMENT, 0);

    await("the attempt after the rebuild").until(() -> attempts("duplicate") > 0);
    assertThat(rings("keeps")).isEqualTo(1);
  }

  @Test
  void aClientCannotUseTheRequestIdOfATimer() {
    String batch = "{'commands':[{'id':'e','key':'%s','body':{'command':'touch'}}]}";
    String path = "/v1/entities/alarm";
    assertThat(
            cluster
                .post(0, path, json(batch, "timer/ring/2027-01-01T00:00:00Z"), "")
                .body()
                .at("/results/0/detail")
                .asText())
        .contains("reserved for a timer");
    JsonNode other = cluster.post(0, path, json(batch, "timer/other/1"), "").body();
    assertThat(other.at("/results/0").has("state")).as("%s", other).isTrue();
  }
}
