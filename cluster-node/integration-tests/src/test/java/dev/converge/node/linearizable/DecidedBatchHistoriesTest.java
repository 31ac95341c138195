package dev.converge.node.linearizable;

import static dev.converge.node.linearizable.Pharmacy.ORDER;
import static dev.converge.node.linearizable.Pharmacy.SCRIPT;
import static dev.converge.node.linearizable.Pharmacy.read;
import static dev.converge.node.linearizable.Pharmacy.sale;
import static dev.converge.node.testing.Waits.await;
import static dev.converge.node.testing.Waits.done;
import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.engine.event.OriginId;
import dev.converge.escrow.Escrow;
import dev.converge.escrow.EscrowState;
import dev.converge.node.ConvergeNode;
import dev.converge.node.NodeInternals;
import dev.converge.node.Suspensions;
import dev.converge.node.testing.Waits;
import dev.converge.node.testkit.ClusterTestKit;
import dev.converge.pekko.CommandRefusedException;
import dev.converge.pekko.FinalFeed;
import dev.converge.pekko.RunOptions;
import dev.converge.pekko.feed.FeedCursor;
import dev.converge.replica.entity.command.PendingBatch;
import dev.converge.replica.threads.Failures;
import dev.converge.replica.wire.LogEntry;
import dev.converge.replica.wire.LogRow;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Generated histories of batches with a linearizable part, on real nodes. Each round starts fifty
 * histories a few milliseconds apart, so that its fault meets them at all steps.
 */
@Tag("integration")
class DecidedBatchHistoriesTest {
  private static final int ROUNDS = 10;
  private static final int HISTORIES = 50;
  private static final Duration TIMEOUT = Duration.ofSeconds(4);

  private final long seed = Long.getLong("converge.seed", 20270110);
  private final Random random = new Random(seed);
  private final ScheduledExecutorService timer = Executors.newSingleThreadScheduledExecutor();
  private final ClusterTestKit cluster = ClusterTestKit.start(3, SCRIPT, ORDER);

  private enum Fault {
    PARTITION,
    SUSPENSION,
    CRASH,
    CRASH_AND_SUSPENSION,
    ONE_LINK
  }

  private enum Outcome {
    SOLD,
    REFUSED,
    UNKNOWN
  }

  private record Sale(String order, int packs, CompletableFuture<Outcome> outcome) {}

  private record History(String shop, int fills, int packs, List<Sale> sales) {}

  @AfterEach
  void stop() {
    timer.shutdownNow();
    cluster.close();
  }

  @Test
  void anOrderExistsExactlyIfItsQuotaWasUsedAndItsStockTaken() {
    List<History> all = new ArrayList<>();
    for (int round = 0; round < ROUNDS; round++) {
      List<History> histories = play(round, Fault.values()[round % Fault.values().length]);
      histories.forEach(this::check);
      all.addAll(histories);
    }
    checkFeed(all);
    Map<Outcome, Long> outcomes =
        all.stream()
            .flatMap(it -> it.sales().stream())
            .collect(Collectors.groupingBy(it -> it.outcome().join(), Collectors.counting()));
    System.out.println("seed " + seed + ": " + outcomes);
    assertThat(outcomes).containsOnlyKeys(Outcome.values());
  }

  private List<History> play(int round, Fault fault) {
    cluster.nodes().forEach(Suspensions::awaitConsent);
    List<History> histories = new ArrayList<>();
    for (int i = 0; i < HISTORIES; i++) {
      histories.add(
          new History(
              "r" + round + "h" + i,
              1 + random.nextInt(3),
              3 + random.nextInt(12),
              new ArrayList<>()));
    }
    histories.stream()
        .map(it -> Pharmacy.open(cluster.node(1), it.shop(), it.fills(), it.packs()))
        .toList()
        .forEach(Waits::done);

    int victim = 1 + random.nextInt(3);
    cluster.delay(Duration.ofMillis(40));
    CompletableFuture<?> struck = cutAtARow(victim, fault, 10 + random.nextInt(40));
    for (History history : histories) {
      for (int i = 2 + random.nextInt(3); i > 0; i--) {
        Sale sale = new Sale("o" + i, 1 + random.nextInt(3), new CompletableFuture<>());
        history.sales().add(sale);
        int node = random.nextBoolean() ? victim : 1 + random.nextInt(3);
        boolean retries = random.nextInt(3) > 0;
        timer.schedule(
            () -> send(history, sale, node, retries), random.nextInt(1_500), TimeUnit.MILLISECONDS);
      }
    }
    done(struck);
    if (fault == Fault.CRASH || fault == Fault.CRASH_AND_SUSPENSION) {
      cluster.stop(victim);
    }
    if (fault == Fault.SUSPENSION || fault == Fault.CRASH_AND_SUSPENSION) {
      // This needs the suspension, after which the others must finish the victim's batches.
      int other = victim % 3 + 1;
      done(Pharmacy.open(cluster.node(other), "probe" + round, 1, 1));
      histories.forEach(it -> awaitWhole(cluster.node(other), it));
    }
    cluster.delay(Duration.ZERO);
    cluster.heal();
    if (cluster.nodes().size() < 3) {
      cluster.restart(victim);
    }
    histories.forEach(it -> it.sales().forEach(sale -> done(sale.outcome())));
    cluster.awaitConverged(Waits.LIMIT);
    return histories;
  }

