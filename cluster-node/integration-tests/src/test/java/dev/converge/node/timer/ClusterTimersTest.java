package dev.converge.node.timer;

import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.node.access.Holds;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.testing.Alarms;
import dev.converge.node.testing.Alarms.Alarm;
import dev.converge.node.testing.Alarms.Arm;
import dev.converge.node.testing.Alarms.Mode;
import dev.converge.pekko.EntityAnswer;
import dev.converge.pekko.ReadLevel;
import dev.converge.pekko.SessionToken;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Timers on three nodes. The first test is the small form of the benchmark {@code TimerReport}. */
@Tag("integration")
@Tag("any-partitions")
class ClusterTimersTest {
  private static final Duration HOUR = Duration.ofHours(1);
  private static final TestClock CLOCK = TestClock.inThePast();

  @SuppressWarnings("NullAway.Init")
  private static ClockedCluster cluster;

  @BeforeAll
  static void start(@TempDir Path folder) {
    cluster = new ClockedCluster(folder, 3, CLOCK, () -> DatabaseConfig.DEFAULT);
    cluster.settings("converge.replicas.suspend-after = off"); // as with one partition
    cluster.start(Alarms.DEPLOYMENT, 0, 1, 2);
  }

  @AfterEach
  void heal() {
    cluster.running().forEach(node -> cluster.node(node).faults().heal());
  }

  @AfterAll
  static void stop() {
    cluster.close();
  }

  /** Sets alarms to some hours from now, and waits until every node has them. */
  private static List<String> arm(String name, int count, int hours) {
    Arm arm = new Arm(CLOCK.wallMillis() + hours * HOUR.toMillis(), Mode.RINGS);
    List<String> ids = IntStream.range(0, count).mapToObj(i -> name + "-" + i).toList();
    List<CompletableFuture<EntityAnswer<Alarm>>> writes = new ArrayList<>();
    for (String id : ids) {
      writes.add(cluster.node(0).entities().get(Alarms.TYPE, id).run(arm).toCompletableFuture());
    }
    writes.forEach(write -> cluster.acknowledge(write.join().token().text()));
    for (int node : cluster.running()) {
      await("the alarms at node " + node)
          .until(() -> ids.stream().allMatch(id -> state(node, id).at() != 0));
    }
    return ids;
  }

  private static Alarm state(int node, String id) {
    return Alarms.state(cluster.node(node), id);
  }

  private static void awaitRings(int node, List<String> ids) {
    await("rings at node " + node)
        .until(() -> ids.stream().allMatch(id -> state(node, id).rings() > 0));
  }

  private static EntityAnswer<Alarm> read(int node, String id, ReadLevel level) {
    return cluster
        .node(node)
        .entities()
        .get(Alarms.TYPE, id)
        .get(level, Duration.ofSeconds(60))
        .toCompletableFuture()
        .join();
  }

  /** Reads each alarm on every node, with the firings of all nodes. */
  private static void assertRangOnce(List<String> ids) {
    cluster.running().forEach(node -> awaitRings(node, ids));
    for (String id : ids) {
      SessionToken all = SessionToken.EMPTY;
      for (int node : cluster.running()) {
        all = all.merge(read(node, id, ReadLevel.local()).token());
      }
      for (int node : cluster.running()) {
        assertThat(read(node, id, ReadLevel.session(all)).state().rings()).as(id).isEqualTo(1);
      }
    }
  }

  private static long duplicates(String id) {
    return cluster
        .node(0)
        .entities()
        .get(Alarms.TYPE, id)
        .history(0, 10)
        .toCompletableFuture()
        .join()
        .events()
        .stream()
        .filter(event -> event.duplicateOf() != null)
        .count();
  }

  @Test
  void eachTimerTakesEffectOnceThroughANetworkPartitionAndARestart() {
    List<String> healthy = arm("healthy", 100, 1);
    List<String> partitioned = arm("partitioned", 100, 2);
    List<String> missed = arm("missed", 100, 3);

    CLOCK.advance(HOUR);
    assertRangOnce(healthy);

    cluster.node(0).faults().cut(Set.of(cluster.name(1), cluster.name(2)));
    CLOCK.advance(HOUR);
    cluster.running().forEach(node -> awaitRings(node, partitioned));
    heal();
    assertRangOnce(partitioned);
    assertThat(partitioned).allSatisfy(id -> assertThat(duplicates(id)).isPositive());

    cluster.stop(2);
    CLOCK.advance(HOUR);
    awaitRings(0, missed);
    cluster.start(Alarms.DEPLOYMENT, 2);
    assertRangOnce(missed);
  }

