package dev.converge.examples.readmodel;

import static org.assertj.core.api.Assertions.assertThat;

import dev.converge.client.CartClient;
import dev.converge.client.ConvergeClient;
import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.examples.Run;
import dev.converge.examples.onlineretail.Basket;
import dev.converge.node.ConvergeNode;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Consumes the feed of two nodes in this JVM. */
@Tag("integration")
class ReadModelTest {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final long SEED = 20261121;

  private static NodesInJvm cluster;
  private static ConvergeClient client;

  /** Simulates a crash of the consumer process. */
  private static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  @BeforeAll
  static void start() throws Exception {
    cluster = NodesInJvm.start(2, List.of());
    client = ConvergeClient.builder().nodes(cluster.urls()).build();
    for (ConvergeNode node : cluster.nodes()) {
      boolean isReady = Await.until(LIMIT, node::isReady, ready -> ready);
      assertThat(isReady).isTrue();
    }
  }

  @AfterAll
  static void stop() {
    client.close();
    cluster.close();
  }

  @Test
  void aFollowerThatIsKilledAtAnyStatementNeitherMissesNorDoublesAnEvent(@TempDir Path folder)
      throws Exception {
    String from = Projection.end(cluster.clients().get(0));
    List<String> carts = write(12, "killed-");
    writeOnBothSidesOfACut("killed-cut");
    carts.add("killed-cut");
    Path file = folder.resolve("carts");
    Random random = new Random(SEED);

    int kills = 0;
    List<String> different = carts;
    long end = System.nanoTime() + LIMIT.toNanos();
    while (!different.isEmpty() && System.nanoTime() < end) {
      int[] left = {1 + random.nextInt(50)};
      CartTables.Watch killer =
          statement -> {
            if (--left[0] == 0) {
              throw new Killed();
            }
          };
      CartTables tables;
      try {
        tables = CartTables.open(file, from, killer);
      } catch (Killed e) {
        kills++;
        continue;
      }
      try {
        Projection projection = new Projection(client, tables, 1 + random.nextInt(10));
        while (projection.step()) {
          // Continue to the end of the feed.
        }
        left[0] = 0; // no crashes during verification
        different = differences(tables, carts);
      } catch (Killed e) {
        kills++;
      } finally {
        tables.abandon();
      }
    }

    assertThat(different).as("seed %d, %d kills", SEED, kills).isEmpty();
    assertThat(kills).isGreaterThan(9);
  }

  private static List<String> differences(CartTables tables, List<String> carts)
      throws SQLException {
    List<String> all = new ArrayList<>();
    for (ConvergeClient node : cluster.clients()) {
      all.addAll(Comparison.differences(tables, node, carts));
    }
    return all;
  }

  private static List<String> write(int baskets, String prefix) {
    Sales sales = new Sales(cluster.clients(), prefix);
    List<Basket> some = Basket.read(baskets);
    CompletableFuture.allOf(
            some.stream()
                .map(basket -> sales.write(basket, () -> {}))
                .toArray(CompletableFuture<?>[]::new))
        .join();
    return new ArrayList<>(some.stream().map(sales::cart).toList());
  }

  /** Writes concurrent quantity updates, a removal concurrent with an addition, and a checkout. */
  private static void writeOnBothSidesOfACut(String cart) throws InterruptedException {
    ConvergeClient first = cluster.clients().get(0);
    CartClient one = first.cart(cart);
    CartClient two = cluster.clients().get(1).cart(cart);
    join(one.add("tea", 2));
    join(one.add("milk", 1));
    Await.until(LIMIT, () -> join(two.get()), got -> got.items().size() == 2);
    cluster.nodes().get(1).faults().cut(Set.of("node-1"));
    join(one.add("tea", 5));
    join(one.setQuantity("milk", 3));
    join(one.checkout());
    join(two.remove("tea"));
    join(two.setQuantity("milk", 4));
    cluster.nodes().get(1).faults().heal();
    Await.until(
        LIMIT,
        () -> join(first.entities("cart").get(cart)).version(),
        Map.of("node-1", 5L, "node-2", 2L)::equals);
    assertThat(join(first.conflicts()).toString()).contains(cart);
  }

  private static <T> T join(CompletionStage<T> call) {
    return call.toCompletableFuture().join();
  }

  @Test
  void theExampleKillsAProcessAndFindsNoDifference() {
    List<String> options = new ArrayList<>(List.of("--baskets", "10", "--kills", "1"));
    cluster.urls().forEach(url -> options.addAll(List.of("--url", url.toString())));
    Run run = Run.of(new ReadModel(), options.toArray(new String[0]));

    assertThat(run.lines())
        .anyMatch(line -> line.startsWith("Killed the consumer after "))
        .last()
        .asString()
        .matches("0 differences between the tables and 10 carts, \\d+ events, each applied once");
    assertThat(run.exit()).isZero();
  }

  @Test
  void theTablesRefuseASecondFollower(@TempDir Path folder) throws Exception {
    String from = Projection.end(cluster.clients().get(0));
    write(1, "second-");
    try (CartTables tables = CartTables.open(folder.resolve("carts"), from)) {
      Projection projection = new Projection(client, tables, 1_000);
      Await.until(LIMIT, () -> moved(projection, tables), cursor -> !cursor.equals(from));

      assertThat(
              org.assertj.core.api.Assertions.catchThrowable(
                  () -> tables.take(from, join(client.feedPage("", from, 1_000)))))
          .hasMessageContaining("another consumer is writing");
    }
  }

  private static String moved(Projection projection, CartTables tables) {
    try {
      projection.step();
      return tables.cursor();
    } catch (SQLException e) {
      throw new IllegalStateException(e);
    }
  }
}
