package dev.converge.examples.plugin;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.client.Command;
import dev.converge.client.ConvergeClient;
import dev.converge.client.ProblemException;
import dev.converge.examples.Await;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionException;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Builds a plug-in, loads it on two nodes, and books one seat on both sides of a partition. */
@CommandLine.Command(
    name = "plug-in",
    description = "Deploy a custom seat-booking entity type as a plugin jar.",
    mixinStandardHelpOptions = true)
public final class PlugIn implements ExampleMain {
  private static final Duration LIMIT = Duration.ofSeconds(30);
  private static final String HALL = "opera";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws StartupException, IOException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    Path folder = Files.createTempDirectory("converge-example-");
    try {
      Path plugins = Files.createDirectories(folder.resolve("plugins"));
      PluginJar.build(plugins.resolve("seats.jar"), folder.resolve("build"));
      say(
          out,
          "Built examples/plugin as plugins/seats.jar, which provides the entity type 'hall'.");
      say(out, "Starting two nodes that load the plugin.");
      try (NodesInJvm nodes = NodesInJvm.start(2, List.of(), plugins)) {
        return tell(nodes, out) ? 0 : 1;
      }
    } finally {
      NodesInJvm.delete(folder);
    }
  }

  private static boolean tell(NodesInJvm nodes, PrintWriter out) throws InterruptedException {
    ConvergeClient one = nodes.clients().get(0);
    ConvergeClient two = nodes.clients().get(1);
    say(out, "1. node-1: ada books A1. " + book(one, "A1", "ada"));
    Await.until(LIMIT, () -> holder(two, "A1"), "ada"::equals);
    say(out, "   node-2: bob also tries to book A1. " + book(two, "A1", "bob"));

    say(out, "2. A network partition separates the nodes, and both accept a booking for B7.");
    nodes.nodes().get(1).faults().cut(Set.of("node-1"));
    say(out, "   node-1: ada books B7. " + book(one, "B7", "ada"));
    say(out, "   node-2: bob books B7. " + book(two, "B7", "bob"));

    say(out, "3. The partition heals. Under the plugin's conflict rule, the first booking wins:");
    nodes.nodes().get(1).faults().heal();
    List<String> stories =
        Await.until(
            LIMIT,
            () -> List.of(story(one), story(two)),
            both -> both.get(0).contains("discarded") && both.get(0).equals(both.get(1)));
    say(out, stories.get(0) + "   Seats on node-1: " + seats(one) + ", on node-2: " + seats(two));
    return holder(one, "B7").equals("ada") && seats(one).equals(seats(two));
  }

  private static String book(ConvergeClient node, String seat, String person) {
    Command booking = Command.of("book").with("seat", seat).with("person", person);
    try {
      node.entities("hall").run(HALL, booking).toCompletableFuture().join();
      return "200: booked for " + person + ".";
    } catch (CompletionException e) {
      if (e.getCause() instanceof ProblemException no) {
        return no.status() + ": seat " + seat + " is taken.";
      }
      throw e;
    }
  }

  private static JsonNode seats(ConvergeClient node) {
    return node.entities("hall").get(HALL).toCompletableFuture().join().state().path("seats");
  }

  private static String holder(ConvergeClient node, String seat) {
    return seats(node).path(seat).asText();
  }

  private static String story(ConvergeClient node) {
    StringBuilder story = new StringBuilder();
    JsonNode history = node.entities("hall").history(HALL, 0, 100).toCompletableFuture().join();
    for (JsonNode event : history.path("events")) {
      story
          .append("   ")
          .append(event.at("/dot/replica").asText())
          .append(": ")
          .append(event.at("/event/person").asText())
          .append(" books ")
          .append(event.at("/event/seat").asText())
          .append(", ")
          .append(event.path("decision").asText())
          .append(event.hasNonNull("reason") ? ": " + event.path("reason").asText() : "")
          .append('\n');
    }
    return story.toString();
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}
