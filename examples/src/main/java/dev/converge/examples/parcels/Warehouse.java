package dev.converge.examples.parcels;

import dev.converge.client.ConvergeClient;
import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import org.apache.pekko.actor.typed.ActorRef;
import org.apache.pekko.actor.typed.Props;
import org.apache.pekko.actor.typed.javadsl.AskPattern;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs two nodes in this JVM and restarts the node that hosts the packer. */
@Command(
    name = "parcels",
    description = "Consume cart events with a persistent actor that uses a node's journal.",
    mixinStandardHelpOptions = true)
public final class Warehouse implements ExampleMain {
  private static final Duration LIMIT = Duration.ofSeconds(30);

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws StartupException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    say(out, "Starting two nodes in this JVM.");
    try (NodesInJvm nodes = NodesInJvm.start(2, List.of())) {
      return tell(nodes, out) ? 0 : 1;
    }
  }

  private static boolean tell(NodesInJvm nodes, PrintWriter out)
      throws StartupException, InterruptedException {
    ConvergeClient one = nodes.clients().get(0);
    ConvergeClient two = nodes.clients().get(1);
    ConvergeNode node = nodes.nodes().get(0);
    say(
        out,
        "1. An actor on node-1 packs a parcel for each cart. Ada checks out on node-1, Bob on node-2.");
    ActorRef<Packer.Command> packer = start(node, "packer");
    checkOut(one, "ada");
    await(node, packer, 1);
    checkOut(two, "bob");
    List<String> before = await(node, packer, 2);
    say(out, "   Parcels for " + before);

    say(out, "2. node-1 and its actor stop. Eve checks out on node-2.");
    nodes.stop(0);
    checkOut(two, "eve");

    say(out, "3. node-1 restarts. The actor resumes from its stored cursor:");
    node = nodes.startAgain(0);
    List<String> after = await(node, start(node, "packer"), 3);
    say(out, "   Parcels for " + after);
    return before.equals(List.of("ada", "bob")) && after.equals(List.of("ada", "bob", "eve"));
  }

  /** Starts the actor, which persists its events in the node's journal. */
  static ActorRef<Packer.Command> start(ConvergeNode node, String name) {
    return node.system()
        .systemActorOf(Packer.following(node.entities().feed()), name, Props.empty());
  }

  /** Waits until {@code count} parcels are packed, and returns their cart ids. */
  static List<String> await(ConvergeNode node, ActorRef<Packer.Command> packer, int count)
      throws InterruptedException {
    return Await.until(
        LIMIT,
        () ->
            AskPattern.ask(packer, Packer.Read::new, LIMIT, node.system().scheduler())
                .toCompletableFuture()
                .join()
                .carts(),
        carts -> carts.size() >= count);
  }

  static void checkOut(ConvergeClient node, String cart) {
    node.cart(cart).add("tea", 1).toCompletableFuture().join();
    node.cart(cart).checkout().toCompletableFuture().join();
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}
