package dev.converge.node.cli;

import com.fasterxml.jackson.databind.JsonNode;
import dev.converge.edge.client.shell.RedactedAddress;
import dev.converge.node.cli.common.Addresses;
import dev.converge.node.cli.common.CommandFailedException;
import dev.converge.node.cli.common.NodeClient;
import dev.converge.node.cli.common.NodeClient.Response;
import dev.converge.node.cli.common.TerminalText;
import dev.converge.node.json.Json;
import java.io.IOException;
import java.io.PrintWriter;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Parameters;
import picocli.CommandLine.Spec;

/** Injects and heals network partitions. */
@Command(
    name = "fault",
    description = {
      "Simulate a network partition, or heal it.",
      "The nodes need converge.faults.enabled = on, which converge local sets."
    },
    subcommands = {FaultCommand.Isolate.class, FaultCommand.Heal.class},
    mixinStandardHelpOptions = true)
final class FaultCommand {
  private static final Duration TIMEOUT = Duration.ofSeconds(30);

  @Command(
      name = "isolate",
      description = {
        "Block all replication between one node and its peers.",
        "Clients can still reach every node. The network partition lasts until converge fault heal,"
            + " or until the isolated node restarts."
      },
      mixinStandardHelpOptions = true)
  static final class Isolate implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private Addresses addresses = new Addresses();

    @Parameters(paramLabel = "NODE", description = "Name of a node or a region, such as node-3.")
    private String name = "";

    @Override
    public Integer call() throws CommandFailedException {
      NodeClient client = addresses.client(TIMEOUT);
      List<String> found = new ArrayList<>();
      for (URI node : addresses.all()) {
        JsonNode view;
        try {
          view = checked(client.get(node, "/v1/cluster")).body();
        } catch (IOException e) {
          found.add(failure(node, e));
          continue;
        }
        if (view.path("self").asText().equals(name)) {
          isolate(client, node, view);
          return 0;
        }
        found.add(view.path("self").asText());
      }
      throw new CommandFailedException(
          TerminalText.escape("Cannot find " + name + " among: " + String.join(", ", found))
              + ". Check the name, or pass that node's address with --url.");
    }

    private void isolate(NodeClient client, URI node, JsonNode view) throws CommandFailedException {
      Set<String> peers = new TreeSet<>();
      view.path("members").forEach(member -> peers.add(member.path("replica").asText()));
      view.path("absent").forEach(absent -> peers.add(absent.asText()));
      peers.remove(name);
      if (peers.isEmpty()) {
        throw new CommandFailedException(
            name + " has no peers to be isolated from. Start a cluster of several nodes.");
      }
      try {
        JsonNode body = Json.object().set("from", Json.tree(peers));
        requireFaults(client.post(node, "/v1/faults/partition", body));
      } catch (IOException e) {
        throw new CommandFailedException("Cannot isolate " + name + ": " + failure(node, e));
      }
      print(
          spec.commandLine().getOut(),
          (name + " is isolated from " + String.join(", ", peers))
              + ". To reconnect it: converge fault heal");
    }
  }

  @Command(
      name = "heal",
      description = {
        "Remove the simulated network partitions.",
        "Each node removes those that were created on it, so pass the URLs of all isolated nodes."
      },
      mixinStandardHelpOptions = true)
  static final class Heal implements Callable<Integer> {
    @Spec private CommandSpec spec = CommandSpec.create();

    @Mixin private Addresses addresses = new Addresses();

    @Override
    public Integer call() throws CommandFailedException {
      NodeClient client = addresses.client(TIMEOUT);
      List<URI> nodes = addresses.all();
      int healed = 0;
      for (URI node : nodes) {
        try {
          requireFaults(client.delete(node, "/v1/faults"));
          healed++;
        } catch (IOException e) {
          print(spec.commandLine().getErr(), "Not healed: " + failure(node, e));
        }
      }
      print(
          spec.commandLine().getOut(),
          "Healed the network partitions on " + healed + " of " + nodes.size() + " nodes.");
      return healed == nodes.size() ? 0 : 1;
    }
  }

  private static void requireFaults(Response response) throws IOException {
    if (response.status() == 404) {
      throw new IOException(
          "has fault injection disabled; set converge.faults.enabled = on, but never in production");
    }
    checked(response);
  }

  private static Response checked(Response response) throws IOException {
    if (!response.isSuccess()) {
      throw new IOException("responded: " + response.detail());
    }
    return response;
  }

  private static String failure(URI node, IOException e) {
    return TerminalText.escape(RedactedAddress.of(node.toString()) + " " + e.getMessage());
  }

  private static void print(PrintWriter to, String line) {
    to.println(TerminalText.escape(line));
    to.flush();
  }
}
