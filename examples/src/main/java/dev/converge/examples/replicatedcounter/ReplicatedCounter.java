package dev.converge.examples.replicatedcounter;

import dev.converge.engine.fold.Folded;
import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import dev.converge.pekko.javadsl.ReplicatedEntityRef;
import java.io.PrintWriter;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/**
 * Runs three nodes in this JVM and partitions them. One side resets a counter while the other
 * increments it.
 */
@Command(
    name = "replicated-counter",
    description = "Increment and reset a custom counter entity during a network partition.",
    mixinStandardHelpOptions = true)
public final class ReplicatedCounter implements ExampleMain {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String ID = "visitors";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws StartupException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    say(out, "Starting three nodes in this JVM.");
    try (NodesInJvm nodes = NodesInJvm.start(3, List.of(Tally.TYPE))) {
      return tell(nodes.nodes(), out) ? 0 : 1;
    }
  }

  private static boolean tell(List<ConvergeNode> nodes, PrintWriter out)
      throws InterruptedException {
    ConvergeNode first = nodes.get(0);
    ConvergeNode third = nodes.get(2);
    say(
        out,
        "1. node-1 adds 10 and responds as soon as its local journal has the event: "
            + add(first, 10));
    boolean good = expect(nodes, 10, out);

    say(out, "2. A network partition isolates node-3 from node-1 and node-2.");
    third.faults().cut(Set.of("node-1", "node-2"));
    say(out, "   node-1 adds 5; local value: " + add(first, 5));
    say(out, "   node-3 resets the counter; local value: " + reset(third));
    say(out, "   node-3 adds 2; local value: " + add(third, 2));

    say(out, "3. The partition heals, and the conflict is resolved automatically:");
    third.faults().heal();
    good &= expect(nodes, 7, out);

    say(
        out,
        "4. The nodes converge because they apply the same events and conflict rule in the same order:");
    List<String> stories = nodes.stream().map(ReplicatedCounter::story).toList();
    say(out, stories.get(0));
    boolean same = Set.copyOf(stories).size() == 1;
    say(
        out,
        same
            ? "   The history is identical on all three nodes."
            : "   FAILED: the histories differ: " + stories);
    return good && same;
  }

  private static ReplicatedEntityRef<Tally.Command> tally(ConvergeNode node) {
    return node.entityRefFor(Tally.TYPE, ID);
  }

  private static long add(ConvergeNode node, long by) {
    return join(tally(node).askWithStatus(replyTo -> new Tally.Add(by, replyTo), LIMIT));
  }

  private static long reset(ConvergeNode node) {
    return join(tally(node).ask(replyTo -> new Tally.ResetTo(0, replyTo), LIMIT));
  }

  /** Returns -1 while the node is still joining, and so accepts no commands. */
  private static long value(ConvergeNode node) {
    return join(tally(node).ask(Tally.GetValue::new, LIMIT).exceptionally(joining -> -1L));
  }

  private static long join(CompletionStage<Long> reply) {
    return reply.toCompletableFuture().join();
  }

  /** Waits until every node returns {@code value}, and prints each node's value. */
  private static boolean expect(List<ConvergeNode> nodes, long value, PrintWriter out)
      throws InterruptedException {
    List<Long> seen =
        Await.until(
            LIMIT,
            () -> nodes.stream().map(ReplicatedCounter::value).toList(),
            values -> values.stream().allMatch(v -> v == value));
    boolean all = seen.stream().allMatch(v -> v == value);
    say(out, "   Values on the three nodes: " + seen + (all ? "" : "; expected " + value));
    return all;
  }

  private static String story(ConvergeNode node) {
    return node
        .entities()
        .get(Tally.TYPE, ID)
        .history(0, 100)
        .toCompletableFuture()
        .join()
        .events()
        .stream()
        .map(folded -> "   " + line(node, folded))
        .collect(Collectors.joining("\n"));
  }

  private static String line(ConvergeNode node, Folded<Tally.Event> folded) {
    return node.entities().names().display(folded.dot().replica())
        + ":"
        + folded.dot().sequence()
        + "  "
        + folded.event().payload()
        + folded.decision().explanation().map(why -> "  " + why).orElse("");
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}
