package dev.converge.examples.readmodel;

import dev.converge.client.ConvergeClient;
import dev.converge.examples.Await;
import dev.converge.examples.ClusterOption;
import dev.converge.examples.ExampleCluster;
import dev.converge.examples.NodesInJvm;
import dev.converge.examples.onlineretail.Basket;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.atomic.AtomicInteger;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Projects the feed into H2, repeatedly kills the consumer process, and verifies the tables. */
@Command(
    name = "read-model",
    description = "Project the feed into SQL tables, exactly once across consumer crashes.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class ReadModel implements ExampleMain {
  private static final int MOST_KILLS = 20;
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClusterOption cluster = new ClusterOption();

  @Option(
      names = "--baskets",
      paramLabel = "N",
      description = "Number of baskets to write, 1 to " + Basket.ALL + ".")
  private int baskets = 30;

  @Option(
      names = "--kills",
      paramLabel = "N",
      description = "Number of times to kill the consumer.")
  private int kills = 2;

  @Override
  public Integer call() throws StartupException, InterruptedException, IOException, SQLException {
    check("--baskets", baskets, 1, Basket.ALL);
    check("--kills", kills, 0, MOST_KILLS);
    PrintWriter out = spec.commandLine().getOut();
    Path folder = Files.createTempDirectory("converge-example-");
    try (ExampleCluster open = cluster.open(out)) {
      return run(open, folder.resolve("carts"), out) ? 0 : 1;
    } catch (CompletionException e) {
      throw new StartupException("The example failed: " + e.getCause(), e);
    } finally {
      NodesInJvm.delete(folder);
    }
  }

  private boolean run(ExampleCluster open, Path database, PrintWriter out)
      throws SQLException, InterruptedException {
    List<ConvergeClient> nodes = open.clients();
    String from = Projection.end(nodes.get(0));
    List<Basket> all = Basket.read(baskets);
    Sales sales =
        new Sales(nodes, "read-model-" + Long.toString(System.currentTimeMillis(), 36) + "-");
    AtomicInteger commands = new AtomicInteger();
    Process follower = Follower.start(database, from, open.urls());
    try {
      say(out, "A consumer (pid " + follower.pid() + ") projects GET /v1/feed into H2.");
      int parts = kills + 1;
      for (int part = 0; part < parts; part++) {
        List<CompletableFuture<?>> writes =
            all.subList(part * all.size() / parts, (part + 1) * all.size() / parts).stream()
                .<CompletableFuture<?>>map(one -> sales.write(one, commands::incrementAndGet))
                .toList();
        if (part < kills) {
          CompletableFuture.anyOf(writes.toArray(CompletableFuture<?>[]::new)).join();
          follower.destroyForcibly().waitFor();
          say(
              out,
              "Killed the consumer after " + commands + " commands to " + nodes.size() + " nodes.");
          follower = Follower.start(database, from, open.urls());
          say(out, "A new consumer (pid " + follower.pid() + ") resumes from the stored cursor.");
        }
        CompletableFuture.allOf(writes.toArray(CompletableFuture<?>[]::new)).join();
      }
    } finally {
      follower.destroyForcibly().waitFor();
    }
    say(out, "Sent " + commands + " commands. Consuming the remaining events and verifying.");
    return compare(open, database, from, all.stream().map(sales::cart).toList(), out);
  }

  private static boolean compare(
      ExampleCluster open, Path database, String from, List<String> carts, PrintWriter out)
      throws SQLException, InterruptedException {
    List<ConvergeClient> nodes = open.clients();
    try (ConvergeClient client = ConvergeClient.builder().nodes(open.urls()).build();
        CartTables tables = CartTables.open(database, from)) {
      Projection projection = new Projection(client, tables, Projection.PAGE);
      List<String> different =
          Await.until(LIMIT, () -> differences(projection, tables, nodes, carts), List::isEmpty);
      different.forEach(line -> say(out, "  " + line));
      say(out, "Items in the most carts (SQL query):");
      for (List<Object> row :
          tables.run(
              "SELECT item, carts, quantity FROM item_total"
                  + " ORDER BY carts DESC, item FETCH FIRST 3 ROWS ONLY")) {
        say(out, String.format("  %-8s in %s carts, total quantity %s", row.toArray()));
      }
      say(
          out,
          String.format(
              "%d differences between the tables and %d carts, %s events, each applied once",
              different.size(),
              carts.size(),
              tables.run("SELECT SUM(events) FROM cart").get(0).get(0)));
      return different.isEmpty();
    }
  }

  /** Consumes the feed to its end, and returns the carts that differ on any node. */
  private static List<String> differences(
      Projection projection, CartTables tables, List<ConvergeClient> nodes, List<String> carts) {
    try {
      while (projection.step()) {
        // Continue to the end of the feed.
      }
      List<String> all = new ArrayList<>();
      for (ConvergeClient node : nodes) {
        all.addAll(Comparison.differences(tables, node, carts));
        if (!all.isEmpty()) {
          break;
        }
      }
      return all;
    } catch (SQLException e) {
      throw new IllegalStateException("cannot read or write the tables: " + e, e);
    }
  }

  private void check(String option, int value, int least, int most) {
    if (value < least || value > most) {
      throw new ParameterException(
          spec.commandLine(),
          option + " must be from " + least + " to " + most + ", but was " + value);
    }
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}
