package dev.converge.node.sync;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.edge.client.Query;
import dev.converge.edge.client.Written;
import dev.converge.edge.client.core.Priority;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.IntStream;

/** Transfers among 100 accounts on two devices at once, while a third adds them up. */
public final class DeviceTransfers {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String TYPE = "account";
  private static final int ACCOUNTS = 100;
  private static final int EACH =
      Integer.getInteger("converge.transfers", Boolean.getBoolean("tests.full") ? 2_000 : 60);

  private final String prefix;
  private final int[] expected = new int[ACCOUNTS];
  private final List<String> wrongSums = new CopyOnWriteArrayList<>();
  private final AtomicInteger views = new AtomicInteger();

  public DeviceTransfers(String prefix) {
    this.prefix = prefix;
  }

  /** Checks every view of each device while it is loaded, and the balances at the end. */
  public void run(EdgeConfig first, EdgeConfig second, EdgeConfig reader) {
    try (EdgeClient one = watched(first);
        EdgeClient two = watched(second);
        EdgeClient three = watched(reader)) {
      List<EdgeClient> all = List.of(one, two, three);
      one.batch(b ->
          IntStream.range(0, ACCOUNTS)
              .forEach(i -> b.document(TYPE, prefix + i).patch(Map.of("balance", 0))));
      all.forEach(device ->
          await().atMost(LIMIT).until(() -> device.isLoaded() && rows(device).size() == ACCOUNTS));
      Random random = new Random(1);
      two.pause();
      for (int i = 0; i < EACH; i++) {
        if (i == EACH / 3) {
          two.resume();
        }
        transfer(two, random);
        // Steady, and so in flight when the other's batches arrive.
        assertThat(
                transfer(one, random)
                    .verdict()
                    .orTimeout(LIMIT.toSeconds(), TimeUnit.SECONDS)
                    .join()
                    .rule())
            .isNull();
      }

      List<Integer> before = balances(three);
      await("the reader follows steady batches")
          .atMost(LIMIT)
          .pollInSameThread()
          .pollInterval(Duration.ofMillis(1))
          .until(() -> transfer(one, random) != null && !balances(three).equals(before));
      for (EdgeClient device : all) {
        await()
            .atMost(LIMIT)
            .untilAsserted(() ->
                assertThat(balances(device))
                    .containsExactlyElementsOf(IntStream.of(expected).boxed().toList()));
        assertThat(device.queue().refused()).isEmpty();
      }
    }
    assertThat(wrongSums).isEmpty();
    assertThat(views).hasValueGreaterThan(EACH);
  }

  private Written transfer(EdgeClient device, Random random) {
    // Few accounts take part in most transfers, so that batches meet.
    int from = random.nextInt(3);
    int to = 3 + random.nextInt(ACCOUNTS - 3);
    int amount = 1 + random.nextInt(1_000);
    expected[from] -= amount;
    expected[to] += amount;
    return device.batch(b -> {
      b.document(TYPE, prefix + from).priority(Priority.CRITICAL).increment("balance", -amount);
      b.document(TYPE, prefix + to).increment("balance", amount);
    });
  }

  private EdgeClient watched(EdgeConfig config) {
    EdgeClient device = EdgeClient.open(config.documents(TYPE));
    device.want(TYPE, prefix);
    device.watchQuery(
        Query.of(TYPE).prefix(prefix),
        rows -> {
          // These lists fit one response, so no view may differ, even while the device loads.
          int sum = rows.stream().mapToInt(DeviceTransfers::balance).sum();
          if (sum != 0) {
            wrongSums.add(device.device() + " showed " + sum + ", loaded: " + device.isLoaded());
          }
          views.incrementAndGet();
        });
    return device;
  }

  private List<Query.Row> rows(EdgeClient device) {
    return device.query(Query.of(TYPE).prefix(prefix));
  }

  private List<Integer> balances(EdgeClient device) {
    return rows(device).stream()
        .sorted(Comparator.comparing(row -> Integer.valueOf(row.id().substring(prefix.length()))))
        .map(DeviceTransfers::balance)
        .toList();
  }

  private static int balance(Query.Row row) {
    return row.view().value().at("/fields/balance").asInt();
  }
}