  @Test
  void aNodeWhoseClockJumpsAheadOfTheMajorityPausesItsTimers() {
    AtomicLong skew = new AtomicLong();
    cluster.stop(2);
    cluster.start(
        new Deployment(
            Alarms.DEPLOYMENT.offers(),
            node ->
                Alarms.DEPLOYMENT.types().apply(node).clock(() -> CLOCK.wallMillis() + skew.get())),
        2);
    List<String> ids = arm("fast", 12, 1);
    await("timers run").until(() -> Alarms.gauge(cluster.node(2), "converge_timer_paused") == 0);

    skew.set(2 * HOUR.toMillis());
    try {
      // The link reports the skew only after seconds, by which time every timer would have fired.
      await("the skew is reported")
          .until(() -> status(2).path("peers").findValuesAsText("clockOff").contains("true"));
      assertThat(ids).allSatisfy(id -> assertThat(state(2, id).rings()).isZero());
      assertThat(Alarms.raised(status(2), "timers-paused"))
          .singleElement()
          .satisfies(it -> assertThat(it.path("detail").asText()).contains("ahead of", "node-1"));
      assertThat(Alarms.gauge(cluster.node(2), "converge_timer_paused")).isPositive();
      assertThat(Alarms.raised(status(0), "timers-paused")).isEmpty();
    } finally {
      skew.set(0);
      CLOCK.advance(HOUR.multipliedBy(2));
    }
    assertRangOnce(ids);
    await("timers resume").until(() -> Alarms.raised(status(2), "timers-paused").isEmpty());
  }

  private static JsonNode status(int node) {
    return cluster.get(node, "/v1/status").body();
  }

  @Test
  void aNodeThatReturnsAfterTheWindowWaitsForTheOthersInsteadOfFiringAgain() {
    List<String> fired = arm("fired", 1, 1);
    List<String> unfired = arm("unfired", 1, 5);
    cluster.settle();
    cluster.stop(2);
    cluster.node(0).faults().cut(Set.of(cluster.name(2)));
    cluster.node(1).faults().cut(Set.of(cluster.name(2)));
    CLOCK.advance(HOUR);
    awaitRings(0, fired);

    CLOCK.advance(Alarms.WINDOW.multipliedBy(2));
    cluster.start(Alarms.DEPLOYMENT, 2);
    await("the attempts").until(() -> Alarms.attempts(cluster.node(2), "waiting") >= 2);
    assertThat(state(2, fired.get(0)).rings()).isZero();

    heal();
    assertRangOnce(fired);
    assertRangOnce(unfired);
  }

  @Test
  void itemsThatBothSidesOfANetworkPartitionFireTakeEffectOnce() {
    Instant due = Instant.ofEpochMilli(CLOCK.wallMillis()).plus(HOUR);
    Holds.hold(cluster.node(0), "stock", Map.of("a", due, "b", due));
    for (int node : cluster.running()) {
      await("the holds").until(() -> Holds.state(cluster.node(node), "stock").holds().size() == 2);
    }
    cluster.node(0).faults().cut(Set.of(cluster.name(1), cluster.name(2)));
    Holds.hold(cluster.node(0), "stock", Map.of("c", due));
    Holds.hold(cluster.node(1), "stock", Map.of("d", due));
    CLOCK.advance(HOUR);
    for (int node : List.of(0, 1)) {
      await("each side")
          .until(() -> Holds.state(cluster.node(node), "stock").expired().size() == 3);
    }

    heal();
    for (int node : cluster.running()) {
      await("both sides")
          .untilAsserted(() ->
              assertThat(Holds.state(cluster.node(node), "stock"))
                  .isEqualTo(new Holds.Stock(Map.of(), Map.of("a", 1, "b", 1, "c", 1, "d", 1))));
    }
  }
}
