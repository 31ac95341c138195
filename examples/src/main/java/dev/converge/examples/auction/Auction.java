package dev.converge.examples.auction;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.EntityType;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/** Starts the auction service on three nodes in this JVM, and runs the {@link Scenario}. */
@Command(
    name = "auction",
    description = "Run auctions with timers, indexes and a projection through a network partition.",
    mixinStandardHelpOptions = true)
public final class Auction implements ExampleMain {
  private static final String INDEXES =
      "converge.indexes.lot { by-leader = [leader], by-closed = [closed] }";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--partitions",
      paramLabel = "N",
      description = "Number of partitions: 1, 2, 4, 8, 16, 32 or 64. Default: ${DEFAULT-VALUE}.")
  private int partitions = 1;

  @Override
  public Integer call() throws StartupException, InterruptedException, IOException, SQLException {
    if (!Set.of(1, 2, 4, 8, 16, 32, 64).contains(partitions)) {
      throw new ParameterException(
          spec.commandLine(), "--partitions must be 1, 2, 4, 8, 16, 32 or 64, not " + partitions);
    }
    PrintWriter out = spec.commandLine().getOut();
    out.println("Starting three nodes in this JVM.");
    out.flush();

    Config settings =
        ConfigFactory.parseString(INDEXES + "\nconverge.partitions.count = " + partitions);
    Mailbox receipts = new Mailbox();
    Mailbox results = new Mailbox();
    EntityType<Lot.Action, Lot.Action, Lot.State> lots = Lot.type(receipts, results);
    AtomicLong skippedMillis = new AtomicLong();
    Path files = Files.createTempDirectory("converge-auction-");
    try (SalesTable sales = new SalesTable();
        NodesInJvm nodes =
            NodesInJvm.startWith(
                3,
                node ->
                    node.serve(lots)
                        .host(Account.TYPE)
                        .settings(settings)
                        .clock(() -> System.currentTimeMillis() + skippedMillis.get()))) {
      nodes.nodes().forEach(node -> sales.project(node, lots));
      Scenario scenario = new Scenario(nodes, out, files);
      scenario.importLots();
      scenario.bidOnBothSides(receipts);
      scenario.passDeadline(skippedMillis, results);
      scenario.heal(receipts, results, sales);
      scenario.exportLots();
      return scenario.conclude(results) ? 0 : 1;
    } finally {
      NodesInJvm.delete(files);
    }
  }
}
