package dev.converge.node.lifecycle;

import static dev.converge.node.lifecycle.Depot.ORDER;
import static dev.converge.node.lifecycle.Depot.PERIOD;
import static dev.converge.node.lifecycle.Depot.STOCK;
import static dev.converge.node.testing.Waits.await;

import com.typesafe.config.ConfigFactory;
import dev.converge.engine.fold.Folded;
import dev.converge.node.config.DatabaseConfig;
import dev.converge.node.lifecycle.ClockedCluster.Deployment;
import dev.converge.node.lifecycle.Depot.Cancel;
import dev.converge.node.lifecycle.Depot.Hold;
import dev.converge.node.lifecycle.Depot.Labelled;
import dev.converge.node.lifecycle.Depot.Note;
import dev.converge.node.lifecycle.Depot.Open;
import dev.converge.node.lifecycle.Depot.Order;
import dev.converge.node.lifecycle.Depot.Place;
import dev.converge.node.lifecycle.Depot.Step;
import dev.converge.node.lifecycle.Depot.Stock;
import dev.converge.pekko.EntityType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.assertj.core.api.SoftAssertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Random histories of the {@link Depot} on three real nodes, through network partitions and
 * restarts, against a sequential model. A seed fixes the steps, but not the timing of threads.
 */
@Tag("integration")
class TimersAndReactionsTest {
  private static final long FIRST_SEED = Long.getLong("converge.seed", 1);
  private static final int SEEDS =
      Integer.getInteger("converge.seeds", Long.getLong("converge.seed") == null ? 2 : 1);
  private static final int NODES = 3;
  private static final int ORDERS = 6;

  private static final Deployment DEPLOYMENT =
      new Deployment(
          Deployment.BUILT_IN.offers(),
          node ->
              node.host(ORDER)
                  .host(STOCK)
                  .settings(ConfigFactory.parseString("converge.timers.takeover-delay = 300ms")));

  private final TestClock clock = TestClock.inThePast();

  @Test
  void nodesFollowTheModel(@TempDir Path folder) {
    run(new ClockedCluster(folder, NODES, clock, () -> DatabaseConfig.DEFAULT));
  }

  @Test
  @Tag("full")
  void regionsFollowTheModel(@TempDir Path folder) {
    ClockedCluster cluster = new ClockedCluster(folder, NODES, clock, LifecycleTest::newDatabase);
    cluster.useRegions();
    run(cluster);
  }

  private void run(ClockedCluster cluster) {
    try (cluster) {
      cluster.start(DEPLOYMENT, 0, 1, 2);
      for (long seed = FIRST_SEED; seed < FIRST_SEED + SEEDS; seed++) {
        try {
          new History(cluster, seed).run();
        } catch (AssertionError | RuntimeException e) {
          throw new AssertionError(
              "replay with -Dtest=TimersAndReactionsTest -Dconverge.seed=" + seed + ": " + e, e);
        }
      }
    }
  }

  private static <T> T join(CompletionStage<T> stage) {
    return stage.toCompletableFuture().join();
  }

  private final class History {
    private final ClockedCluster cluster;
    private final Random random;
    private final String stock;
    private final List<String> orders;
    private final long start = clock.wallMillis();

    /** {owner → expiry} of the holds that clients have placed directly. */
    private final Map<String, Long> direct = new TreeMap<>();

    private int labels;

    History(ClockedCluster cluster, long seed) {
      this.cluster = cluster;
      this.random = new Random(seed * 0x9e3779b97f4a7c15L);
      this.stock = "stock-" + seed;
      this.orders = IntStream.range(0, ORDERS).mapToObj(i -> "order-" + seed + "-" + i).toList();
    }

    void run() {
      open();
      for (int period = 1; period <= Depot.RENEWALS; period++) {
        int fault = random.nextInt(3);
        int victim = random.nextInt(NODES);
        write(period);
        if (fault == 0) {
          isolate(victim);
        } else if (fault == 1) {
          cluster.stop(victim);
        }
        write(period);
        clock.advance(Duration.ofMillis(PERIOD));
        awaitFirings(period);
        write(period);
        if (fault == 1) {
          cluster.start(DEPLOYMENT, victim);
        }
        cluster.running().forEach(node -> cluster.node(node).faults().heal());
      }
      cluster.settle();
      await("the state of the model").untilAsserted(this::check);
    }

    /** Lets every reaction send a command on every node, after which the order is unconditional. */
    private void open() {
      orders.forEach(order -> send(0, ORDER, order, new Open(stock, start + PERIOD)));
      cluster.replicate();
      for (int node = 0; node < NODES; node++) {
        for (String order : orders) {
          send(node, ORDER, order, new Place(label(), start + PERIOD));
          send(node, ORDER, order, new Note(label()));
          send(node, ORDER, order, new Cancel(label()));
        }
      }
      await("the first commands")
          .until(() -> stock(0).arrivals().values().stream().mapToInt(List::size).sum() >= labels);
    }

