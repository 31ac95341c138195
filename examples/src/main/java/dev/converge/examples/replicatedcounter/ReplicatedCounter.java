package dev.converge.examples.replicatedcounter;

import dev.converge.examples.Await;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.sql.SQLException;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.apache.pekko.pattern.StatusReply;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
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
  private static final int EVENTS = 4;

  @Spec private CommandSpec spec = CommandSpec.create();

  @Option(
      names = "--stock",
      description =
          "Run on Pekko's own Replicated Event Sourcing and Persistence JDBC instead of Converge.")
  private boolean isStock;

  @Override
  public Integer call() throws StartupException, InterruptedException, IOException, SQLException {
    return (isStock ? tellOnPekko() : tellOnConverge()) ? 0 : 1;
  }

  private boolean tellOnConverge() throws StartupException, InterruptedException {
    say("Starting three nodes in this JVM.");
    try (Counters counters = new ConvergeCounters()) {
      boolean good = writeOnBothSides(counters);
      say("3. The partition heals, and the conflict is resolved automatically:");
      counters.heal();
      good &= expect(counters, List.of(7L, 7L, 7L));

      say(
          "4. The nodes converge because they apply the same events and conflict rule in the same order:");
      List<List<String>> histories = histories(counters);
      histories.get(0).forEach(line -> say("   " + line));
      boolean same = Set.copyOf(histories).size() == 1;
      say(
          same
              ? "   The history is identical on all three nodes."
              : "   FAILED: the histories differ: " + histories);
      return good && same;
    }
  }

  private boolean tellOnPekko() throws IOException, SQLException, InterruptedException {
    say("Starting three replicas of Pekko's Replicated Event Sourcing, each with a JDBC journal.");
    try (StockCounters counters = new StockCounters()) {
      counters.start();
      boolean good = writeOnBothSides(counters);
      say("3. The partition heals, and every replica receives every event:");
      counters.heal();
      List<List<String>> histories =
          Await.until(Counters.LIMIT, () -> histories(counters), ReplicatedCounter::areComplete);
      good &= areComplete(histories) && expect(counters, List.of(2L, 2L, 7L));

      say("4. Each replica has applied the events in the order of their arrival:");
      for (int i = 0; i < histories.size(); i++) {
        say("   node-" + (i + 1) + "  " + String.join(", ", histories.get(i)));
      }
      if (!good) {
        say("   FAILED: unexpected state; see above.");
        return false;
      }
      say("   The values stay different, because a reset does not commute with an addition.");
      say(
          "   Pekko requires events that commute, such as a reset that subtracts what it has seen.");
      return true;
    }
  }

  /** Runs the steps that are the same on both systems, and returns whether they went as planned. */
  private boolean writeOnBothSides(Counters counters) throws InterruptedException {
    say(
        "1. node-1 adds 10 and responds as soon as its local journal has the event: "
            + add(counters, 1, 10));
    boolean good = expect(counters, List.of(10L, 10L, 10L));

    say("2. A network partition isolates node-3 from node-1 and node-2.");
    counters.isolateThird();
    say("   node-1 adds 5; local value: " + add(counters, 1, 5));
    say("   node-3 resets the counter; local value: " + reset(counters, 3));
    say("   node-3 adds 2; local value: " + add(counters, 3, 2));
    return expect(counters, List.of(15L, 15L, 2L)) && good;
  }

  private static long add(Counters counters, int node, long by) {
    return join(counters.<StatusReply<Long>>ask(node, replyTo -> new Tally.Add(by, replyTo)))
        .getValue();
  }

  private static long reset(Counters counters, int node) {
    return join(counters.<Long>ask(node, replyTo -> new Tally.ResetTo(0, replyTo)));
  }

  /** Returns -1 while the node is still joining, and so accepts no commands. */
  private static long value(Counters counters, int node) {
    return join(counters.<Long>ask(node, Tally.GetValue::new).exceptionally(joining -> -1L));
  }

  private static <T> T join(CompletionStage<T> reply) {
    return reply.toCompletableFuture().join();
  }

  /** Waits until the nodes return these values, and prints each node's value. */
  private boolean expect(Counters counters, List<Long> values) throws InterruptedException {
    List<Long> seen =
        Await.until(
            Counters.LIMIT,
            () -> Stream.of(1, 2, 3).map(node -> value(counters, node)).toList(),
            values::equals);
    boolean good = seen.equals(values);
    say("   Values on the three nodes: " + seen + (good ? "" : "; expected " + values));
    return good;
  }

  private static List<List<String>> histories(Counters counters) {
    return Stream.of(1, 2, 3).map(counters::history).toList();
  }

  private static boolean areComplete(List<List<String>> histories) {
    return histories.stream().allMatch(history -> history.size() == EVENTS);
  }

  private void say(String line) {
    spec.commandLine().getOut().println(line);
    spec.commandLine().getOut().flush();
  }
}
