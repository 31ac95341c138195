package dev.converge.node;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.node.entity.CounterType;
import dev.converge.node.region.TestRegion;
import dev.converge.pekko.EntityRef;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.FutureTask;
import org.awaitility.core.ThrowingRunnable;

/** One counter in each partition, for tests of the replication between regions. */
final class RegionCounters {
  static final CounterType.Add ONE = new CounterType.Add(BigInteger.ONE);

  private RegionCounters() {}

  /** Starts the first worker of each region at once, because they form their cluster together. */
  static void found(TestRegion... regions) throws Exception {
    List<FutureTask<TestRegion>> starts = new ArrayList<>();
    for (TestRegion region : regions) {
      FutureTask<TestRegion> start = new FutureTask<>(() -> region.start(1));
      starts.add(start);
      new Thread(start).start();
    }
    for (FutureTask<TestRegion> start : starts) {
      start.get();
    }
  }

  static EntityRef<CounterType.Add, CounterType.Added, BigInteger> counter(
      TestRegion region, int partition) {
    return region
        .partitions(region.hostOf(partition))
        .get(partition)
        .entities()
        .get(new CounterType().type(), region.idIn(partition, "c"));
  }

  static void addEverywhere(TestRegion... regions) {
    for (TestRegion region : regions) {
      for (int partition = 0; partition < region.layout().count(); partition++) {
        counter(region, partition).run(ONE).toCompletableFuture().join();
      }
    }
  }

  static void awaitEverywhere(int value, TestRegion... regions) {
    for (TestRegion region : regions) {
      eventually(
          () -> {
            for (int partition = 0; partition < region.layout().count(); partition++) {
              assertThat(counter(region, partition).get().toCompletableFuture().join().state())
                  .as("partition %d of %s", partition, region.name())
                  .isEqualTo(value);
            }
          });
    }
  }

  static void eventually(ThrowingRunnable assertion) {
    await()
        .atMost(Duration.ofSeconds(60))
        .pollInterval(Duration.ofMillis(20))
        .untilAsserted(assertion);
  }
}