    private String label() {
      return stock + "/" + ++labels;
    }

    private void write(int period) {
      for (int i = 0; i < 10; i++) {
        int node = cluster.running().get(random.nextInt(cluster.running().size()));
        String order = orders.get(random.nextInt(ORDERS));
        String label = label();
        // Few distinct times, so that holds arrive for a time that has already fired.
        long until = start + PERIOD * (period - 1 + random.nextInt(3));
        if (random.nextInt(12) == 0) {
          Depot.FAILS_ONCE.add(label);
        }
        switch (random.nextInt(6)) {
          case 0, 1 -> send(node, ORDER, order, new Place(label, until));
          case 2, 3 -> send(node, ORDER, order, new Cancel(label));
          case 4 -> send(node, ORDER, order, new Note(label));
          default -> {
            send(node, STOCK, stock, new Hold(label, label, until));
            direct.put(label, until);
          }
        }
      }
    }

    private <C> void send(int node, EntityType<C, ?, ?> type, String id, C command) {
      clock.advance(Duration.ofMillis(1));
      cluster.acknowledge(
          join(cluster.node(node).entities().get(type, id).run(command)).token().text());
    }

    private void isolate(int victim) {
      cluster
          .node(victim)
          .faults()
          .cut(
              cluster.running().stream()
                  .filter(node -> node != victim)
                  .map(cluster::name)
                  .collect(Collectors.toSet()));
    }

    /** Every side of a network partition fires by itself. */
    private void awaitFirings(int period) {
      for (int node : cluster.running()) {
        await("the renewals at " + cluster.name(node))
            .until(() -> orders.stream().allMatch(id -> order(node, id).renewals() >= period));
      }
    }

    private Stock stock(int node) {
      return join(cluster.node(node).entities().get(STOCK, stock).get()).state();
    }

    private Order order(int node, String id) {
      return join(cluster.node(node).entities().get(ORDER, id).get()).state();
    }

    private void check() {
      SoftAssertions softly = new SoftAssertions();
      Stock actual = stock(0);
      Map<String, Long> holds = new TreeMap<>(direct);
      for (String id : orders) {
        List<Folded<Step>> events =
            join(cluster.node(0).entities().get(ORDER, id).history(0, 1_000)).events().stream()
                .filter(event -> event.effect().orElse(null) instanceof Labelled)
                .toList();
        for (Folded<Step> event : events) {
          if (event.event().payload() instanceof Place place) {
            holds.put(id, place.until());
          } else if (event.event().payload() instanceof Cancel) {
            holds.remove(id);
          }
        }
        List<String> arrived = actual.arrivals().getOrDefault(id, List.of());
        softly
            .assertThat(arrived)
            .as("one command for each event of %s", id)
            .containsExactlyInAnyOrderElementsOf(events.stream().map(History::labelOf).toList());
        softly.assertThat(overtaken(events, arrived)).as("overtaken commands of %s", id).isEmpty();
        softly
            .assertThat(order(0, id))
            .as("one effect for each firing of %s", id)
            .isEqualTo(new Order(stock, start + PERIOD, Depot.RENEWALS, 1));
      }
      holds.values().removeIf(until -> until <= clock.wallMillis());
      softly
          .assertThat(actual.holds().values())
          .as("holds that are overdue")
          .allMatch(until -> until > clock.wallMillis());
      softly.assertThat(actual.holds()).as("holds").isEqualTo(holds);
      for (int node : cluster.running()) {
        softly.assertThat(stock(node).equals(actual)).as("%s agrees", cluster.name(node)).isTrue();
      }
      softly.assertAll();
    }

    private static String labelOf(Folded<Step> event) {
      return ((Labelled) event.event().payload()).label();
    }

    /** A reaction that does not await finality cannot wait for an event that it has not seen. */
    private static List<String> overtaken(List<Folded<Step>> events, List<String> arrived) {
      List<String> pairs = new ArrayList<>();
      for (int later = 0; later < events.size(); later++) {
        Folded<Step> second = events.get(later);
        for (Folded<Step> first : events.subList(0, later)) {
          boolean isOrdered =
              !(second.event().payload() instanceof Note)
                  || second.event().context().contains(first.dot());
          if (isOrdered && arrived.indexOf(labelOf(second)) < arrived.indexOf(labelOf(first))) {
            pairs.add(labelOf(first) + " by " + labelOf(second));
          }
        }
      }
      return pairs;
    }
  }
}
