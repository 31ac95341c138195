package dev.converge.examples.ordernumbers;

import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Numbers orders with a cluster singleton on three nodes in this JVM, then stops one node. */
@Command(
    name = "order-numbers",
    description = "Use a Pekko cluster singleton and topics alongside entities.",
    mixinStandardHelpOptions = true)
public final class OrderNumbers implements ExampleMain {
  private static final Duration LIMIT = Duration.ofSeconds(60);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws StartupException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    say(out, "Starting three nodes in this JVM. Their actor systems form a Pekko cluster.");
    try (NodesInJvm nodes = NodesInJvm.start(3, List.of(Ledger.TYPE))) {
      List<Desk> desks = nodes.nodes().stream().map(Desk::at).toList();
      say(out, "1. Orders arrive on all nodes. A cluster singleton assigns their numbers.");
      boolean good =
          number(out, desks, 0, "tea", 1)
              && number(out, desks, 1, "jam", 2)
              && number(out, desks, 2, "rye", 3);
      say(out, "2. node-1 stops. If it hosted the singleton, another node takes over.");
      ConvergeNode first = nodes.nodes().get(0);
      first.stop();
      good &= number(out, desks.subList(1, 3), 0, "oil", 4);
      say(out, good ? "   The numbers have no duplicates or gaps." : "   FAILED: see above.");
      return good ? 0 : 1;
    }
  }

  /** Submits an order repeatedly until all of the given nodes have received its number. */
  private static boolean number(
      PrintWriter out, List<Desk> desks, int at, String order, int expected)
      throws InterruptedException {
    String news = order + " is number " + expected;
    boolean isHeard =
        Await.until(
            LIMIT,
            () -> {
              desks.get(at).handIn(order);
              return desks.stream().allMatch(desk -> desk.heard().contains(news));
            },
            heard -> heard);
    say(
        out,
        "   "
            + (isHeard
                ? "All nodes received: " + news
                : order + " did not get the expected number"));
    return isHeard;
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}
