package dev.converge.examples.takeover;

import com.fasterxml.jackson.databind.JsonNode;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigUtil;
import dev.converge.client.ConvergeClient;
import dev.converge.examples.JsonEvents;
import dev.converge.examples.NodesInJvm;
import dev.converge.node.ConvergeNode;
import dev.converge.node.RestartingNode;
import dev.converge.node.cli.ExampleMain;
import dev.converge.node.cli.Main;
import dev.converge.node.cli.local.FreePorts;
import dev.converge.node.config.ConfigLoader;
import dev.converge.node.config.InvalidConfigException;
import dev.converge.node.config.NodeConfig;
import dev.converge.node.lifecycle.StartupException;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import picocli.CommandLine.Command;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Spec;

/** Runs a legacy application, imports its journal with {@code migrate}, and starts a node. */
@Command(
    name = "take-over",
    description = "Migrate a pekko-persistence-jdbc application and its history to Converge.",
    mixinStandardHelpOptions = true)
public final class TakeOver implements ExampleMain {
  private static final SortedMap<String, List<OldCart.Event>> SALES =
      new TreeMap<>(
          Map.of(
              "ada",
              List.of(
                  new OldCart.Added("tea", 2),
                  new OldCart.Added("milk", 1),
                  new OldCart.Removed("milk")),
              "bob",
              List.of(new OldCart.Added("salt", 5), new OldCart.CheckedOut(Map.of("salt", 5)))));

  @Spec private CommandSpec spec = CommandSpec.create();

  @Override
  public Integer call() throws StartupException, InvalidConfigException, IOException, SQLException {
    PrintWriter out = spec.commandLine().getOut();
    Path folder = Files.createTempDirectory("converge-example-");
    try {
      String url = "jdbc:h2:file:" + folder.resolve("shop");
      say(out, "1. A pekko-persistence-jdbc application runs one persistent actor per cart:");
      sell(url, out);
      say(out, "   The application is shut down permanently.");

      Path config = configure(folder);
      String[] migrate = {
        "migrate",
        "--from",
        url,
        "--user",
        OldShop.USER,
        "--type",
        "cart",
        "--ids",
        "Cart|",
        "--config",
        config.toString()
      };
      say(out, "2. ./converge " + String.join(" ", migrate).replace("Cart|", "'Cart|'"));
      if (Main.run(Main.class, RestartingNode::start, migrate) != 0) {
        return 1;
      }
      return goOn(ConfigLoader.load(config).node(), out) ? 0 : 1;
    } finally {
      NodesInJvm.delete(folder);
    }
  }

  private static void sell(String url, PrintWriter out) throws SQLException, IOException {
    try (OldShop shop = new OldShop(url)) {
      SALES.forEach((cart, events) ->
          events.forEach(
              event -> say(out, "   " + cart + ": " + event + " " + shop.take(cart, event))));
    }
  }

  private static Path configure(Path folder) throws IOException {
    int port = FreePorts.row(2, new Random());
    return Files.writeString(
        folder.resolve("node-1.conf"),
        """
        converge {
          node { name = node-1, data-dir = %s }
          http.port = %s
          remote.port = %s
          security.without-token = operate
        }
        """
            .formatted(ConfigUtil.quoteString(folder.resolve("data").toString()), port, port + 1));
  }

  private static boolean goOn(NodeConfig config, PrintWriter out) throws StartupException {
    ConvergeNode node = ConvergeNode.start(config, ConfigFactory.empty());
    try (ConvergeClient client = ConvergeClient.of(URI.create("http://" + config.http()))) {
      say(
          out,
          "3. A node starts on the migrated data. It has the same carts, each with its history:");
      SortedMap<String, List<OldCart.Event>> found = new TreeMap<>();
      SALES.keySet().forEach(cart -> found.put(cart, history(client, cart)));
      found.forEach((cart, events) -> say(out, "   " + cart + ": " + events));

      say(out, "4. Ada adds another item, now through the node's HTTP API:");
      client.cart("ada").add("bread", 1).toCompletableFuture().join();
      JsonNode items =
          client.entities("cart").get("ada").toCompletableFuture().join().state().path("items");
      say(out, "   " + items);
      return found.equals(SALES) && items.path("bread").asInt() == 1 && items.size() == 2;
    } finally {
      node.stop();
    }
  }

  private static List<OldCart.Event> history(ConvergeClient node, String cart) {
    JsonEvents<OldCart.Event> json = new JsonEvents<>(OldCart.Event.class);
    List<OldCart.Event> events = new ArrayList<>();
    JsonNode history = node.entities("cart").history(cart, 0, 100).toCompletableFuture().join();
    for (JsonNode event : history.path("events")) {
      events.add(json.read(event.path("event").toString()));
    }
    return events;
  }

  private static void say(PrintWriter out, String line) {
    out.println(line);
    out.flush();
  }
}
