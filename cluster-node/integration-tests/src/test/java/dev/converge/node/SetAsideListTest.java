package dev.converge.node;

import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.types.Wallets.PLAIN;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.crdt.clock.VersionVector;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.config.NodeConfig.Resolver;
import dev.converge.node.lifecycle.ClockedCluster;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.TestClock;
import dev.converge.node.types.Wallets;
import dev.converge.node.types.Wallets.Save;
import dev.converge.replica.wire.CborRecords;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A node lists what is set aside without being asked for the entities. */
@Tag("integration")
@Tag("any-partitions")
class SetAsideListTest {
  private static final Deployment SERVED =
      new Deployment(Resolver.FIELD_MERGE, node -> node.serve(PLAIN));

  @TempDir Path folder;
  private ClockedCluster cluster;

  private void start(int wallets) {
    cluster = new ClockedCluster(folder, 3, TestClock.inThePast(), () -> DatabaseConfig.DEFAULT);
    cluster.settings("converge.replicas.suspend-after = off"); // the partition lasts for all writes
    cluster.start(SERVED, 0, 1, 2);
    cluster.node(1).faults().cut(Set.of("node-1", "node-3"));
    for (int node = 0; node < 2; node++) {
      var entities = cluster.node(node).entities();
      for (int from = 0; from < wallets; from += 200) {
        IntStream.range(from, Math.min(wallets, from + 200))
            .mapToObj(i -> entities.get(PLAIN, "w" + i).run(Save.of(70)).toCompletableFuture())
            .toList()
            .stream()
            .map(CompletableFuture::join)
            .forEach(written -> cluster.acknowledge(written.token().text()));
      }
    }
    cluster.node(1).faults().heal();
    cluster.replicate();
  }

  @AfterEach
  void stop() {
    cluster.close();
  }

  private void awaitListed(int node, int wallets) {
    await(wallets + " wallets at " + cluster.name(node))
        .atMost(Duration.ofMinutes(5))
        .until(() -> cluster.node(node).entities().setAside().size() == wallets);
  }

  /** Does not wait for the list itself, which the periodic comparison of states would fill too. */
  private void assertListedOnceItNoLongerWarns(int node, int wallets) {
    await("the end of the warning").atMost(Duration.ofMinutes(5)).until(() -> !warns(node));
    assertThat(cluster.node(node).entities().setAside().size()).isEqualTo(wallets);
  }

  private boolean warns(int node) {
    return cluster
        .get(node, "/v1/status")
        .body()
        .path("warnings")
        .toString()
        .contains("not checked");
  }

  private static Map<String, ?> ofRelease6(VersionVector scanned) {
    return Map.of(
        "scanned", CborRecords.vector(scanned), "keys", List.of(), "notLoaded", List.of());
  }

  /** Restarts a node as if it had last saved the given progress, and an empty list. */
  private void restartWith(int node, Function<VersionVector, Map<String, ?>> progress) {
    // Without the type, the node has no scan that would replace the value.
    cluster.stop(node);
    cluster.start(new Deployment(Resolver.FIELD_MERGE, it -> it), node);
    for (var partition : cluster.node(node).partitions().open()) {
      var log = partition.database();
      log.putState("conflicts", CborRecords.write(progress.apply(log.held())))
          .toCompletableFuture()
          .join();
    }
    cluster.stop(node);
    cluster.start(SERVED, node);
  }

  @Test
  void afterACrashAndAfterAnUpgrade() {
    start(3);
    awaitListed(2, 3);
    restartWith(2, held -> ofRelease6(VersionVector.empty()));
    assertListedOnceItNoLongerWarns(2, 3);
    restartWith(2, SetAsideListTest::ofRelease6);
    assertListedOnceItNoLongerWarns(2, 3);
  }

  @Test
  void aStoredCheckOfAllEntitiesContinuesAfterItsLastKey() {
    start(3);
    awaitListed(2, 3);
    restartWith(
        2,
        held ->
            Map.of(
                "scanned", CborRecords.vector(held),
                "keys", List.of(),
                "notLoaded", List.of("wallet|w0"),
                "types", List.of("wallet"),
                "sweeps", Map.of("wallet", "wallet|w0")));
    assertListedOnceItNoLongerWarns(2, 3);
  }

  @Test
  void afterARestoreAndAJoinEvenIfTheEventsAreCompacted() throws Exception {
    start(3);
    cluster.write(0, "wallet/w0", Wallets.save(-120, 120, 0)).expect(200);
    cluster.settle();
    cluster.read(0, "wallet/w0");
    cluster.awaitRelease(0);
    cluster.stop(0); // which writes the snapshot
    cluster.start(SERVED, 0);
    cluster.pass(Duration.ofDays(100));
    cluster.awaitCompaction(0, "wallet/w0");

    cluster.backUpAndRestore(0, SERVED); // the other two nodes join
    cluster.running().forEach(node -> assertListedOnceItNoLongerWarns(node, 3));
  }

  @Test
  void withMoreEntitiesThanTheQueueHoldsAndTheStatusSaysSoMeanwhile() {
    int wallets = 10_600;
    start(wallets);
    cluster.stop(2);
    cluster.start(SERVED, 2);
    assertListedOnceItNoLongerWarns(2, wallets);
  }
}