  /** Cuts a node off in the commit of one of its own steps, which stages or settles a batch. */
  private CompletableFuture<?> cutAtARow(int victim, Fault fault, int steps) {
    ConvergeNode node = cluster.node(victim);
    Set<String> peers = new TreeSet<>(Set.of("node-" + (victim % 3 + 1)));
    if (fault != Fault.ONE_LINK) {
      peers.add("node-" + ((victim + 1) % 3 + 1));
    }
    CompletableFuture<Boolean> struck = new CompletableFuture<>();
    AtomicInteger left = new AtomicInteger(steps);
    var log = NodeInternals.partitions(node).get(0).database();
    log.addRowListener(rows -> {
      for (LogRow row : rows) {
        if (row.origin().equals(log.self())
            && row.entry() instanceof LogEntry.Event event
            && event.key().startsWith(PendingBatch.TYPE.name())
            && left.decrementAndGet() == 0) {
          node.faults().cut(peers);
          struck.complete(true);
        }
      }
    });
    return struck;
  }

  private void send(History history, Sale sale, int node, boolean retries) {
    RunOptions options =
        RunOptions.DEFAULT.withLimit(TIMEOUT).withRequest(new OriginId(sale.order()));
    Failures.attempt(() ->
            cluster
                .node(node)
                .entities()
                .run(sale(history.shop(), sale.order(), sale.packs()), options))
        .whenComplete((_, error) -> {
          if (error == null) {
            sale.outcome().complete(Outcome.SOLD);
          } else if (Failures.cause(error).getCause() instanceof CommandRefusedException) {
            sale.outcome().complete(Outcome.REFUSED);
          } else if (retries) {
            timer.schedule(
                () -> send(history, sale, node % 3 + 1, true), 200, TimeUnit.MILLISECONDS);
          } else {
            sale.outcome().complete(Outcome.UNKNOWN);
          }
        });
  }

  /** Waits until a node has the orders and the sales of all fills, and no others. */
  private List<String> awaitWhole(ConvergeNode node, History history) {
    AtomicReference<List<String>> filled = new AtomicReference<>();
    await(history.shop() + " of seed " + seed)
        .ignoreExceptions()
        .untilAsserted(() -> {
          filled.set(read(node, SCRIPT, history.shop() + "/rx").orders());
          assertThat(filled.get())
              .hasSizeLessThanOrEqualTo(history.fills())
              .doesNotHaveDuplicates();
          long sold = 0;
          for (Sale sale : history.sales()) {
            List<Integer> expected =
                filled.get().contains(sale.order()) ? List.of(sale.packs()) : List.of();
            assertThat(read(node, ORDER, history.shop() + "/" + sale.order()).packs())
                .isEqualTo(expected);
            sold += (long) expected.size() * sale.packs();
          }
          EscrowState stock = read(node, Escrow.TYPE, history.shop() + "/pills");
          assertThat(stock.sold()).isEqualTo(sold).isLessThanOrEqualTo(history.packs());
          assertThat(stock.sold() + stock.writtenOff() + stock.available())
              .isEqualTo(history.packs());
          assertThat(stock.bookkeeping().holds()).isEmpty();
        });
    return filled.get();
  }

  private void check(History history) {
    for (ConvergeNode node : cluster.nodes()) {
      List<String> filled = awaitWhole(node, history);
      for (Sale sale : history.sales()) {
        if (sale.outcome().join() != Outcome.UNKNOWN) {
          assertThat(filled.contains(sale.order()))
              .as("%s of %s, seed %s", sale, history.shop(), seed)
              .isEqualTo(sale.outcome().join() == Outcome.SOLD);
        }
      }
    }
  }

  /** No event of an order whose batch has lost is in the feed, not even a discarded one. */
  private void checkFeed(List<History> all) {
    ConvergeNode node = cluster.node(1);
    done(Pharmacy.open(node, "last", 1, 1));
    Set<String> shown = new TreeSet<>();
    FinalFeed.Page page = done(node.entities().feed().page(FeedCursor.START, 1_000));
    while (true) {
      page.events().stream()
          .map(FinalFeed.FeedEvent::event)
          .filter(it -> it.type().equals(ORDER.name()))
          .forEach(it -> shown.add(it.id()));
      if (page.atEnd()) {
        break;
      }
      page = done(node.entities().feed().page(page.next(), 1_000));
    }
    assertThat(shown)
        .containsExactlyInAnyOrderElementsOf(
            all.stream()
                .flatMap(it ->
                    read(node, SCRIPT, it.shop() + "/rx").orders().stream()
                        .map(order -> it.shop() + "/" + order))
                .toList());
  }
}
