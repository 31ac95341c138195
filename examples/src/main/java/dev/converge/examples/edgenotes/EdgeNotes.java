package dev.converge.examples.edgenotes;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.EdgeClient;
import dev.converge.edge.client.EdgeConfig;
import dev.converge.examples.Await;
import dev.converge.examples.ExampleCluster;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.lifecycle.StartupException;
import java.io.File;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.UncheckedIOException;
import java.net.URI;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Edits one note on two phones while one phone goes offline and its gateway node is killed. */
@Command(
    name = "edge-notes",
    description = "Edit one note on two phones while one of them is offline.",
    mixinStandardHelpOptions = true)
public final class EdgeNotes implements ExampleMain {
  private static final Duration LIMIT = Duration.ofSeconds(60);
  private static final String TYPE = "profile";
  private static final String ID = "party";

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws StartupException, InterruptedException {
    PrintWriter out = spec.commandLine().getOut();
    say(out, "Starting three nodes.");
    try (ExampleCluster cluster = ExampleCluster.startOwn();
        EdgeClient anna = phone("anna", cluster.urls(), 1);
        EdgeClient ben = phone("ben", cluster.urls(), 2)) {
      return new Story(cluster, anna, ben, out).tell() ? 0 : 1;
    }
  }

  /** Opens a client that connects to node {@code first} and fails over to the others in order. */
  private static EdgeClient phone(String owner, List<URI> nodes, int first) {
    String[] gateways = new String[nodes.size()];
    for (int i = 0; i < gateways.length; i++) {
      gateways[i] = nodes.get((first - 1 + i) % gateways.length).toString();
    }
    return EdgeClient.open(
        EdgeConfig.in(folder(owner)).device(owner).documents(TYPE).gateway(gateways));
  }

  private static File folder(String owner) {
    try {
      File folder = Files.createTempDirectory("converge-phone-" + owner).toFile();
      folder.deleteOnExit();
      return folder;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }

  /** The steps of the scenario and the expected state after each. */
  private record Story(ExampleCluster cluster, EdgeClient anna, EdgeClient ben, PrintWriter out) {
    boolean tell() throws InterruptedException {
      say(
          out,
          "1. Anna writes a note. It syncs to Ben's phone, which is connected to another node.");
      write(anna, "title", "Party");
      boolean good = expect("title=Party", this::phones);

      say(out, "2. Anna goes offline. Both continue to edit the note.");
      anna.pause();
      write(anna, "drinks", "lemonade");
      write(ben, "cake", "plum");
      int unsent = anna.queue().statistics().pending();
      say(out, "   Anna sees " + shown(anna) + "; pending writes: " + unsent);
      good &= expect("cake=plum title=Party", () -> List.of(shown(ben)));

      say(out, "3. Anna's gateway node is killed, and her phone comes back online.");
      cluster.kill(1);
      anna.resume();
      good &= expect("cake=plum drinks=lemonade title=Party", this::phones);

      say(out, "4. The killed node restarts. All three nodes converge on the same note.");
      good &= expect("cake=plum drinks=lemonade title=Party", this::nodes);
      say(
          out,
          good
              ? "   All edits were merged automatically."
              : "   FAILED: unexpected state; see above.");
      return good;
    }

    private static void write(EdgeClient phone, String field, String text) {
      phone.document(TYPE, ID).patch(Map.of(field, text));
    }

    private static String shown(EdgeClient phone) {
      return shown(phone.document(TYPE, ID).view().value());
    }

    private static String shown(JsonNode document) {
      TreeSet<String> fields = new TreeSet<>();
      document
          .path("fields")
          .properties()
          .forEach(field -> fields.add(field.getKey() + "=" + field.getValue().asText()));
      return String.join(" ", fields);
    }

    private List<String> phones() {
      return List.of(shown(anna), shown(ben));
    }

    private List<String> nodes() {
      return cluster.clients().stream()
          .map(node ->
              node.entities(TYPE)
                  .get(ID)
                  .thenApply(entity -> shown(entity.state()))
                  .exceptionally(error -> "no response")
                  .toCompletableFuture()
                  .join())
          .toList();
    }

    /** Waits until every replica shows the expected note, and prints the result. */
    private boolean expect(String note, Supplier<List<String>> look) throws InterruptedException {
      List<String> seen = Await.until(LIMIT, look, all -> Set.copyOf(all).equals(Set.of(note)));
      boolean isGood = Set.copyOf(seen).equals(Set.of(note));
      say(out, isGood ? "   Note: " + note : "   Expected " + note + ", but found " + seen);
      return isGood;
    }
  }
}
