package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.await;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.engine.event.OriginId;
import dev.converge.engine.fold.Folded;
import dev.converge.node.Alarms.Arm;
import dev.converge.node.Alarms.Change;
import dev.converge.node.Alarms.Mode;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.TestClock;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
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
  void aRejectedCommandIsTriedAgainOnlyWhenTheEntityChanges() {
    long before = attempts("rejected");
    long at = arm("c/rejects", Mode.REJECTS);
    arm("c/nothing", Mode.STORES_NOTHING);
    CLOCK.advance(HOUR);
    await("both attempts").until(() -> attempts("rejected") >= before + 2);
    passAnotherTimer("c", "second");
    passAnotherTimer("c", "third");
    assertThat(attempts("rejected")).isEqualTo(before + 2);

    Alarms.run(cluster.node(0), "c/rejects", new Arm(at, Mode.RINGS));
    awaitRing("c/rejects");
    Alarms.run(cluster.node(0), "c/nothing", new Arm(0, Mode.RINGS));
  }

  @Test
  void failingTimersAreRetriedAndDoNotStopTheOthers() {
    long before = attempts("failed");
    arm("d/throws", Mode.THROWS);
    arm("d/no-due-time", Mode.HAS_NO_DUE_TIME);
    passAnotherTimer("d", "healthy");
    await("a retry")
        .until(
            () -> {
              CLOCK.advance(Duration.ofMinutes(1));
              return attempts("failed") >= before + 2;
            });

    assertThat(rings("d/throws")).isZero();
    Alarms.run(cluster.node(0), "d/throws", new Arm(0, Mode.RINGS));
    Alarms.run(cluster.node(0), "d/no-due-time", new Arm(0, Mode.RINGS));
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
