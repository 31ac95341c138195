package dev.converge.node.region;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.entity.internal.builtin.CounterType;
import dev.converge.pekko.EntityRef;
import java.math.BigInteger;
import java.time.Duration;
import org.awaitility.core.ThrowingRunnable;

/** One counter in each partition, for tests of the replication between regions. */
public final class RegionCounters {
  static final CounterType.Add ONE = new CounterType.Add(BigInteger.ONE);

  private RegionCounters() {}

  static EntityRef<CounterType.Add, CounterType.Added, BigInteger> counter(
      TestRegion region, int partition) {
    return region
        .partitions(region.hostOf(partition))
        .get(partition)
        .entities()
        .get(new CounterType().type(), region.idIn(partition, "c"));
  }

  public static void addEverywhere(TestRegion... regions) {
    for (TestRegion region : regions) {
      for (int partition = 0; partition < region.layout().count(); partition++) {
        counter(region, partition).run(ONE).toCompletableFuture().join();
      }
    }
  }

  static void awaitEverywhere(int value, TestRegion... regions) {
    for (TestRegion region : regions) {
      eventually(() -> {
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
