package dev.converge.node;

import static dev.converge.node.lifecycle.ClockedCluster.Deployment.BUILT_IN;
import static dev.converge.node.lifecycle.ClockedCluster.json;
import static dev.converge.node.testing.Waits.await;
import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.crdt.clock.ReplicaId;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.Operator;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.timer.ReactingShop;
import dev.converge.replica.journal.ReplicaLog;
import dev.converge.replica.wire.LogRow;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a cluster keeps while a node is down for long, and over many restarts. */
@Tag("integration")
class OutageGrowthTest {
  private static final int PERIODS = 10;
  private static final int WRITES = 200;
  private static final ClockedCluster.Deployment DEPLOYMENT =
      new ClockedCluster.Deployment(BUILT_IN.offers(), node -> node.serve(ReactingShop.OPEN));

  @TempDir private Path folder;
  private final TestClock clock = TestClock.inThePast();
  private ClockedCluster cluster;
  private Operator operator;

  private void start(String settings) {
    cluster = new ClockedCluster(folder, 3, clock, () -> DatabaseConfig.DEFAULT);
    operator = new Operator(cluster);
    cluster.restartEndedNodes();
    cluster.expireKeys("login.", Duration.ofSeconds(1));
    cluster.settings(
        "converge { database.durability = power, replicas.suspend-after = 10s, " + settings + " }");
    cluster.start(DEPLOYMENT, 0, 1, 2);
    Suspensions.awaitConsent(cluster);
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private ReplicaLog journal(int node) {
    return cluster.node(node).partitions().get(0).database();
  }

  private int rows(int node) {
    int count = 0;
    for (String key : List.of("counter|c", "note|n")) {
      List<LogRow> page = journal(node).entityRows(key, 0, 500);
      while (!page.isEmpty()) {
        count += page.size();
        page = journal(node).entityRows(key, page.get(page.size() - 1).position(), 500);
      }
    }
    return count;
  }

  private void write(int period) {
    for (int from = period * WRITES; from < (period + 1) * WRITES; from += 100) {
      cluster.writeAll(0, "counter/c", Collections.nCopies(100, json("{'command':'increment'}")));
      cluster.writeAll(
          0,
          "note/n",
          IntStream.range(from, from + 100)
              .mapToObj(n -> json("{'command':'patch','fields':{'n':%s}}", n))
              .toList());
    }
    // An entity writes its snapshot when its node stops; otherwise that depends on real time.
    List.of("counter/c", "note/n").forEach(entity -> cluster.read(0, entity));
    cluster.awaitRelease(0);
    cluster.stop(0);
    cluster.start(DEPLOYMENT, 0);
  }

  private void login(int node, String key) {
    cluster
        .post(node, "/v1/data/" + key, json("{'type':'gcounter','op':'increment','by':1}"), "")
        .expect(200);
  }

  private void patch(int node, String note, String fields) {
    cluster.write(node, note, json("{'command':'patch','fields':" + fields + "}")).expect(200);
  }

  @Test
  void theJournalAndTheStoreLevelOffAndTheReleasedNodeReturnsWithEveryWrite() {
    start("replicas.release-after = 10s");
    patch(2, "note/n", "{'n':'first'}");
    patch(2, "note/quiet", "{'n':'first'}");
    cluster.write(2, "cart/c", json("{'command':'add','item':'tea'}")).expect(200);
    cluster.settle();
    cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
    operator.increment(2, "c", "").expect(200);
    patch(2, "note/quiet", "{'n':'isolated','tail':true}");
    cluster.write(2, "cart/c", json("{'command':'remove','item':'tea'}")).expect(200);
    login(2, "visits");
    cluster.stop(2);
    cluster.forgetAcknowledgements();
    await("the release")
        .until(() -> operator.awaitAlarm(0, "member-suspended").contains("compaction continues"));
    assertThat(cluster.get(0, "/v1/replicas").body().findValues("released")).hasSize(1);

    List<Integer> kept = new ArrayList<>();
    for (int period = 0; period < PERIODS; period++) {
      String key = "login." + period;
      login(0, key);
      write(period);
      assertThat(rows(0)).isGreaterThanOrEqualTo(2 * WRITES);
      cluster.pass(Duration.ofDays(45));
      await("the compaction in period " + period)
          .pollInterval(Duration.ofMillis(100))
          .untilAsserted(() -> {
            cluster.pass(Duration.ofMinutes(30));
            assertThat(rows(0)).isLessThan(3 * WRITES);
          });
      kept.add(rows(0));
      operator.eventually(() -> cluster.get(0, "/v1/data/" + key).expect(404));
    }
    System.out.println("rows in the journal after each period: " + kept);
    assertThat(cluster.node(0).partitions().get(0).completeMillis())
        .as("the time for which cascades wait")
        .isPositive();
    // Within the horizon, so the tail merges with these as usual.
    patch(0, "note/quiet", "{'n':'newer'}");
    cluster.write(0, "cart/c", json("{'command':'add','item':'tea'}")).expect(200);

    cluster.launch(2, DEPLOYMENT);
    for (int node : List.of(0, 1, 2)) {
      operator.awaitCount(node, "c", PERIODS * WRITES + 1);
      operator.eventually(() -> {
        assertThat(cluster.read(node, "note/n").body().at("/state/fields"))
            .isEqualTo(json("{'n':%s}", PERIODS * WRITES - 1));
        assertThat(cluster.read(node, "note/quiet").body().at("/state/fields"))
            .isEqualTo(json("{'n':'newer','tail':true}"));
        assertThat(cluster.read(node, "cart/c").body().at("/state/items/tea").asInt()).isOne();
        cluster.get(node, "/v1/data/visits").expect(200);
      });
      operator.awaitNoAlarm(node);
    }
  }

  @Test
  void aTailThatMayConflictWithCompactedWritesRaisesAnAlarmInsteadOfDiverging() {
    start("replicas.release-after = off");
    patch(2, "note/n", "{'n':'first'}");
    cluster.settle();
    cluster.node(2).faults().cut(Set.of("node-1", "node-2"));
    patch(2, "note/n", "{'n':'isolated'}");
    JsonNode confirm = json("{'command':'confirm'}");
    cluster.write(2, "order/o", confirm).expect(200);
    operator.increment(2, "c", "").expect(200);
    cluster.stop(2);
    cluster.forgetAcknowledgements();
    cluster.post(0, "/v1/replicas/retire", json("{'replicas':['node-3']}"), "").expect(200);
    cluster.write(0, "order/o", confirm).expect(200);
    for (int period = 0; period < 3; period++) {
      write(period);
      cluster.pass(Duration.ofDays(45));
    }
    cluster.awaitCompaction(0, "note/n");

    cluster.launch(2, DEPLOYMENT);

    assertThat(operator.awaitAlarm(2, "unrecovered")).contains("note/n", "offline horizon");
    for (int node : List.of(0, 1, 2)) {
      operator.awaitCount(node, "c", 3 * WRITES + 1);
      assertThat(cluster.read(node, "note/n").body().at("/state/fields/n").asInt())
          .isEqualTo(3 * WRITES - 1);
      operator.eventually(
          () -> assertThat(cluster.read(node, "order/o").body().at("/state").asInt()).isEqualTo(2));
    }
  }

  @Test
  void thirtySlowRestartsUnderLoadAddNoLog() {
    start("replicas.release-after = 1d");
    List<ReplicaId> logs = cluster.running().stream().map(node -> journal(node).self()).toList();
    AtomicInteger writes = new AtomicInteger();
    AtomicLong longest = new AtomicLong();
    for (int round = 0; round < 30; round++) {
      int node = round % 3;
      int other = (round + 1) % 3;
      operator.eventually(() -> operator.increment(node, "c", "").expect(200));
      writes.incrementAndGet();
      AtomicBoolean isBack = new AtomicBoolean();
      CompletableFuture<Void> load =
          CompletableFuture.runAsync(
              () -> {
                while (!isBack.get()) {
                  long began = System.nanoTime();
                  operator.increment(other, "c", "?write=final&timeout=60s").expect(200);
                  longest.accumulateAndGet(System.nanoTime() - began, Math::max);
                  writes.incrementAndGet();
                }
              },
              task -> new Thread(task, "load").start());
      try {
        cluster.stop(node);
        // The node stays down until the others have continued without it, however long that takes.
        int before = writes.get();
        await("final writes").until(() -> load.isDone() || writes.get() > before + 10);
        cluster.launch(node, DEPLOYMENT);
        cluster.running().forEach(operator::awaitNoAlarm);
        operator.eventually(() -> operator.increment(node, "other", "?write=final").expect(200));
      } finally {
        isBack.set(true);
      }
      load.join();
    }

    System.out.printf(
        "longest of %s writes during 30 restarts: %s ms%n",
        writes.get(), longest.get() / 1_000_000);
    for (int node : cluster.running()) {
      operator.awaitCount(node, "c", writes.get());
      assertThat(journal(node).held().entries()).containsOnlyKeys(logs);
    }
  }
}
