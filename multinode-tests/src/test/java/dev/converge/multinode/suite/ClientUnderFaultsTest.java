package dev.converge.multinode.suite;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.client.ConvergeClient;
import dev.converge.client.Subscription;
import dev.converge.multinode.MultiNode;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The Java client while one node after the other is killed, stopped or cut off: each operation
 * counts as often as the client has said. {@code -Dconverge.calls=100000} for so many calls, with
 * stops that are longer than a subscription waits; {@code -Dconverge.seed=N} for other faults.
 */
@Tag("integration")
@ThreeNodes
class ClientUnderFaultsTest extends Scenario {
  private static final int CALLS = Integer.getInteger("converge.calls", 1_500);
  private static final long SEED = Long.getLong("converge.seed", 1L);
  private static final boolean IS_LONG = CALLS > 50_000;
  private static final int FAULTS = 3;
  private static final long LONG_STOP_SECONDS = 40;
  private static final Duration LONGEST_SILENCE = Duration.ofSeconds(35);

  private final Random random = new Random(SEED);

  ClientUnderFaultsTest(MultiNode group) {
    super(group);
  }

  /** Measures the longest time without a word. */
  private static final class Silence {
    private final AtomicLong last = new AtomicLong(System.nanoTime());
    private final AtomicLong longest = new AtomicLong();

    void heard() {
      long now = System.nanoTime();
      longest.accumulateAndGet(now - last.getAndSet(now), Math::max);
    }

    Duration longest() {
      heard();
      return Duration.ofNanos(longest.get());
    }
  }

  @Test
  void noOperationCountsTwiceAndNoSubscriptionStaysSilent() throws InterruptedException {
    List<URI> urls = cluster.nodes().stream().map(node -> URI.create(node.http().base())).toList();
    Silence ofPrefix = new Silence();
    Silence ofKey = new Silence();
    CallLoad load;
    try (ConvergeClient client = ConvergeClient.builder().nodes(urls).build();
        Subscription prefix = client.store().watchPrefix("called-", value -> ofPrefix.heard());
        Subscription key = client.store().watch(CallLoad.TICKING, value -> ofKey.heard())) {
      load = new CallLoad(client, CALLS, SEED);
      load.start();
      for (int fault = 0; fault < FAULTS || !load.hasEnough(); fault++) {
        pause(500 + random.nextInt(1_000));
        make(fault);
      }
      load.join();
      System.out.printf(
          "seed %s: %s calls, %s succeeded, %s unknown, %s failed otherwise; longest silence"
              + " %s ms and %s ms%n",
          SEED,
          load.calls.get(),
          load.succeeded.get(),
          load.unknown.get(),
          load.others.size(),
          ofPrefix.longest().toMillis(),
          ofKey.longest().toMillis());
      assertThat(prefix.ended().toCompletableFuture()).isNotDone();
      assertThat(key.ended().toCompletableFuture()).isNotDone();
    }
    assertThat(load.others).isEmpty();
    assertThat(load.succeeded.get()).isGreaterThanOrEqualTo(load.calls.get() / 100 * 99);
    assertThat(List.of(ofPrefix.longest(), ofKey.longest()))
        .allMatch(silence -> silence.compareTo(LONGEST_SILENCE) < 0);
    List<Supplier<List<String>>> unsettled = new ArrayList<>();
    for (int node : all) {
      for (String key : load.store.keys()) {
        unsettled.add(() -> problems(load.store, node, "/v1/data/", key, "/value"));
      }
      for (String key : load.entities.keys()) {
        unsettled.add(
            () -> problems(load.entities, node, "/v1/entities/counter/", key, "/state/value"));
      }
    }
    try {
      nodes.await(
          "each operation counts as it was said",
          () -> {
            unsettled.removeIf(counter -> counter.get().isEmpty());
            return unsettled.isEmpty();
          });
    } catch (AssertionError e) {
      assertThat(unsettled.stream().flatMap(counter -> counter.get().stream())).isEmpty();
      throw e;
    }
  }

  private List<String> problems(CallTally tally, int node, String path, String key, String value) {
    return tally.problems(key, cluster.node(node).http().get(path + key).body().at(value));
  }

  /** Each kind in turn, at whichever node; over when all three are well again. */
  private void make(int fault) {
    int node = 1 + random.nextInt(all.length);
    switch (fault % FAULTS) {
      case 0 -> {
        cluster.node(node).pause();
        boolean outlastsSubscriptions = IS_LONG && fault % (4 * FAULTS) == 0;
        pause(outlastsSubscriptions ? LONG_STOP_SECONDS * 1_000 : 1_000 + random.nextInt(3_000));
        cluster.node(node).resume();
      }
      case 1 -> {
        int[] others = IntStream.of(all).filter(it -> it != node).toArray();
        nodes.cut(node, others);
        pause(1_000 + random.nextInt(3_000));
        nodes.heal();
      }
      default -> {
        cluster.node(node).kill();
        pause(random.nextInt(2_000));
        cluster.node(node).start();
      }
    }
    nodes.awaitOneCluster("after fault " + fault + " of seed " + SEED, all);
  }

  private static void pause(long millis) {
    long end = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(millis);
    for (long left = 1; left > 0; left = end - System.nanoTime()) {
      LockSupport.parkNanos(left);
    }
  }
}
