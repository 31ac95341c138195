package dev.converge.examples.shoppingcart;

import dev.converge.examples.Await;
import dev.converge.examples.ClusterOption;
import dev.converge.examples.ExampleCluster;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletionException;
import java.util.stream.Stream;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.ParameterException;
import picocli.CommandLine.Spec;

/**
 * Shows how an observed-remove set (OR-Set) resolves a concurrent add and remove. On its own nodes,
 * it uses a {@link CartActor}; a running cluster is in other processes, and is reached over HTTP.
 * With {@code --stock}, it uses a {@link StockCartActor} in a Pekko cluster.
 */
@Command(
    name = "shopping-cart-orset",
    description = "Add and remove the same item in an OR-Set cart during a network partition.",
    mixinStandardHelpOptions = true,
    showDefaultValues = true)
public final class ShoppingCartOrset implements ExampleMain {
  @Spec private CommandSpec spec = CommandSpec.create();
  @Mixin private ClusterOption cluster = new ClusterOption();

  @Option(
      names = "--timeout",
      paramLabel = "SECONDS",
      description = "Time to wait for the nodes to converge at each step.")
  private int timeout = 20;

  @Option(
      names = "--stock",
      description = "Run on Pekko's own Distributed Data, in this JVM, instead of Converge.")
  private boolean isStock;

  @Override
  public Integer call() throws StartupException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    String key = "example-cart-" + Long.toString(System.currentTimeMillis(), 36);
    if (isStock) {
      return tellOnPekko(key, out);
    }
    try (ExampleCluster running = cluster.findRunning(out).orElse(null)) {
      if (running == null) {
        return tellOnOwnNodes(key, out);
      }
      if (running.clients().size() < 3) {
        throw new StartupException("This example requires three nodes. Specify --url three times.");
      }
      return tell(running.clients().stream().limit(3).map(node -> new HttpSet(node, key)), out);
    } catch (CompletionException e) {
      throw new StartupException("The example failed: " + e.getCause(), e);
    }
  }

  int tellOnOwnNodes(String key, PrintWriter out) throws StartupException, InterruptedException {
    try (NodesInJvm own = NodesInJvm.start(3, List.of())) {
      return tell(own.nodes().stream().map(node -> ActorSet.on(node, key)), out);
    }
  }

  private int tellOnPekko(String key, PrintWriter out)
      throws StartupException, InterruptedException {
    if (spec.commandLine().getParseResult().hasMatchedOption("--url")) {
      throw new ParameterException(
          spec.commandLine(),
          "--stock starts its own Pekko cluster, so it cannot be used with --url.");
    }
    out.println("Starting a Pekko cluster of three members with Distributed Data in this JVM.");
    out.flush();
    try (StockCluster stock = new StockCluster()) {
      stock.start();
      return tell(stock.sets(key), out);
    }
  }

  private int tell(Stream<SharedSet> nodes, PrintWriter out) throws InterruptedException {
    return new Story(nodes.toList(), Duration.ofSeconds(timeout), out).tell() ? 0 : 1;
  }

  /** The steps of the scenario and the expected state after each. */
  private static final class Story {
    private final List<SharedSet> nodes;
    private final SharedSet first;
    private final SharedSet second;
    private final SharedSet third;
    private final Duration limit;
    private final PrintWriter out;
    private boolean asExplained = true;

    Story(List<SharedSet> nodes, Duration limit, PrintWriter out) {
      this.limit = limit;
      this.nodes = nodes;
      this.first = nodes.get(0);
      this.second = nodes.get(1);
      this.third = nodes.get(2);
      this.out = out;
    }

    boolean tell() throws InterruptedException {
      say(
          "1. %s adds milk and bread. Gossip replicates them to the other nodes."
              .formatted(first.name()));
      first.add("milk");
      first.add("bread");
      expect(nodes, List.of("bread", "milk"));

      say(
          "2. A network partition isolates %s from %s and %s."
              .formatted(third.name(), first.name(), second.name()));
      // Heal the partition on Ctrl-C, because the cluster may outlive this example.
      Thread healing = new Thread(this::healQuietly, "heal");
      Runtime.getRuntime().addShutdownHook(healing);
      third.cutFrom(List.of(first.name(), second.name()));
      try {
        say(
            "3. On one side, %s removes milk and adds eggs, and %s adds coffee."
                .formatted(first.name(), second.name()));
        first.remove("milk");
        first.add("eggs");
        second.add("coffee");
        expect(List.of(first, second), List.of("bread", "coffee", "eggs"));

        say("4. On the other side, %s adds milk again and removes bread.".formatted(third.name()));
        third.add("milk");
        third.remove("bread");
        expect(List.of(third), List.of("milk"));
      } finally {
        say("5. The partition heals.");
        third.heal();
        Runtime.getRuntime().removeShutdownHook(healing);
      }
      expect(nodes, List.of("coffee", "eggs", "milk"));
      explain();
      first.forget();
      return asExplained;
    }

    private void healQuietly() {
      try {
        third.heal();
      } catch (CompletionException e) {
        // The cluster has stopped, so there is no partition to heal.
      }
    }

    private void explain() {
      say("Why the nodes converge to this state:");
      say(
          "  milk    remains: a remove cancels only the adds that it has observed. %s had not observed"
              .formatted(first.name()));
      say("          the concurrent add by %s, so that add wins.".formatted(third.name()));
      say(
          "  bread   is removed: %s had observed its only add, and there was no concurrent add."
              .formatted(third.name()));
      say("  eggs and coffee remain: they were added on one side and never removed.");
      say(
          asExplained
              ? "All nodes converged as expected."
              : "FAILED: unexpected state; see above.");
    }

    private void expect(List<SharedSet> some, List<String> expected) throws InterruptedException {
      for (SharedSet node : some) {
        List<String> seen = Await.until(limit, node::elements, expected::equals);
        boolean right = seen.equals(expected);
        asExplained &= right;
        say(
            "     %s holds %s%s"
                .formatted(
                    node.name(),
                    seen,
                    right
                        ? ""
                        : "   <-- expected " + expected + " within " + limit.toSeconds() + " s"));
      }
    }

    private void say(String line) {
      out.println(line);
      out.flush();
    }
  }
}
