package dev.converge.node.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import dev.converge.crdt.CausalPNCounter;
import dev.converge.node.ConvergeNode;
import dev.converge.node.extension.Converge;
import dev.converge.node.json.Json;
import dev.converge.node.region.TestRegion;
import dev.converge.node.store.internal.ReplicatedStore;
import dev.converge.node.store.internal.StoreDatabase;
import dev.converge.node.store.internal.StoreLimits;
import dev.converge.node.store.internal.region.RegionStore;
import dev.converge.pekko.NodeClock;
import dev.converge.replica.journal.DatabaseAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.apache.pekko.actor.ActorSystem;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The long forms of {@code RegionStoreTest}. */
@Tag("full")
class LargeRegionStoreTest {
  private static final int KEYS = 1_000_000;
  private static final int BATCH = 1_000;
  private static final Key<CausalPNCounter> VISITS = Key.of("visits", StoreType.PNCOUNTER);

  @TempDir private Path directory;

  @Test
  void aMillionKeysSpreadOverFourWorkersAndMoveWhenOneStops() throws Exception {
    try (TestRegion region = new TestRegion(directory, "eu", 16).start(1, 2, 3, 4)) {
      RegionStore store = (RegionStore) region.node(1).store();
      JsonNode increment = Json.object().put("type", "pncounter").put("op", "increment");
      for (int first = 0; first < KEYS; first += BATCH) {
        List<RegionStore.Operation> batch =
            IntStream.range(first, first + BATCH)
                .mapToObj(i -> new RegionStore.Operation("key-" + i, increment))
                .toList();
        store
            .apply(batch, Consistency.LOCAL, 0, null)
            .forEach(it -> it.toCompletableFuture().join());
      }

      for (int worker = 1; worker <= 4; worker++) {
        assertThat(size(region, worker)).isBetween(KEYS / 5, KEYS * 3 / 10);
      }
      region.stop(4);
      region.awaitBalanced();
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> size(region, 1) + size(region, 2) + size(region, 3) == KEYS);
    }
  }

  private static int size(TestRegion region, int worker) {
    return ((RegionStore) region.node(worker).store()).size();
  }

  @Test
  void theExtensionStartsAWorkerOnTheStoreOfANode() throws Exception {
    TestRegion region = new TestRegion(directory, "eu", 1);
    String url = region.databases().get(0);
    try (ReplicatedStore node =
        new ReplicatedStore(
            "eu",
            () -> 1_000,
            new NodeClock(System::currentTimeMillis),
            1,
            StoreLimits.DEFAULT,
            Runnable::run,
            StoreDatabase.at(DatabaseAddress.postgresql(url, "postgres", "")))) {
      assertThat(visit(node)).isEqualTo(1);
    }
    ActorSystem system =
        ActorSystem.create(
            "app",
            ConfigFactory.parseFile(region.configFile(1).toFile())
                .withFallback(ConfigFactory.load()));
    try {
      ConvergeNode worker =
          Converge.get(system).started().toCompletableFuture().get(60, TimeUnit.SECONDS);
      await()
          .atMost(Duration.ofSeconds(60))
          .until(() -> ((RegionStore) worker.store()).size() == 1);

      assertThat(visit(worker.store())).isEqualTo(2);
    } finally {
      system.terminate();
      system.getWhenTerminated().toCompletableFuture().get(60, TimeUnit.SECONDS);
    }
  }

  private static int visit(DistributedData store) {
    return store
        .update(VISITS, (count, writer) -> count.increment(writer.replica(), 1), Consistency.LOCAL)
        .toCompletableFuture()
        .join()
        .value()
        .intValue();
  }
}
